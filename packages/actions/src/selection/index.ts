export { readEncryptionConfig } from './encryption-config-files.ts';
export { isInAny, momentSource, type KeySource } from './key-sources.ts';
export { namesObjects, noKey, selectKeys, wrongKeys, type KeysRequest } from './select-keys.ts';
export { SelectionError } from './selection-error.ts';
