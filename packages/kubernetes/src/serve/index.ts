/**
 * A read-only Kubernetes API over one moment of the backups, for `etcd-ops at`.
 *
 * `api-server.ts` checks the token, `moment-api.ts` routes a request, `resource-catalog.ts` knows the built-in and custom kinds,
 * `stored-objects.ts` decodes keys, and `object-forms.ts` renders objects, their metadata or a table.
 *
 * It opens no connection, and keeps no object between requests. What it cannot know is refused or comes with a warning: writes, logs,
 * metrics, RBAC, encrypted objects, and conversions that need a webhook.
 */
export { serveMoment, type ApiServer } from './api-server.ts';
export { newestRenewalMs } from './cluster-facts.ts';
export { StoredObjects } from './stored-objects.ts';
