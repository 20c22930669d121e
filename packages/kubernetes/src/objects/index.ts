export { awaitedBy } from './begin-deletion.ts';
export { cleanManifest } from './clean-manifest.ts';
export { isDefaultAccount } from './default-account.ts';
export { removeOwnerReferences, withoutDeletion } from './edit-stored.ts';
export { fieldChanges } from './field-changes.ts';
export { managersOf } from './field-managers.ts';
export { releaseOf, releaseRecordOf } from './helm-release.ts';
export { formatJson, parseJson } from './json-text.ts';
export { builtInKind, isOfGroup, KINDS_OF_ALL, parseKindWord, type KindWord } from './kind-words.ts';
export { parseLabelSelector } from './label-selector.ts';
export { changedFields, notedHistory, type ChangeNote, type NotedEntry } from './noted-history.ts';
export { factsOf, fieldAt, objectIn, textIn } from './object-facts.ts';
export { describeLocation, locateIn, locateObject, normalPrefix, type ObjectLocation } from './object-key.ts';
export { hasDeletionTimestamp, ownersOf, readLifecycle } from './object-lifecycle.ts';
export { readStoredObject } from './read-stored-object.ts';
export { mayHaveReferences, referencesOf, type Reference } from './references.ts';
export {
  claimOf,
  erasingPolicyOf,
  formerPolicyOf,
  isReleased,
  keepCommands,
  keeping,
  policyPatch,
  withPolicies,
  type Policies,
} from './reclaim-policy.ts';
export {
  isStoredNamespace,
  NAMESPACE_KEY,
  OPENSHIFT_PREFIXES,
  prefixesOfCluster,
  REGISTRY_PREFIX,
  REGISTRY_WITNESS,
} from './registry-prefixes.ts';
export { builtInSpellings, pluralsOf } from './resources.ts';
export { selectObjects, type ObjectSelection } from './select-objects.ts';
export { toServedVersion } from './served-version.ts';
export { selectionOfObjects } from './selection-of-objects.ts';
export type { JsonObject, JsonValue } from './stored-object.ts';
