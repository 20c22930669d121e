export { serveMoment, type ApiServer } from './api-server.ts';
export { newestRenewalMs } from './cluster-facts.ts';
export type { ServedMoment } from './moment-api.ts';
export { StoredObjects } from './stored-objects.ts';
