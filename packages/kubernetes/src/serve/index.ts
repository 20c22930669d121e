/**
 * Serves a read-only Kubernetes API from the backups, showing the cluster at one point in time. `etcd-ops at` uses it, so that kubectl can
 * read past states.
 *
 * A request passes through these files:
 * 1. `api-server.ts` checks the bearer token.
 * 2. `moment-api.ts` routes the request.
 * 3. `resource-catalog.ts` looks up the built-in or custom resource.
 * 4. `stored-objects.ts` reads and decodes the etcd values.
 * 5. `object-forms.ts` renders whole objects, their metadata or a table.
 *
 * The server opens no outgoing connections, and caches no objects between requests. Anything that backups cannot answer is rejected or
 * comes with a warning: writes, logs, metrics, RBAC checks, encrypted objects, and conversions that need a webhook.
 */
export { serveMoment, type ApiServer } from './api-server.ts';
export { newestRenewalMs } from './cluster-facts.ts';
export { StoredObjects } from './stored-objects.ts';
