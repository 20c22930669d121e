export { readEncryptionConfig } from './encryption-config-files.ts';
export {
  historySource,
  isInAny,
  momentSource,
  repositorySource,
  type KeySource,
  type KeySources,
} from './key-sources.ts';
export { NamedKeys } from './named-keys.ts';
export {
  namesObjects,
  noKey,
  selectKeys,
  wrongKeys,
  type KeysRequest,
  type SelectContext,
  type SelectedKeys,
} from './select-keys.ts';
export { SelectionError } from './selection-error.ts';
