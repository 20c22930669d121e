/**
 * The watcher captures every change to an etcd cluster with a watch, and publishes it to the cluster's event stream in NATS.
 *
 * - `fleet/` balances the clusters across the watcher replicas.
 * - `session/` runs the capture of one cluster. A *session* watches one member. After any failure, a new session starts.
 * - `resume/` decides at which revision a session resumes, and detects forks and gaps.
 * - `capture/` batches watch events into *frames*, which are NATS messages that contain complete revisions.
 * - `leases/` fetches the TTLs of leases, because watch events do not contain them.
 *
 * Each watch starts at the last captured revision, which the code calls the *anchor*. The *head* is etcd's current revision.
 */
export { LeaseTracker } from './leases/lease-tracker.ts';
export type { LeaseSource } from './leases/lease-source.ts';
export { watcherSettings } from './settings.ts';
export { createCaptureMetrics } from './metrics.ts';
export { createWatcherService } from './service.ts';
