import {
  ERROR_CODES,
  EtcdOpsError,
  isEtcdOpsError,
  monotonicMs,
  pause,
  stretched,
  systemClock,
  type Clock,
  type ErrorCode,
} from '@etcd-ops/core';
import type { Bus } from '../connection.ts';
import { jobAnswerSchema, type JobAnswer } from '../messages/api/job-api.ts';
import { callApi } from './call-api.ts';

const PAUSE_MS = 500;
/** How long a command keeps polling for a job's state while the services do not answer. */
const SILENT_MS_MAX = 120_000;
/** How long a command waits for a job whose store is unreachable. The job itself stays queued. */
export const OUTAGE_MS_MAX = 120_000;

export interface AwaitJobOptions {
  signal: AbortSignal;
  onProgress?: (progress: NonNullable<JobAnswer['progress']>) => void;
  /** Called at each poll while the job is being retried after a failure. */
  onFailure?: (failure: NonNullable<JobAnswer['failure']>) => void;
}

/**
 * Polls a job until it has finished, also through a short outage of NATS.
 * @returns the raw summary of the job.
 */
export async function awaitJob(bus: Bus, id: string, options: AwaitJobOptions): Promise<object> {
  return await followJob(() => callApi(bus, 'job', { id }, { answer: jobAnswerSchema }), options);
}

/** Implements `awaitJob` with any function that reads the job's state. */
export async function followJob(
  readJob: () => Promise<JobAnswer>,
  options: AwaitJobOptions,
  clock: Clock = systemClock,
): Promise<object> {
  let lastStoreReachableMs = monotonicMs(clock);
  for (let lastAnswerMs = monotonicMs(clock); ;) {
    const job = await readJob().catch((error: unknown) => {
      // A temporary failure skips this poll, unless the services have been unreachable for too long.
      if (isEtcdOpsError(error) && error.retriable && monotonicMs(clock) - lastAnswerMs < stretched(SILENT_MS_MAX)) {
        return undefined;
      }
      throw error;
    });
    if (job !== undefined) lastAnswerMs = monotonicMs(clock);
    if (job?.state === 'done') return job.summary ?? {};
    if (job?.state === 'failed' || job?.state === 'unknown') throw toJobError(job);
    if (job?.waitingFor?.reason !== 'store') lastStoreReachableMs = monotonicMs(clock);
    else if (monotonicMs(clock) - lastStoreReachableMs > OUTAGE_MS_MAX) {
      throw toJobError(job, `is still queued as job ${job.id}`);
    }
    if (job?.failure !== undefined) options.onFailure?.(job.failure);
    if (job?.progress !== undefined) options.onProgress?.(job.progress);
    await pause(PAUSE_MS, options.signal, clock);
  }
}

function toJobError({ kind, cluster, failure, waitingFor }: JobAnswer, outcome = 'failed'): EtcdOpsError {
  const code = failure !== undefined && Object.hasOwn(ERROR_CODES, failure.code) ? failure.code : 'BUS_FAILED';
  const reason = failure?.message ?? waitingFor?.message ?? 'the services have no record of the job any more';
  return EtcdOpsError.relayed(code as ErrorCode, {
    message: `The ${kind} task of ${cluster} ${outcome}: ${reason}`,
    facts: failure?.facts ?? {},
    ...(failure?.remedy !== undefined && { remedy: failure.remedy }),
  });
}
