import type { LastDone } from '@etcd-ops/bus';
import { manifestKey, readInventory, type ObjectStore } from '@etcd-ops/core';

/**
 * Returns the time of the previous full if its store has lost all fulls since. The next one would hide that from a restorer that has only
 * just started, so the time goes into its summary.
 * @throws EtcdOpsError STORE_..., CANCELLED.
 */
export async function findEmptiedStore(
  store: ObjectStore,
  cluster: string,
  { lastDone, signal }: { lastDone?: LastDone | undefined; signal: AbortSignal },
): Promise<{ emptiedAfter: string } | undefined> {
  if (lastDone?.ok !== true) return undefined;
  const { key, store: storeBefore } = lastDone.summary;
  if (typeof key !== 'string' || storeBefore !== store.description) return undefined;
  if ((await store.stat(manifestKey(key))) !== undefined) return undefined;
  const { timelines } = await readInventory(store, cluster, { signal });
  return timelines.some(({ fulls }) => fulls.length > 0) ? undefined : { emptiedAfter: lastDone.finishedAt };
}
