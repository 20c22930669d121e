import type { Inventory, ObjectStore } from '@etcd-ops/core';
import type { BeforeDelete, BeforeDeleteOptions, WantedDeletion } from './deletion-types.ts';

/**
 * Finds the restore point before the newest deletion, as `findDeletions` defines it. Returns undefined if no deletion was requested.
 * @throws EtcdOpsError REVISION_NOT_RESTORABLE when no such deletion was captured.
 */
export async function findBeforeDelete(
  store: ObjectStore,
  inventory: Inventory,
  wanted: WantedDeletion,
  options: BeforeDeleteOptions = {},
): Promise<BeforeDelete | undefined> {
  if ((wanted.key ?? wanted.prefix ?? wanted.namespace ?? wanted.objects) === undefined) return undefined;
  // Import the search only when it is needed. It loads the table of all Kubernetes kinds, which other restores do not use.
  const { findRestorePoint } = await import('./restore-point.ts');
  return await findRestorePoint(store, inventory, wanted, options);
}
