/**
 * The watcher copies every change of a cluster from an etcd watch into the cluster's event stream in NATS.
 *
 * - `fleet/` spreads the clusters over the watchers.
 * - `session/` runs the capture of one cluster. A *session* watches one member, and is followed by a new one after any failure.
 * - `resume/` decides where a session continues, and detects forks and gaps.
 * - `capture/` turns watch events into *frames*, which are messages of whole revisions.
 * - `leases/` requests the TTLs of leases, because watch events do not contain them.
 *
 * In comments, L is the last captured revision, and C is the compact revision of a member. A watch starts at L, its *anchor*.
 */
export { LeaseTracker } from './leases/lease-tracker.ts';
export type { LeaseSource } from './leases/lease-source.ts';
export { watcherSettings } from './settings.ts';
export { createCaptureMetrics } from './metrics.ts';
export { createWatcherService } from './service.ts';
