import { isPoolServed, type Bus, type Failure, type RestoreTask } from '@etcd-ops/bus';
import { EtcdOpsError, pollUntil } from '@etcd-ops/core';

/** A task that started in time, and then failed or lost its worker, may be retried for this long after its deadline. */
const RETRY_GRACE_MS = 86_400_000;
const POLLS_MAX = 6;
const POLL_PAUSE_MS = 500;

/**
 * Refuses a restore whose `startBefore` deadline passed before this worker process started, so that a forgotten request does not run days
 * later. A worker that was already running at the deadline accepts the task, because the task was only waiting in the queue.
 * @throws EtcdOpsError REQUEST_EXPIRED
 */
export function assertStillExpected(
  { pool, startBefore }: Pick<RestoreTask, 'pool' | 'startBefore'>,
  { servingSinceMs, attempt }: { servingSinceMs: number; attempt: number },
): void {
  if (startBefore === undefined) return;
  const graceMs = attempt > 1 ? RETRY_GRACE_MS : 0;
  if (servingSinceMs <= Date.parse(startBefore) + graceMs) return;
  throw new EtcdOpsError('REQUEST_EXPIRED', { message: expiredMessage(pool, startBefore) });
}

/** Returns the failure REQUEST_EXPIRED if a queued restore is past its deadline, and no worker takes tasks from its pool. */
export async function checkExpiry(
  bus: Bus,
  { pool, startBefore }: { pool: string; startBefore?: string },
  nowMs: number,
): Promise<Failure | undefined> {
  if (startBefore === undefined || nowMs <= Date.parse(startBefore)) return undefined;
  if (await isPoolServed(bus, { kind: 'restore', pool })) return undefined;
  return { code: 'REQUEST_EXPIRED', message: expiredMessage(pool, startBefore) };
}

/** Throws BUS_UNREACHABLE if no restorer takes tasks from this pool. */
export async function assertServed(bus: Bus, pool: string): Promise<void> {
  // Repeat the check, because a single check misses a worker that is between two JetStream pull requests.
  const isServed = () => isPoolServed(bus, { kind: 'restore', pool });
  if (await pollUntil(isServed, { everyMs: POLL_PAUSE_MS, attemptsMax: POLLS_MAX })) return;
  throw new EtcdOpsError('BUS_UNREACHABLE', {
    message: {
      en: `No restorer serves the pool ${JSON.stringify(pool)} (a named queue of restores), so the restore was not queued`,
      zh: `没有 restorer 服务于 pool ${JSON.stringify(pool)}：请求未排队`,
    },
    remedy: {
      en: 'Start a restorer service with ETCD_OPS_RESTORE_POOL set to the pool name in your request, or name another pool in the request.',
      zh: '请启动一个将 ETCD_OPS_RESTORE_POOL 设为该 pool 的 restorer，或指定其他 pool。',
    },
  });
}

function expiredMessage(pool: string, startBefore: string): string {
  return `No restorer of the pool ${JSON.stringify(pool)} started the restore before ${startBefore}; nothing was restored`;
}
