import type { Identities, Inventory, ObjectStore, UnstoredChanges } from '@etcd-ops/core';

/** One listing of a repository, in which moments are resolved. */
export interface ListedBackups {
  store: ObjectStore;
  inventory: Inventory;
  identities?: Identities | undefined;
  /** What the flush before the listing has left in NATS. */
  unstored?: UnstoredChanges | undefined;
}
