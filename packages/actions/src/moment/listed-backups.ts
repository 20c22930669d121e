import type { Identities, Inventory, ObjectStore, UnstoredChanges, Warning } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/texts';

/** One listing of a repository, against which points in time are resolved. */
export interface ListedBackups {
  store: ObjectStore;
  inventory: Inventory;
  identities?: Identities | undefined;
  /** The captured changes that are still waiting in NATS, although their upload was requested before the repository was listed. */
  unstored?: UnstoredChanges | undefined;
  /** What a restore found in the state directory of a daemon on this host. */
  local?: LocalBacklog | undefined;
}

/** The changes that a daemon on this host has captured but not uploaded. `path` is its state directory. */
export interface LocalBacklog {
  /** Set if the listed backups have the changes of this backlog that follow the revision `after`. */
  included?: { path: string; timeline: number; after: number };
  /** Changes that continue the backups, but are not listed. Their last revision and first time are unknown if they cannot be read. */
  unusable?: { path: string; timeline: number; capturedTo?: number; sinceMs?: number | undefined; why: LocalizedText };
  warnings: Warning[];
}
