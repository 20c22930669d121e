export { parseEndpoints } from './endpoints.ts';
export { isRepository, shellWord, oldBucket, oldRepository } from './old-places.ts';
export { parsePath } from './paths.ts';
export { parsePlace, type Provider } from './places.ts';
export { PROCESSES, type ServiceName } from './service-names.ts';
export {
  parseDuration,
  parseCount,
  parseTime,
  parseBoolean,
  parseBytes,
  parseClusterName,
  parseList,
  parseText,
  parseWord,
} from './values.ts';
