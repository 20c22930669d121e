import { asFailure } from '@etcd-ops/actions/backup';
import {
  OUTAGE_MS_MAX,
  readFailureFields,
  readSummary,
  type Attempt,
  type ClusterSpec,
  type Failure,
  type LastDone,
} from '@etcd-ops/bus';
import { EtcdOpsError, isRecovery, monotonicMs, systemClock, type Clock, type Remedy } from '@etcd-ops/core';

const POLL_MS = 50;
/**
 * The pause between two status checks grows by this fraction of the time spent waiting so far. Long snapshots are thus polled less often,
 * which saves CPU time in this process and in NATS.
 */
const POLL_SHARE = 0.01;
const POLL_MS_MAX = 1_000;
/** How long to wait beyond the cluster's snapshot timeout. */
const GRACE_MS = 60_000;
/**
 * A snapshot fails with CLUSTER_FORKED if etcd's history no longer continues the backups, for example after a restore. The watcher then
 * starts a new timeline, and requests a snapshot itself. This is how long to wait for that request.
 */
const FORK_GRACE_MS = 15_000;
const FORKS_MAX = 2;
const FORKED_REMEDY: Remedy = (say) => ({
  en: `The members may hold different data: ${say.command('members', '--hash')} compares them.`,
  zh: `各成员的数据可能不一致：可用 ${say.command('members', '--hash')} 比较。`,
});

/** The tasks for the full snapshots of one cluster. */
export interface FullTasks {
  /** Requests a full snapshot. The answer is `accepted` if a task will follow. */
  ask: () => Promise<string>;
  /** Returns the most recently finished task. */
  newest: () => Promise<LastDone | undefined>;
  /** Like `newest`, but returns undefined if NATS is too busy to respond in time. */
  newestUnlessBusy: () => Promise<LastDone | undefined>;
  /** Returns the status of the queued task's attempts. A task that is waiting for its store does not finish until the outage is over. */
  readAttempt: () => Promise<Pick<Attempt, 'failure' | 'waitingFor'> | undefined>;
}

interface AwaitFullOptions {
  /** The revision that the snapshot must include. If it is undefined, any new snapshot is accepted. */
  cluster: ClusterSpec;
  head: number | undefined;
  signal: AbortSignal;
  onFailedAttempt?: ((failure: Failure) => void) | undefined;
  clock?: Clock;
}

/**
 * Waits for a full snapshot that includes `head`, the cluster's revision at the time of the call. A snapshot that is already in progress
 * may not include that revision. The task queue rejects new requests until that snapshot finishes, so this function repeats its request
 * until the queue accepts it.
 */
export async function awaitFull(
  { ask, newest, newestUnlessBusy, readAttempt }: FullTasks,
  { cluster, head, signal, onFailedAttempt, clock = systemClock }: AwaitFullOptions,
): Promise<LastDone> {
  const previousTask = await newest();
  const startedMs = monotonicMs(clock);
  const deadline = startedMs + cluster.timeouts.snapshotMs + GRACE_MS;
  let accepted = false;
  /** When each task was first seen to have failed because the cluster's history diverged. */
  const forkSeenMs = new Map<string, number>();
  for (;;) {
    accepted ||= (await ask()) === 'accepted';
    const pauseMs = Math.min(POLL_MS + (monotonicMs(clock) - startedMs) * POLL_SHARE, POLL_MS_MAX);
    await clock.sleep(pauseMs, signal).catch((error: unknown) => {
      throw new EtcdOpsError('CANCELLED', { message: 'Stopped waiting for the full snapshot', cause: error });
    });
    const done = await newestUnlessBusy();
    if (done !== undefined && done.taskId !== previousTask?.taskId) {
      if (done.ok && includesHead(done, head, cluster)) return done;
      const failure = done.ok ? undefined : asFailure(cluster.name, readFailureFields(done.summary));
      // Keep waiting after a fork, because the watcher detects it too, begins a new timeline and requests a full snapshot.
      if (failure?.code === 'CLUSTER_FORKED') {
        // If the watcher requests no snapshot in time, this function requests the snapshot itself, at most `FORKS_MAX` times.
        const failedMs = forkSeenMs.get(done.taskId) ?? monotonicMs(clock);
        const isOverdue = monotonicMs(clock) - failedMs > FORK_GRACE_MS;
        // `Infinity` keeps the same task from becoming overdue twice.
        forkSeenMs.set(done.taskId, isOverdue ? Infinity : failedMs);
        if (forkSeenMs.size > FORKS_MAX) {
          throw EtcdOpsError.relayed(failure.code, { message: failure.message, remedy: FORKED_REMEDY });
        }
        if (isOverdue) accepted = false;
      } else if (failure !== undefined && !isFromRoutineSnapshot(failure)) {
        throw failure;
      }
    }
    // The task has not finished. An attempt that waits for the store is reported once the outage has lasted too long.
    const isLate = monotonicMs(clock) > deadline;
    const { failure, waitingFor } = (await readAttempt()) ?? {};
    if (failure !== undefined) {
      const hasWaitedTooLong = isLate || monotonicMs(clock) - startedMs > OUTAGE_MS_MAX;
      if (hasWaitedTooLong && waitingFor?.reason === 'store') throw asFailure(cluster.name, failure);
      onFailedAttempt?.(failure);
    }
    if (isLate) {
      throw new EtcdOpsError('ETCD_TIMEOUT', { message: `No full snapshot of ${cluster.name} was stored in time` });
    }
  }
}

/**
 * Returns whether the error can only come from a snapshot that the services requested by themselves. The snapshot that the user requested
 * may then still succeed. There are two such errors: a missing repository, and a lack of disk space. A lack of disk space qualifies because
 * a snapshot for a recovery is allowed to use more of the disk.
 */
function isFromRoutineSnapshot({ code, facts }: EtcdOpsError): boolean {
  return code === 'REPOSITORY_GONE' || (isRecovery() && facts['purpose'] === 'routine');
}

/** Returns whether the snapshot includes the revision `head`. With `allowStale`, a snapshot of any revision is accepted. */
function includesHead({ summary }: LastDone, head: number | undefined, { snapshots }: ClusterSpec): boolean {
  const { revision = -1 } = readSummary('full', summary);
  return head === undefined || snapshots.allowStale === true || revision >= head;
}
