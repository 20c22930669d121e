import type { LiveChanges, LiveMembers, PlanRequest, UndeleteDone, UndeleteSummary } from '@etcd-ops/http-api';
import type { MomentPlace, Reads } from '../browse/reads.ts';
import type { RunningKeys } from '../browse/sources/continued-timeline.ts';
import type { RollbackDoor } from '../rollback/console-rollback.ts';
import type { UndeleteWork } from '../undelete/console-undelete.ts';
import type { LiveKeys } from './live-keys.ts';
import type { LeaseAdmin } from './live-leases.ts';
import type { UserAdmin } from './live-users.ts';
import type { LiveWrites } from './live-writes.ts';

/** The members of a class that others may call. */
type PublicOf<Class> = Pick<Class, keyof Class>;

export interface WatchStart {
  prefix: string;
  /** The `id` of the last event that the reader has. */
  after: string | undefined;
  signal: AbortSignal;
}

export interface ChangesEvent {
  /** Position to continue from. */
  id: string;
  data: LiveChanges;
}

/** What the pages do with a running cluster, which this process reaches itself or through the restorers of a fleet. */
export interface Live {
  readonly keys: PublicOf<LiveKeys>;
  readonly writes: PublicOf<LiveWrites>;
  readonly leases: PublicOf<LeaseAdmin>;
  readonly users: PublicOf<UserAdmin>;
  /** @param flags For the commands in its advice, if the caller reaches the cluster in another way. */
  members(flags?: readonly string[]): Promise<LiveMembers>;
  /** Yields the changes below a prefix as they happen. */
  watch(start: WatchStart): AsyncIterable<ChangesEvent>;
  /** For comparisons with its backups. */
  readonly running: RunningKeys;
  /** Compares keys of a moment with the cluster; writes nothing. */
  plan(reads: Reads, place: MomentPlace, request: PlanRequest): Promise<UndeleteSummary>;
  /** Writes keys of a moment into the cluster, as planned. */
  undelete(reads: Reads, work: UndeleteWork): Promise<UndeleteDone>;
  /** @param writer Given when the rollback is to be written; `user` is for the audit trail of a fleet. */
  rollbackDoor(cluster: string, writer?: { user: string | undefined }): RollbackDoor;
}
