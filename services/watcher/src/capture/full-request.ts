import { dispatchTask, type Bus, type FullTask } from '@etcd-ops/bus';
import { describeError, type Revision } from '@etcd-ops/core';
import { retry, type Clock } from '@etcd-ops/service-kit';
import { randomUUID } from 'node:crypto';
import type { CaptureTelemetry } from '../metrics.ts';

export interface FullRequestOptions {
  bus: Bus;
  cause: FullTask['cause'];
  telemetry: CaptureTelemetry;
  /** The last captured revision, if the full is for a catch-up. */
  after?: Revision;
  clock: Clock;
  /** Retry interval while the queue is busy. */
  delayMs: number;
  /** Checked before each retry: returns true when the full exists already. */
  isStored?: () => Promise<boolean>;
  signal: AbortSignal;
}

/**
 * Queues a task for a full snapshot, and retries until it is accepted. `busy` means that another full is queued or running. That one may
 * have begun too early to contain what the caller needs, so it does not count unless `isStored` says so. Returns the task's id, or
 * undefined if `isStored` ended the retries.
 * @throws EtcdOpsError CANCELLED
 */
export async function requestFull(options: FullRequestOptions): Promise<string | undefined> {
  const { bus, cause, telemetry, after, clock, delayMs, signal } = options;
  const { cluster, logger } = telemetry;
  const id = randomUUID();
  const task: FullTask = {
    version: 1,
    id,
    kind: 'full',
    cluster,
    pool: 'any',
    cause,
    ...(after === undefined ? {} : { after }),
    createdAt: new Date(clock.now()).toISOString(),
  };
  let wasBusy = false;
  const accepted = await retry(
    async () => {
      if (wasBusy && (await options.isStored?.()) === true) return false;
      const outcome = await dispatchTask(bus, task, { messageId: `full/${cluster}/${id}` });
      wasBusy = outcome === 'busy';
      if (wasBusy) throw new Error('a full is waiting or running already');
      return true;
    },
    {
      signal,
      clock,
      delayMs,
      delayMsMax: delayMs,
      shouldRetry: () => true,
      onRetry: ({ error }) =>
        logger.debug({ cause, reason: describeError(error) }, 'Requesting the full snapshot again'),
    },
  );
  if (!accepted) return undefined;
  logger.info({ cause, task: id, after }, 'Requested a full snapshot');
  return id;
}
