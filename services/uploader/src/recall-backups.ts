import type { FullTask, TaskSummary } from '@etcd-ops/bus';
import { isOfCluster, listProofs, readInventory, withFreshEnd, type FullEntry, type ObjectStore } from '@etcd-ops/core';

/** What the repository shows about earlier backups when NATS has no record of them. */
export interface RecalledBackups extends Pick<TaskSummary<'full'>, 'unprovenSince'> {
  /** A full snapshot that was taken since the task's `tick`, which makes the task unnecessary. */
  full?: FullEntry;
}

/**
 * Checks whether a scheduled full snapshot is already in the repository. This is needed when NATS has no record of any snapshot, for
 * example because NATS has lost its data. The uploader does this check because the scheduler has no access to the store.
 */
export async function recallBackups(
  { cluster, tick }: FullTask,
  store: ObjectStore,
  signal: AbortSignal,
): Promise<RecalledBackups> {
  if (tick === undefined) return {};
  const { timelines } = await readInventory(await withFreshEnd(store, cluster, signal), cluster, { signal });
  const fulls = timelines.at(-1)?.fulls.filter(isOfCluster) ?? [];
  const [oldest, newest] = [fulls[0], fulls.at(-1)];
  if (oldest === undefined || newest === undefined) return {};
  const proofs = (await listProofs(store, cluster, { signal })).filter(({ proof }) => proof === 'chain');
  const sinceMs = Math.max(oldest.createdAtMs, ...proofs.map(({ provedAtMs }) => provedAtMs));
  return {
    unprovenSince: new Date(sinceMs).toISOString(),
    ...(newest.createdAtMs >= Date.parse(tick) && { full: newest }),
  };
}
