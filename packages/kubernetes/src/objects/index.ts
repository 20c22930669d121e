export { isDefaultAccount } from './default-account.ts';
export { loadKubernetes, type Kubernetes } from './load-kubernetes.ts';
export type { JsonObject, JsonValue } from './stored-object.ts';
export type { KindWord } from './kind-words.ts';
export type { ObjectSelection } from './select-objects.ts';
export type { ObjectLocation } from './object-key.ts';
export { fieldChanges } from './field-changes.ts';
export { changedFields, chainTo, notedHistory, type ChangeNote, type NotedEntry } from './noted-history.ts';
export {
  isStoredNamespace,
  NAMESPACE_KEY,
  OPENSHIFT_PREFIXES,
  prefixesOfCluster,
  REGISTRY_PREFIX,
  REGISTRY_WITNESS,
} from './registry-prefixes.ts';
export { selectionOfObjects } from './selection-of-objects.ts';
