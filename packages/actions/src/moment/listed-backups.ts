import type { Identities, Inventory, ObjectStore, UnstoredChanges } from '@etcd-ops/core';

/** One listing of a repository, against which points in time are resolved. */
export interface ListedBackups {
  store: ObjectStore;
  inventory: Inventory;
  identities?: Identities | undefined;
  /** The changes that were still in NATS, and not uploaded, after the flush that preceded the listing. */
  unstored?: UnstoredChanges | undefined;
}
