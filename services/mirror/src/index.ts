export { ComparedCluster, type ComparedSource, type ComparedState } from './comparison/compared-source.ts';
export { ScheduledComparison, type ScheduledComparisonOptions } from './comparison/scheduled-comparison.ts';
export { Heartbeat } from './heartbeat.ts';
export { LiveSource } from './live-source.ts';
export { createMirrorMetrics, type MirrorMetrics } from './metrics.ts';
export { Mirror } from './mirror.ts';
export { type MirrorOptions } from './mirror-options.ts';
export { RepositorySource } from './repository-source.ts';
export { keysForMirror } from './restored-target.ts';
