import { extendLocks, lockFailure, planLocks, readInventory, type ObjectStore } from '@etcd-ops/core';

/**
 * Keeps all that a restore point needs locked as long as the point itself; returns the number of extended locks.
 * @throws EtcdOpsError when the store has no locks, or refuses to extend one; the others are extended all the same.
 */
export async function keepLocked(
  store: ObjectStore,
  { cluster, nowMs, signal }: { cluster: string; nowMs: number; signal: AbortSignal },
): Promise<number> {
  const inventory = await readInventory(store, cluster, { signal });
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) return 0;
  const report = await extendLocks(store, await planLocks(store, inventory, { nowMs, signal }), { signal });
  const failure = lockFailure(report);
  if (failure !== undefined) throw failure;
  return report.extended.length;
}
