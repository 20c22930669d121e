import type { Identities, Inventory, ObjectStore, UnstoredChanges } from '@etcd-ops/core';

/** One listing of a repository, against which points in time are resolved. */
export interface ListedBackups {
  store: ObjectStore;
  inventory: Inventory;
  identities?: Identities | undefined;
  /** The captured changes that are still waiting in NATS, although their upload was requested before the repository was listed. */
  unstored?: UnstoredChanges | undefined;
}
