import type { BackupFreshness } from '@etcd-ops/bus';
import {
  orError,
  readReplicaReceipt,
  restorableRanges,
  type Inventory,
  type RestorePlan,
  type SeenRevision,
} from '@etcd-ops/core';
import { findLastSeen, type DaemonRecords } from '../moment/daemon-records.ts';
import type { ListedBackups } from '../moment/listed-backups.ts';

/**
 * Returns how current the backups of the restored timeline are. It states facts and judges nothing, because a daemon that cannot reach a running etcd
 * leaves the same records as one whose etcd has stopped.
 */
export function measureFreshness(inventory: Inventory, plan: RestorePlan, records?: DaemonRecords): BackupFreshness {
  const { timeline } = plan;
  const range = restorableRanges(inventory).findLast((one) => one.timeline === timeline);
  const { to: revision, toTimeMs } = range ?? { to: plan.revision, toTimeMs: plan.latestObservedMs };
  const backupsEnd = { revision, at: toTimeMs === undefined ? null : new Date(toTimeMs).toISOString() };
  const hasWriter = records?.writers.some(({ record }) =>
    [record.timeline, record.former?.timeline].includes(timeline),
  );
  return {
    backupsEnd,
    etcdLastSeen: records && hasWriter ? laterOf(findLastSeen(records, timeline), backupsEnd) : null,
  };
}

/** The records are renewed only once a minute, so the end of the backups may be a later observation of etcd. */
function laterOf(seen: SeenRevision | undefined, { revision, at }: BackupFreshness['backupsEnd']): SeenRevision | null {
  if (at === null) return seen ?? null;
  const isOutdated = seen === undefined || (seen.revision <= revision && Date.parse(seen.at) < Date.parse(at));
  return isOutdated ? { revision, at } : seen;
}

/**
 * Returns when a copy of the backups was made, or undefined if the repository is no copy. Only a replica has a receipt. Other copies are
 * recognized by having no record of a writer, and are dated by the last backup that they received.
 */
export async function readCopyTime(
  { store, inventory }: Pick<ListedBackups, 'store' | 'inventory'>,
  signal?: AbortSignal,
): Promise<string | undefined> {
  if (inventory.writers !== undefined) return undefined;
  if (inventory.receivedAtMs !== undefined) {
    // A restore works without the receipt.
    const receipt = await orError(() => readReplicaReceipt(store, inventory.cluster, signal));
    if (receipt !== undefined && !(receipt instanceof Error)) return receipt.startedAt;
  }
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  if (fulls.every(({ manifest }) => manifest.cause === 'import')) return undefined;
  const deltas = inventory.timelines.flatMap((timeline) => timeline.deltas);
  // A compaction may have run in the copy, long after it was made.
  const received = [...fulls.filter(({ manifest }) => manifest.cause !== 'compact'), ...deltas];
  const lastMs = (received.length > 0 ? received : fulls).reduce((last, one) => Math.max(last, one.modifiedAtMs), 0);
  return new Date(lastMs).toISOString();
}
