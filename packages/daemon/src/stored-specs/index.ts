export { readStoredSpec, readStoredSpecs, type StoredConfiguration } from './stored-specs.ts';
