export { isSameLocation, readStoredSpec, readStoredSpecs, type StoredConfiguration } from './stored-specs.ts';
export { isInStore } from '../run/state-directory.ts';
