import {
  EtcdOpsError,
  isEtcdOpsError,
  restorableRanges,
  type Inventory,
  type RestorableRange,
  type SeenRevision,
  Warning,
} from '@etcd-ops/core';
import { warningTexts } from '@etcd-ops/texts';
import type { WantedMoment } from '../restore/restore-request.ts';
import { compareWithEnd, findResponses, newestAbove, type WriterRecords } from './writer-records.ts';
import type { ListedBackups } from './listed-backups.ts';

type MissingChangesWarning = Warning<'changesNotStored' | 'writerUnreachable' | 'writerSilent' | 'writerWithoutEtcd'>;

/**
 * Warns about recent changes that are known or likely to be missing from the backups. The evidence is the writer records, and the
 * result of the request to upload the captured changes. A failed upload request causes no warning in three cases: the delta has been
 * uploaded since, a full snapshot contains the changes, or only lease TTLs were waiting for upload.
 */
export function unstoredWarnings(
  { inventory, unstored }: Pick<ListedBackups, 'inventory' | 'unstored'>,
  records: WriterRecords = { writers: [], standbys: [] },
  nowMs = Date.now(),
): MissingChangesWarning[] {
  const range = restorableRanges(inventory).at(-1);
  if (range === undefined) return [];
  const { timeline, to: revision } = range;
  // There are two sources of evidence: the writer records, and the result of the flush (`unstored`).
  const { reached: reachedPerRecords, hosts, last: lastWriter } = compareWithEnd(records, range, nowMs);
  const end = { ...describeEnd(range), hosts };
  // The flush result is ignored if a daemon has seen etcd after the result's time, `leftAt`.
  const isFlushOutdated =
    unstored?.leftAt !== undefined && lastWriter !== undefined && lastWriter.seen.at > unstored.leftAt;
  const flush = isFlushOutdated ? undefined : unstored;
  const { reached: reachedPerFlush, unreachable, captured, isPaused = false, reason = '' } = flush ?? {};
  // The last captured change is on a later timeline than the backups, or at a later revision.
  const isCapturedAhead = captured !== undefined && (captured.timeline - timeline || captured.revision - revision) > 0;
  // What etcd reported counts only if it is above `knownTo`. A captured revision is the more recent evidence, so it raises that limit.
  const knownTo = !isCapturedAhead ? revision : captured.timeline === timeline ? captured.revision - 1 : Infinity;
  const isBehind = newestAbove(knownTo, [reachedPerFlush, reachedPerRecords]) !== undefined;
  const reached = isBehind ? findSeenAfterEnd({ inventory, unstored: flush }, range, records) : undefined;
  // A flush result without any details means that the daemon responded, but could not upload.
  const hasFlushFailed = flush !== undefined && unreachable === undefined && captured === undefined;
  const warnings: MissingChangesWarning[] = [];
  if (reached !== undefined || isCapturedAhead || isPaused || hasFlushFailed) {
    const known = { ...(captured && { captured }), ...(reached && { reached }), ...(isPaused && { isPaused }) };
    warnings.push(
      new Warning('changesNotStored', { ...end, ...known, reason: unreachable === undefined ? reason : '' }),
    );
  }
  if (unreachable !== undefined) {
    const heard = lastWriter && { heard: lastWriter.heard };
    warnings.push(
      new Warning('writerUnreachable', { ...end, ...heard, cluster: inventory.cluster, place: unreachable, reason }),
    );
  }
  // Without evidence of missing changes, warn only if the daemon's state leaves it unknown whether there are any.
  if (warnings.length > 0 || lastWriter === undefined) return warnings;
  const { state, heard, seen } = lastWriter;
  if (state === 'silent') return [new Warning('writerSilent', { ...end, heard })];
  if (state === 'restarted') return [new Warning('writerWithoutEtcd', { ...end, heard: { ...heard, at: seen.at } })];
  return [];
}

/** Warns about changes that are missing at the end of an earlier timeline, which users restore after etcd has restarted empty. */
export function formerEndWarnings(
  inventory: Inventory,
  timeline: number,
  { writers }: WriterRecords,
  nowMs: number,
): MissingChangesWarning[] {
  const ranges = restorableRanges(inventory);
  const range = ranges.findLast((one) => one.timeline === timeline);
  if (range === undefined || range === ranges.at(-1)) return [];
  // Standby daemons are ignored, because they do not know which timeline their revisions belong to.
  const records = { writers, standbys: [] };
  const { reached: overdue, hosts } = compareWithEnd(records, range, nowMs);
  const reached = overdue && findSeenAfterEnd({ inventory }, range, records);
  return reached === undefined
    ? []
    : [new Warning('changesNotStored', { ...describeEnd(range), hosts, reached, reason: '' })];
}

/**
 * Returns the newest evidence that etcd got beyond the end of a timeline's backups. The warning about missing changes and `freshness` both
 * report this revision, so that they agree.
 */
export function findSeenAfterEnd(
  { inventory, unstored }: Pick<ListedBackups, 'inventory' | 'unstored'>,
  end: RestorableRange,
  { writers, standbys }: WriterRecords,
): SeenRevision | undefined {
  // Standbys and the response to an upload request describe only the newest timeline.
  const isNewest = restorableRanges(inventory).at(-1)?.timeline === end.timeline;
  const recorded = findResponses({ writers, standbys: isNewest ? standbys : [] }, end.timeline);
  const { reached, captured } = unstored ?? {};
  // If the capture has moved on to a later timeline, the flush result is not about this one either.
  if (!isNewest || (captured?.timeline ?? 0) > end.timeline) return newestAbove(end.to, recorded);
  const { timeline, revision = 0, at } = captured ?? {};
  const capturedRevision = timeline === end.timeline && at !== undefined ? { revision, at } : undefined;
  return newestAbove(end.to, [...recorded, reached, capturedRevision]);
}

function describeEnd({ timeline, to: revision, toTimeMs }: RestorableRange) {
  return { timeline, revision, ...(toTimeMs !== undefined && { endAt: new Date(toTimeMs).toISOString() }) };
}

/** If a requested revision lies after the newest backup, replaces the error's remedy with the warning about the missing changes. */
export function explainByUnstored(error: unknown, warnings: readonly Warning[]): unknown {
  const warning = warnings.find(({ id }) => id !== 'writerWithoutEtcd');
  if (warning === undefined || !isEtcdOpsError(error, 'REVISION_NOT_RESTORABLE')) return error;
  const { code, message, facts } = error;
  return EtcdOpsError.relayed(code, { message, facts, remedy: (say) => warningTexts(warning, say) });
}

type State = { timeline: number; revision: number };

/** Returns whether changes after the `end` of the backups could have made the request resolve to a different state than `found`. */
export function dependsOnLater({ kind }: WantedMoment, found: State, end: State): boolean {
  if (kind === 'revision' || kind === 'snapshot') return false;
  return kind.startsWith('before-delete') || (found.timeline === end.timeline && found.revision === end.revision);
}
