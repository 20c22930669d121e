import { Warning } from '../../../base/warnings.ts';
import type { Compaction } from './choose-compaction.ts';
import { fileBytesExpected } from './file-size.ts';
import type { HistoryLimits, HistoryOptions } from './history-limits.ts';
import type { DatabaseOutcome } from './keep-history.ts';

/**
 * The part of the quota that must stay free for the first write after a restore. etcd refuses a write if the database file and the request
 * together reach the quota. Starting etcd also adds some pages to the file.
 */
const FIRST_WRITE_BYTES = 64 * 1024;

/** Reports the restored database's size, history and quota state. `compaction` is undefined if the deltas were appended. */
export function describeDatabase(
  bytes: number,
  compaction: Omit<Compaction, 'survivors'> | undefined,
  limits: HistoryLimits,
  { plan }: Pick<HistoryOptions, 'plan'>,
): DatabaseOutcome {
  const { quotaBytes, quotaSource } = limits;
  const isOver = (size: number): boolean => size + FIRST_WRITE_BYTES >= (quotaBytes ?? Infinity);
  const isWithoutHistory = compaction?.revision === plan.revision;
  const liveEntryBytes = compaction?.liveEntryBytes;
  // Without history, the whole file is live keys. Otherwise, their size is known only if a compaction has measured it.
  const liveBytes = isWithoutHistory ? bytes : liveEntryBytes && Math.min(bytes, fileBytesExpected(liveEntryBytes));
  return {
    bytes,
    quotaBytes,
    quotaSource,
    compactRevision: compaction?.revision ?? plan.full.manifest.compactRevision,
    keptBy: compaction?.keptBy ?? 'all',
    dropped: compaction?.dropped ?? { rows: 0, bytes: 0 },
    ...(liveBytes === undefined ? {} : { liveBytes }),
    // If the live keys alone exceed the quota, dropping history cannot help. If their size is unknown, the history is blamed.
    ...(isOver(bytes) ? { overQuota: isOver(liveBytes ?? 0) ? 'live-keys' : 'history' } : {}),
  };
}

/** Warns if the restore dropped history that the original cluster may still have had, or if the restored etcd would exceed its quota. */
export function outcomeWarnings(outcome: DatabaseOutcome): Warning[] {
  const { bytes, quotaBytes = 0, compactRevision: revision, keptBy, dropped, liveBytes = bytes, overQuota } = outcome;
  const warnings: Warning[] = [];
  if (dropped !== undefined && (keptBy === 'size' || keptBy === 'quota')) {
    const id = keptBy === 'size' ? 'historyCutToSize' : 'historyCutToQuota';
    warnings.push(new Warning(id, { revision, ...dropped }));
  }
  if (overQuota === undefined) return warnings;
  const id = overQuota === 'history' ? 'historyOverQuota' : 'liveKeysOverQuota';
  const facts = { quotaBytes, isQuotaAssumed: outcome.quotaSource === 'default', neededBytes: suggestedQuota(bytes) };
  return [...warnings, new Warning(id, { bytes: overQuota === 'history' ? bytes : liveBytes, ...facts })];
}

/** Suggests a quota: the next power of two that is at least 1.5 times the size. */
function suggestedQuota(bytes: number): number {
  return 2 ** Math.ceil(Math.log2(bytes * 1.5));
}
