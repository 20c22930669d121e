import type { LiveChanges, LiveMembers } from './schemas/live-admin.ts';
import type { RunningKeys } from '../browse/sources/continued-timeline.ts';
import type { LiveKeys } from './live-keys.ts';
import type { LeaseAdmin } from './live-leases.ts';
import type { UserAdmin } from './live-users.ts';
import type { LiveWrites } from './live-writes.ts';
import type { Restorers } from '../reads/restorers.ts';
import type { TargetCluster } from '../undelete/target-cluster.ts';
import type { UndeleteBackups } from '../undelete/undelete-backups.ts';

type PublicOf<Class> = Pick<Class, keyof Class>;

export interface WatchStart {
  prefix: string;
  /** The `id` of the last event that the reader has received. */
  after: string | undefined;
  signal: AbortSignal;
}

export interface ChangesEvent {
  /** Position to continue from. */
  id: string;
  data: LiveChanges;
}

/** The console's operations on a running cluster. This process connects to the cluster directly, or through a fleet's restorer service. */
export interface Live {
  readonly keys: PublicOf<LiveKeys>;
  readonly writes: PublicOf<LiveWrites>;
  readonly leases: PublicOf<LeaseAdmin>;
  readonly users: PublicOf<UserAdmin>;
  /** @param flags The flags for the suggested commands, if the caller connects to the cluster in another way. */
  members(flags?: readonly string[]): Promise<LiveMembers>;
  /** Yields the changes below a prefix as they happen. */
  watch(start: WatchStart): AsyncIterable<ChangesEvent>;
  /** Reads the live keys for comparisons with the backups. */
  readonly running: RunningKeys;
  /**
   * Returns the connection that undelete and rollback use. It stays open until `opened` is disposed.
   * @param writer The user who makes the request, if the request writes to etcd. A fleet records this user in its audit trail.
   */
  undoAccess(opened: AsyncDisposableStack, writer?: { user: string | undefined }): Promise<UndoAccess>;
}

/** This process's direct access to a cluster's backups. Before a rollback writes, it uses this access to pin the current state. */
export interface OwnBackups {
  /** @param opened The stack that closes the resources opened for this request. */
  open(cluster: string, opened: AsyncDisposableStack): UndeleteBackups;
  /** Returns the flags with which a command connects to the same backups. */
  flags(cluster: string): string[];
}

/** Who carries out an undelete or rollback: either a fleet's restorer service over NATS (`restorers`), or this process (`cluster`). */
export type UndoAccess = {
  /** The cluster's current revision. */
  revision: number;
  /** The flags with which a command connects to the cluster in the same way. */
  flags: readonly string[];
} & ({ restorers: Restorers } | { cluster: TargetCluster; backups: OwnBackups | undefined });
