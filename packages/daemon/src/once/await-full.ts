import type { ClusterSpec, LastDone } from '@etcd-ops/bus';
import { ERROR_CODES, EtcdOpsError, steadyClock, type Clock, type ErrorCode } from '@etcd-ops/core';

const POLL_MS = 50;
/** While a full is taken, pauses grow with the time it has taken so far: each look costs CPU time here and in NATS. */
const POLL_SHARE = 0.05;
const POLL_MS_MAX = 1_000;
const GRACE_MS = 60_000;
/** Time for the watcher to begin a new timeline after a full snapshot was refused as one of another history. */
const FORK_GRACE_MS = 15_000;
const FORKS_MAX = 2;
const IF_FORKED = {
  en: 'The members may hold different data: `etcd-ops members --hash` compares them.',
  zh: '各成员的数据可能不一致：可用 `etcd-ops members --hash` 比较。',
};

/** The tasks for the full snapshots of one cluster. */
export interface FullTasks {
  /** Requests one; `accepted` when a task will follow. */
  ask: () => Promise<string>;
  /** The last one that has ended. */
  newest: () => Promise<LastDone | undefined>;
  newestUnlessBusy: () => Promise<LastDone | undefined>;
}

interface AwaitFullOptions {
  cluster: ClusterSpec;
  head: number | undefined;
  signal: AbortSignal;
  clock?: Clock;
}

/**
 * Waits for a full that reaches the head read at the start of this call. One that was already under way may end below it; if it made the
 * queue refuse our request, the request is repeated.
 */
export async function awaitFull(
  { ask, newest, newestUnlessBusy }: FullTasks,
  { cluster, head, signal, clock = steadyClock }: AwaitFullOptions,
): Promise<LastDone> {
  const before = await newest();
  const startedMs = clock.now();
  const deadline = startedMs + cluster.timeouts.snapshotMs + GRACE_MS;
  let accepted = false;
  const forked = new Map<string, number>();
  for (;;) {
    accepted ||= (await ask()) === 'accepted';
    const pauseMs = Math.min(POLL_MS + (clock.now() - startedMs) * POLL_SHARE, POLL_MS_MAX);
    await clock.sleep(pauseMs, signal).catch((error: unknown) => {
      throw new EtcdOpsError('CANCELLED', { message: 'Stopped waiting for the full snapshot', cause: error });
    });
    const done = await newestUnlessBusy();
    if (done !== undefined && done.taskId !== before?.taskId) {
      if (done.ok && reaches(done, head, cluster)) return done;
      const failure = done.ok ? undefined : asFailure(cluster.name, done);
      // The watcher also notices the fork, begins a new timeline, and requests its full.
      if (failure !== undefined && failure.code !== 'CLUSTER_FORKED') throw failure;
      if (failure !== undefined) {
        // That task was given up. If no other one follows, it is requested again, but not for ever.
        const failedMs = forked.get(done.taskId) ?? clock.now();
        const isOverdue = clock.now() - failedMs > FORK_GRACE_MS;
        forked.set(done.taskId, isOverdue ? Infinity : failedMs);
        if (forked.size > FORKS_MAX) {
          throw EtcdOpsError.relayed(failure.code, { message: failure.message, remedy: IF_FORKED });
        }
        if (isOverdue) accepted = false;
      }
    }
    if (clock.now() > deadline) {
      throw new EtcdOpsError('ETCD_TIMEOUT', { message: `No full snapshot of ${cluster.name} was stored in time` });
    }
  }
}

/** A stale full may end at any revision. */
function reaches({ summary }: LastDone, head: number | undefined, { snapshots }: ClusterSpec): boolean {
  return head === undefined || snapshots.allowStale === true || Number(summary['revision']) >= head;
}

/** The failure that the worker recorded, with its own code. */
function asFailure(cluster: string, { summary }: LastDone): EtcdOpsError {
  const failure = (summary['failure'] ?? {}) as { code?: string; message?: string };
  const code: ErrorCode =
    failure.code !== undefined && Object.hasOwn(ERROR_CODES, failure.code)
      ? (failure.code as ErrorCode)
      : 'ETCD_FAILED';
  return EtcdOpsError.relayed(code, {
    message: `No full snapshot of ${cluster} was stored: ${failure.message ?? 'no reason is recorded'}`,
  });
}
