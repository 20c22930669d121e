export { resourceDefinitions } from './resources/definitions.ts';
