// A mirror keeps a range of one etcd, the target, equal to a range of another, the source.
//
// Its whole state lies at the target, below /etcd-ops/mirror/: the checkpoint (the source revision that was reached), the orders (pause,
// skip, promote), the pairs of leases, and a sign of life with a lease of 10 seconds. Each turn of mirror.ts reads them and does one thing:
// 1. claim-range.ts refuses a range that is occupied, or that could be the source itself.
// 2. state-copier.ts writes the difference to a state of the source, where changes cannot be replayed or a repair is due. It ends before a
//    revision that is still to be skipped. The log event `mirror-compared` names the reason.
// 3. repository-follower.ts replays deltas, and live-follower.ts the event stream or a watch.
// 4. Both hand revisions to revision-writer.ts, for which plan-transaction.ts joins or splits them.
//
// What always holds (mirror-rules.test.ts):
// - Changes and checkpoint are one transaction, guarded by the last checkpoint and the orders. So a kill loses and repeats nothing.
// - Unless the checkpoint says `copying` or `part`, the range equals the source at its revision, apart from what was skipped.
// - No other key is written. range-guard.ts looks for writes of other clients before each transaction.
//
// To spare the clusters, a copy reads for half of the time, and writes so while others do. The daily comparison reads for a tenth.
export { ComparedCluster } from './comparison/compared-source.ts';
export { ScheduledComparison, type ScheduledComparisonOptions } from './comparison/scheduled-comparison.ts';
export { Heartbeat } from './heartbeat.ts';
export { LiveSource } from './live-source.ts';
export { createMirrorMetrics, type MirrorMetrics } from './metrics.ts';
export { Mirror } from './mirror.ts';
export { RepositorySource } from './repository-source.ts';
export { keysForMirror } from './restored-target.ts';
