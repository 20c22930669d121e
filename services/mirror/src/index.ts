// A mirror continuously replicates a key range from one etcd cluster (the source) to another (the target).
//
// All state of a mirror is stored in the target, below /etcd-ops/mirror/:
// - the checkpoint, which is the last source revision that was applied;
// - the user's requests (pause, skip, promote);
// - the mapping from leases of the source to leases of the target;
// - a heartbeat key with a lease of 10 seconds.
//
// Each iteration of the loop in mirror.ts reads this state, and takes one of these steps:
// 1. claim-range.ts rejects a target range that already has data, or that could be the source itself.
// 2. state-copier.ts writes the differences between the target and a state of the source, if changes cannot be replayed or a repair is due.
//    It stops before any revision that must still be skipped, and a repair keeps the keys that were skipped (saved-keys.ts).
//    The log event `mirror-compared` gives the reason for the copy.
// 3. repository-follower.ts replays deltas, and live-follower.ts replays the event stream or a watch.
// 4. Both followers pass revisions to revision-writer.ts, and plan-transaction.ts merges or splits them into transactions.
//
// Guarantees (mirror-rules.test.ts):
// - Changes and the checkpoint are written in one transaction, which fails if the checkpoint or the user's commands have changed. So a
//   killed mirror neither loses nor repeats a change.
// - Unless the checkpoint says `copying` or `part`, the range equals the source at the checkpoint's revision, except for skipped changes.
// - No other key is written. range-guard.ts checks for writes by other clients before each transaction.
//
// To limit the load on the clusters, a copy pauses between reads, so that it reads for only half of the time. While other clients write to
// the target, the copy pauses between writes in the same way. The daily comparison reads for only a tenth of the time.
export { ComparedCluster } from './comparison/compared-source.ts';
export { ScheduledComparison, type ScheduledComparisonOptions } from './comparison/scheduled-comparison.ts';
export { Heartbeat } from './heartbeat.ts';
export { LiveSource } from './live-source.ts';
export { createMirrorMetrics, type MirrorMetrics } from './metrics.ts';
export { Mirror } from './mirror.ts';
export { RepositorySource } from './repository-source.ts';
export { keysForMirror } from './restored-target.ts';
