import { dispatchTask, type Bus, type FullTask } from '@etcd-ops/bus';
import { describeError, type Revision } from '@etcd-ops/core';
import { retry, type Clock } from '@etcd-ops/service-kit';
import { randomUUID } from 'node:crypto';
import type { CaptureTelemetry } from '../metrics.ts';
import type { PauseDetector } from './pause-detector.ts';

export interface FullRequestOptions {
  bus: Bus;
  cause: FullTask['cause'];
  telemetry: CaptureTelemetry;
  /** The last captured revision. It is set if the full snapshot is needed to catch up with etcd. */
  after?: Revision;
  pause?: FullTask['pause'];
  clock: Clock;
  /** The retry interval while another full snapshot is queued or running. */
  delayMs: number;
  /** Called before each retry. It returns true if a suitable full snapshot already exists. */
  isStored?: () => Promise<boolean>;
  signal: AbortSignal;
}

/** Describes the pause that began after the last captured revision, for the full snapshot that ends it. */
export function pauseAfter(after: Revision, pauses: PauseDetector, clock: Clock): NonNullable<FullTask['pause']> {
  const fromMs = pauses.currentBefore(after + 1, clock.now());
  return { after, ...(fromMs > 0 && { from: new Date(fromMs).toISOString() }) };
}

/**
 * Queues a task for a full snapshot, and retries until the queue accepts it. The queue answers `busy` while another full snapshot is queued
 * or running. That other snapshot may have started too early to contain what the caller needs. The function therefore keeps retrying,
 * unless `isStored` confirms that a suitable snapshot exists.
 * @returns The id of the task, or undefined if `isStored` ended the retries.
 * @throws EtcdOpsError CANCELLED
 */
export async function requestFull(options: FullRequestOptions): Promise<string | undefined> {
  const { bus, cause, telemetry, after, pause, clock, delayMs, signal } = options;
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
    ...(pause && { pause }),
    createdAt: new Date(clock.now()).toISOString(),
  };
  let wasBusy = false;
  const accepted = await retry(
    async () => {
      if (wasBusy && (await options.isStored?.()) === true) return false;
      const outcome = await dispatchTask(bus, task, { messageId: `full/${cluster}/${id}` });
      wasBusy = outcome === 'busy';
      if (wasBusy) throw new Error('another full snapshot is already queued or running');
      return true;
    },
    {
      signal,
      clock,
      delayMs,
      delayMsMax: delayMs,
      shouldRetry: () => true,
      onRetry: ({ error }) => logger.debug('full-requested-again', { cause, reason: describeError(error) }),
    },
  );
  if (!accepted) return undefined;
  logger.info('full-requested', { cause, task: id, after });
  return id;
}
