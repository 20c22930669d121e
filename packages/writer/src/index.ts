/**
 * Decides who may write to a repository. A *writer* is one installation of etcd-ops: a daemon, or all services of a fleet.
 *
 * **The invariant.** A timeline (one unbroken history of revisions) never receives the changes of two different etcd clusters. Ids cannot
 * ensure that, because a cloned VM has the ids of its original. So writers compare etcd's changes with the backups (`evidence/`).
 *
 * **The lease** (`lease/`). Each writer renews its own record in the repository, which goes from `claims` to `writes` to `ended`. While
 * another writer's record is live, a writer waits, unless both are shown to back up the same etcd. A lease expires after three missed
 * renewals. `core` has the formats of the records, and `otherWriters`, with which other services check for a live lease.
 *
 * **Failover** (`failover/`). A daemon with --standby polls the records. It takes over when the lease has ended or expired, or when the
 * writer has not reached etcd for five minutes. The active daemon hands over if it cannot capture and a standby can.
 * `daemon-roles.ts` is the table of the roles, which `packages/daemon/src/standby` runs.
 *
 * **Fencing.** An expired lease must not let a clone take over, so a writer with a diverged history is barred from writing. It is `free`,
 * `fenced`, or `disputing`: displaced by a clone, and backed up separately until the user chooses one of the two hosts.
 * `fence-rules.ts` has every transition, and the reasons why the two fences differ.
 *
 * |             | fence file (`fence-file/`)                                 | fence record (`fence-record/`)                             |
 * |-------------|------------------------------------------------------------|------------------------------------------------------------|
 * | saved in    | the daemon's state directory                               | the repository, because a fleet shares no disk             |
 * | used by     | each daemon that runs its own NATS server                  | all writers, except such a daemon with --standby           |
 * | begins when | another process renews the lease under this writer id,     | the etcd of a waiting writer has diverged                  |
 * |             | the etcd of a standby has diverged,                        |                                                            |
 * |             | or the user has chosen the other host in a dispute         |                                                            |
 * | enforced by | `WriterFence`, before each write to the store              | `RepositoryLease`: the other writer's lease never expires  |
 * | ends when   | the diverged etcd matches the backups or is replaced,      | etcd matches the backups,                                  |
 * |             | or a clone's original stays down and no data contradicts   | or is replaced while the other writer is not running       |
 * | by hand     | delete the file, or choose this host with `unpin`          | `cluster edit --set takeOver=ID`, or remove the cluster    |
 * |             |                                                            | from the other writer                                      |
 */
export { DivergenceCheck } from './evidence/divergence-check.ts';
export { ORIGINAL_BOOT_MS, isPossibleOriginal } from './evidence/possible-original.ts';
export { compareStoredEnd, type StoredEnd } from './evidence/stored-end.ts';
export { type Situation, nextRole, type Role } from './failover/daemon-roles.ts';
export { Handover, type HandoverHost, type Lack } from './failover/handover.ts';
export { LastWriterCheck } from './failover/last-writer.ts';
export { RivalWatch } from './failover/rival-watch.ts';
export { TakeoverCheck, type TakeoverOptions } from './failover/takeover-check.ts';
export { WriterPoll } from './failover/writer-poll.ts';
export { withFences, reviewCluster } from './fence-file/daemon-fences.ts';
export { FenceFiles } from './fence-file/fence-files.ts';
export { followFence } from './fence-record/follow-fence.ts';
export {
  RepositoryLeaseKeeper,
  type RepositoryLeaseKeeperOptions,
  type ObservedCluster,
  type RecordContent,
} from './lease/repository-lease-keeper.ts';
export { RepositoryLease, type WriterFacts } from './lease/repository-lease.ts';
export { guardFull, refusalOfForeignCluster } from './lease/repository-guard.ts';
export { writerFacts } from './lease/writer-facts.ts';
export type { FenceKind } from './fence-rules.ts';
