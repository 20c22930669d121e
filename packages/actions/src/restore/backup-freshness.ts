import type { BackupFreshness } from '@etcd-ops/bus';
import { orError, readReplicaReceipt, restorableRanges, type RestorePlan, type SeenRevision } from '@etcd-ops/core';
import { findLastSeen, type WriterRecords } from '../moment/writer-records.ts';
import type { ListedBackups } from '../moment/listed-backups.ts';
import { findSeenAfterEnd } from '../moment/unstored-changes.ts';

/**
 * Returns how up to date the backups are for the timeline that is restored. The result contains only revisions and times, and does not say
 * whether changes are missing. That cannot be known, because the daemon's writer records look the same whether etcd has stopped or is
 * running but unreachable.
 */
export function measureFreshness(
  backups: Pick<ListedBackups, 'inventory' | 'unstored'>,
  plan: RestorePlan,
  records?: WriterRecords,
): BackupFreshness {
  const { timeline } = plan;
  const range = restorableRanges(backups.inventory).findLast((one) => one.timeline === timeline);
  const { to: revision, toTimeMs } = range ?? { to: plan.revision, toTimeMs: plan.latestObservedMs };
  const backupsEnd = { revision, at: toTimeMs === undefined ? null : new Date(toTimeMs).toISOString() };
  const hasWriter = records?.writers.some(({ record }) =>
    [record.timeline, record.former?.timeline].includes(timeline),
  );
  // Prefer a sighting of etcd beyond the end of the backups. `null` means that no daemon has recorded this timeline.
  const afterEnd = range && records && findSeenAfterEnd(backups, range, records);
  return {
    backupsEnd,
    etcdLastSeen: afterEnd ?? (records && hasWriter ? laterOf(findLastSeen(records, timeline), backupsEnd) : null),
  };
}

/**
 * Returns the most recent observation of etcd, from either the writer records or the newest backup. The backup may be more recent,
 * because the records are renewed only once a minute.
 */
function laterOf(seen: SeenRevision | undefined, { revision, at }: BackupFreshness['backupsEnd']): SeenRevision | null {
  if (at === null) return seen ?? null;
  const isOutdated = seen === undefined || (seen.revision <= revision && Date.parse(seen.at) < Date.parse(at));
  return isOutdated ? { revision, at } : seen;
}

/**
 * Returns when this repository was copied from another store, or undefined if it is not a copy. If the daemon maintains the copy, a receipt
 * file in the copy records the time. A copy that was made in another way is recognized because it has no writer records. The time of
 * its newest backup is then returned.
 */
export async function readCopyTime(
  { store, inventory }: Pick<ListedBackups, 'store' | 'inventory'>,
  signal?: AbortSignal,
): Promise<string | undefined> {
  // Only a primary store has writer records.
  if (inventory.writers !== undefined) return undefined;
  if (inventory.receivedAtMs !== undefined) {
    // Errors are ignored, because a restore does not need the receipt.
    const receipt = await orError(() => readReplicaReceipt(store, inventory.cluster, signal));
    if (receipt !== undefined && !(receipt instanceof Error)) return receipt.startedAt;
  }
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  // A repository that has only imported backups has no daemon either, but is not a copy.
  if (fulls.every(({ manifest }) => manifest.cause === 'import')) return undefined;
  const deltas = inventory.timelines.flatMap((timeline) => timeline.deltas);
  // Full snapshots made by `etcd-ops compact` are ignored, because that command may have been run on the copied backups much later.
  const received = [...fulls.filter(({ manifest }) => manifest.cause !== 'compact'), ...deltas];
  const lastMs = (received.length > 0 ? received : fulls).reduce((last, one) => Math.max(last, one.modifiedAtMs), 0);
  return new Date(lastMs).toISOString();
}
