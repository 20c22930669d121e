export { awaitedBy, beginDeletion, timestampOf } from './begin-deletion.ts';
export { cleanManifest, TOKEN_SECRET } from './clean-manifest.ts';
export { isCompressed, withoutCompression } from './compression.ts';
export { isDefaultAccount } from './default-account.ts';
export { definitionKeyOf, DEFINITIONS_PATH, isCustom, resourcesPrefixOf, versionsOf } from './definitions.ts';
export {
  jsonValue,
  removeOwnerReferences,
  replaceContent,
  withBytesField,
  withoutDeletion,
  type OldPart,
} from './edit-stored.ts';
export { fieldChanges } from './field-changes.ts';
export { managersOf, uidOf } from './field-managers.ts';
export { gitOpsOwnerOf, type GitOpsOwner } from './gitops-owner.ts';
export {
  isDeleteHook,
  isKeptByHelm,
  isUninstalled,
  isUninstalling,
  releaseNameOf,
  releaseOf,
  releaseRecordOf,
} from './helm-release.ts';
export { formatJson, parseJson } from './json-text.ts';
export { builtInKind, isOfGroup, KINDS_OF_ALL, parseKindWord, type KindWord } from './kind-words.ts';
export { parseLabelSelector } from './label-selector.ts';
export { nodeSettingNames, withNodeSettings } from './node-settings.ts';
export { changedFields, notedHistory, type ChangeNote, type NotedEntry } from './noted-history.ts';
export {
  addressesOf,
  factsOf,
  fieldAt,
  isBeingDeleted,
  listIn,
  objectIn,
  splitApiVersion,
  textIn,
  type OwnerReference,
} from './object-facts.ts';
export { describeLocation, locateIn, locateObject, normalPrefix, type ObjectLocation } from './object-key.ts';
export { hasDeletionTimestamp, ownersOf, readLifecycle, type ObjectLifecycle } from './object-lifecycle.ts';
export {
  mayBeMarked,
  namesContainer,
  namesReleaseRecord,
  namesVolume,
  objectFormOf,
  type ObjectForm,
} from './peek-object.ts';
export { readEncryption, readStoredObject } from './read-stored-object.ts';
export {
  claimOf,
  erasingPolicyOf,
  formerPolicyOf,
  isBound,
  isReleased,
  isVolume,
  keepCommands,
  keeping,
  policyPatch,
  returnCommands,
  returning,
  volumeNameOf,
  wasKeptLate,
  type Policies,
} from './reclaim-policy.ts';
export { withPolicies } from './stored-policies.ts';
export { mayHaveReferences, referencesOf, type Reference } from './references.ts';
export {
  isStoredNamespace,
  NAMESPACE_KEY,
  OPENSHIFT_PREFIXES,
  prefixesOfCluster,
  REGISTRY_PREFIX,
  REGISTRY_WITNESS,
} from './registry-prefixes.ts';
export { builtInSpellings, isBuiltInGroup, pluralsOf, resourceNamed } from './resources.ts';
export { selectObjects, type ObjectSelection } from './select-objects.ts';
export { selectionOfObjects } from './selection-of-objects.ts';
export { toServedVersion } from './served-version.ts';
export type { JsonObject, JsonValue, StoredObject } from './stored-object.ts';
export { claimKeysOf, condemningPodOf } from './workload-claims.ts';
