import { readSummary, type LastDone, type TaskSummary } from '@etcd-ops/bus';
import { manifestKey, readInventory, type ObjectStore } from '@etcd-ops/core';

/**
 * Detects that all full snapshots have disappeared from a store since the previous snapshot was taken. In that case, it returns the time of
 * the previous snapshot, which is added to the task summary of the new snapshot. The restorer service reports lost backups. If that service
 * started only after the loss, it can learn of the loss only from this summary.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function findEmptiedStore(
  store: ObjectStore,
  cluster: string,
  { lastDone, signal }: { lastDone?: LastDone | undefined; signal: AbortSignal },
): Promise<Pick<TaskSummary<'full'>, 'emptiedAfter'> | undefined> {
  if (lastDone?.ok !== true) return undefined;
  const { key, store: storeBefore } = readSummary('full', lastDone.summary);
  if (key === undefined || storeBefore !== store.description) return undefined;
  if ((await store.stat(manifestKey(key))) !== undefined) return undefined;
  const { timelines } = await readInventory(store, cluster, { signal });
  return timelines.some(({ fulls }) => fulls.length > 0) ? undefined : { emptiedAfter: lastDone.finishedAt };
}
