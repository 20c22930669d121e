/**
 * Decides who may write to a repository. A *writer* is one installation of etcd-ops: a daemon, or all services of a fleet.
 *
 * **The invariant.** A timeline never receives the changes of two different etcd clusters. Ids cannot ensure that, because a cloned VM has
 * the ids of its original. So writers compare etcd's changes with the backups (`evidence/`).
 *
 * **The lease** (`lease/`). Each writer renews its writer record, which goes from `claims` to `writes` to `ended`. While another writer's
 * record is live, a writer waits, unless both are shown to back up the same etcd. The renewal interval is 60 s (ETCD_OPS_WRITER_RENEW_MS),
 * or 1 s for each cluster of a watcher if that is longer. A lease expires three intervals after its last renewal. `core` has the formats
 * of the records, and `otherWriters`, with which other services check for a live lease. A record moves to a new key from time to time
 * (`rewritten-record.ts` in `core`), so find it with `readWriter`, and never by a key that is built from the id.
 *
 * Capture and full snapshots check the lease. An expired lease stops no upload, but `UploadGuard` stops a late one once another writer has
 * taken over. Bytes that were already sent may still arrive, so a restore compares overlapping objects, and refuses to choose a history.
 *
 * **Failover** (`failover/`). A daemon with --standby polls the records every 10 s. It takes over at the second poll that finds the lease
 * ended or expired, or the writer without an answer from etcd for five minutes. By default, that is within 15 s of a clean stop, and 120
 * to 195 s after a crash. `Election` chooses one of the standbys. The active daemon hands over if it cannot capture and a standby can.
 * `daemon-roles.ts` is the table of the roles, which `packages/daemon/src/standby` runs.
 *
 * **Fencing.** An expired lease must not let a clone take over, so a writer with a diverged history is fenced. It is `free`, `fenced` or
 * `disputing`. `fence-rules.ts` has every transition, and the reasons why the two fences differ.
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
 *
 * A daemon with its own NATS server and without --standby needs both. A fence record is named after the writer id, which a clone shares,
 * so a clone needs the file. A divergence from a writer with another id needs the record, because only a standby's poll writes a file
 * for that.
 *
 * **Disputes.** A displaced daemon with a fence file pins both histories, and backs up its etcd to `<cluster>/displaced-<timeline>` with a
 * second set of services (`packages/daemon/src/run/attend-fences.ts`). The user removes the pin of the history to give up: the pin `host`
 * to keep the new writer, or the pin `rival` to return to the displaced host. `status` prints both `unpin` commands.
 *
 * **Evidence.** Only the rules for which a caller has evidence can match. `applyFenceRule` applies every rule for the file.
 *
 * | caller            | fence  | runs                        | evidence                                                         |
 * |-------------------|--------|-----------------------------|------------------------------------------------------------------|
 * | `WriterFence`     | file   | before a write              | isIdInUse                                                        |
 * |                   |        | at a renewal                | isTimelineRejected, rows                                         |
 * | `TakeoverCheck`   | file   | in a standby's poll         | rows, history, isDivergenceNew, isDisplacedByOtherEtcd           |
 * | `reviewFence`     | file   | every 30 s if `fenced`      | isEtcdReplaced, rows, isDisplaced, hasLostEarlierDispute, saved, |
 * |                   |        |                             | isTimelineRejected                                               |
 * |                   |        | every 30 s if `disputing`   | isEtcdReplaced, dispute, isLeaseVacant                           |
 * | `FenceReviewer`   | record | while waiting for the lease | isLiftedByUser, isOtherRemoved, isOtherActive, isEtcdReplaced,   |
 * |                   |        |                             | rows, history                                                    |
 * | `RepositoryLease` | record | when acquiring the lease    | isKnownSameCluster                                               |
 */
export { DivergenceCheck } from './evidence/divergence-check.ts';
export { ORIGINAL_BOOT_MS, isPossibleOriginal } from './evidence/possible-original.ts';
export { compareStoredEnd, type StoredEnd } from './evidence/stored-end.ts';
export { type Situation, nextRole, type Role } from './failover/daemon-roles.ts';
export { Election } from './failover/election.ts';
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
export { UploadGuard } from './lease/upload-guard.ts';
export { writerFacts } from './lease/writer-facts.ts';
export type { FenceKind } from './fence-rules.ts';
