import { BUMP_MARGIN, PAUSE_MS_MIN, restorableRanges, Warning, type RestorePlan, type WarningId } from '@etcd-ops/core';
import type { ListedBackups } from './listed-backups.ts';
import { findSeenAfterEnd } from './unstored-changes.ts';
import { findLastSeen, findStop, type WriterRecords } from './writer-records.ts';

const DAEMON_GONE: readonly WarningId[] = ['writerSilent', 'writerUnreachable', 'writerWithoutEtcd'];

interface Evidence {
  backups: Pick<ListedBackups, 'inventory' | 'unstored'>;
  records: WriterRecords;
  /** The warnings about the changes that are missing at the end of the timeline. */
  missing: readonly Warning[];
  etcdRevision?: number | undefined;
}

/**
 * Warns if a time lies after the end of a timeline's backups, and there is a reason to believe that etcd changed in between: later writes
 * are known, or the daemon was stopped while etcd responded. A daemon that has merely gone silent is no such reason, because its host may
 * have been lost together with etcd. Neither is the end of a one-off backup.
 */
export function timeAfterBackups(
  timeMs: number,
  { timeline, revision, latestObservedMs = 0 }: Pick<RestorePlan, 'timeline' | 'revision' | 'latestObservedMs'>,
  { backups, records, missing, etcdRevision = 0 }: Evidence,
): Warning[] {
  const end = restorableRanges(backups.inventory).findLast((range) => range.timeline === timeline);
  if (end?.to !== revision) return [];
  const endMs = Math.max(end.toTimeMs ?? 0, latestObservedMs);
  const lastSeen = findLastSeen(records, timeline);
  const unchangedUntilMs = Math.max(endMs, lastSeen?.revision === revision ? Date.parse(lastSeen.at) : 0);
  const isLongAfter = (earlierMs: number): boolean => timeMs > earlierMs + PAUSE_MS_MIN;
  if (!isLongAfter(unchangedUntilMs)) return [];
  const facts = { time: new Date(timeMs).toISOString(), timeline, before: revision };

  // Changes that only wait for the next regular upload are recent, so they count only if they are known to precede the time.
  const seen = findSeenAfterEnd(backups, end, records);
  const isOverdue = missing.some(isKnownMissing);
  if (seen !== undefined && (isOverdue || isLongAfter(Date.parse(seen.at)))) {
    return [new Warning('timeAfterBackups', { ...facts, reached: seen.revision })];
  }
  if (isOverdue) return [new Warning('timeAfterBackups', facts)];
  // While the daemon reports, a higher revision in etcd only waits for its upload. After a one-off backup, it is expected.
  const isDaemonGone = missing.some(({ id }) => DAEMON_GONE.includes(id));
  // A revision far above the backups comes from the bump of a restore, and not from writes.
  if (isDaemonGone && etcdRevision > revision && etcdRevision < revision + BUMP_MARGIN) {
    return [new Warning('timeAfterBackups', { ...facts, reached: etcdRevision })];
  }

  // A backup after the stop is a one-off backup.
  const stopped = findStop(records, timeline);
  if (stopped === undefined || !isLongAfter(Date.parse(stopped.at)) || endMs > Date.parse(stopped.at)) return [];
  return [new Warning('timeAfterBackups', { ...facts, stopped })];
}

/** The warning `changesNotStored` is also given if an upload has failed, and nobody knows whether there were changes. */
function isKnownMissing(warning: Warning): boolean {
  if (warning.id !== 'changesNotStored') return false;
  const { timeline, revision, captured, reached } = (warning as Warning<'changesNotStored'>).facts;
  return (
    reached !== undefined ||
    (captured !== undefined && (captured.timeline - timeline || captured.revision - revision) > 0)
  );
}
