import { EtcdOpsError, makeScratch, type RestorePlan } from '@etcd-ops/core';
import type { CompactPlan } from './compact-plan.ts';
import type { CompactResult } from './compact-result.ts';
import { storeCompacted, type StoreCompactedOptions } from './store-compacted.ts';

interface ApplyContext extends Pick<
  StoreCompactedOptions,
  'store' | 'identities' | 'packing' | 'signal' | 'onProgress'
> {
  /** The directory below which the database is built. */
  scratchRoot: string | undefined;
  /** The start time of the compaction, from `performance.now()`. */
  startedMs: number;
}

/**
 * Builds the planned full snapshot, checks it and uploads it.
 * @throws EtcdOpsError NOTHING_TO_DO if the newest full snapshot has the newest revision and is compacted. Also the errors of
 * `storeCompacted`.
 */
export async function applyCompaction(
  { inventory, plan, compactAt }: CompactPlan,
  { scratchRoot, startedMs, ...context }: ApplyContext,
): Promise<CompactResult> {
  requireWork(plan, compactAt);
  await using scratch = await makeScratch(scratchRoot);
  const stored = await storeCompacted({ ...context, inventory, plan, compactAt, scratch: scratch.path });
  const { timeline, revision, compactRevision, storedBytes, plainBytes } = stored.manifest;
  return {
    key: stored.key,
    timeline,
    revision,
    compactRevision,
    storedBytes,
    plainBytes,
    base: stored.plan.full.key,
    deltas: stored.plan.deltas.length,
    rowsKept: stored.report.rowsKept,
    rowsDropped: stored.report.rowsDropped,
    bytesBefore: stored.report.sourceBytes,
    durationMs: Math.round(performance.now() - startedMs),
    warnings: plan.warnings.map(String),
  };
}

/**
 * Throws NOTHING_TO_DO if the newest full snapshot is already compacted at the requested revision. A new snapshot would contain exactly the
 * same rows.
 */
function requireWork({ full, deltas, revision, cluster }: RestorePlan, compactAt: number): void {
  if (deltas.length > 0 || full.revision !== revision || full.manifest.compactRevision < compactAt) return;
  throw new EtcdOpsError('NOTHING_TO_DO', {
    message: {
      en: `The newest full snapshot of ${cluster} already has the newest revision, ${revision}, and is compacted at ${compactAt}: ${full.key}`,
      zh: `${cluster} 的最新全量备份已在最新的 revision ${revision}，且已压缩到 ${compactAt}：${full.key}`,
    },
  });
}
