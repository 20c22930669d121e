export { applyCompaction } from './apply-compaction.ts';
export { applyCutoff } from './apply-cutoff.ts';
export { resolveCutoff, type ResolvedCutoff } from './resolve-cutoff.ts';
export { planCompaction } from './compact-plan.ts';
export { compactResultSchema, type CompactResult } from './compact-result.ts';
export { storeInterim } from './store-compacted.ts';
