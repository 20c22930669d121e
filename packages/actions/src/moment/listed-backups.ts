import type { Identities, Inventory, ObjectStore, UnstoredChanges } from '@etcd-ops/core';

/** One listing of a repository, against which points in time are resolved. */
export interface ListedBackups {
  store: ObjectStore;
  inventory: Inventory;
  identities?: Identities | undefined;
  /**
   * An upload of the captured changes is requested before the listing. These are the changes that were still waiting in NATS afterwards.
   */
  unstored?: UnstoredChanges | undefined;
}
