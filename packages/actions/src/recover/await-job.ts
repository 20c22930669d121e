import { setTimeout as delay } from 'node:timers/promises';
import { callApi, jobAnswerSchema, type Bus, type JobAnswer } from '@etcd-ops/bus';
import { ERROR_CODES, EtcdOpsError, isEtcdOpsError, type ErrorCode } from '@etcd-ops/core';

const PAUSE_MS = 500;

export interface AwaitJobOptions {
  signal: AbortSignal;
  onProgress?: (progress: NonNullable<JobAnswer['progress']>) => void;
}

/**
 * Waits until the services have finished a request, also while NATS is away for a moment.
 * @returns its summary.
 * @throws EtcdOpsError the failure of the work, CANCELLED.
 */
export async function awaitJob(bus: Bus, id: string, options: AwaitJobOptions): Promise<Record<string, unknown>> {
  for (;;) {
    const job = await callApi(bus, 'job', { id }, { answer: jobAnswerSchema }).catch((error: unknown) => {
      if (isEtcdOpsError(error) && error.retriable) return undefined;
      throw error;
    });
    if (job?.state === 'done') return job.summary ?? {};
    if (job?.state === 'failed' || job?.state === 'unknown') throw failureOf(job);
    if (job?.progress !== undefined) options.onProgress?.(job.progress);
    await pause(PAUSE_MS, options.signal);
  }
}

/** @throws EtcdOpsError CANCELLED. */
export async function pause(ms: number, signal: AbortSignal): Promise<void> {
  await delay(ms, undefined, { signal }).catch(() => {
    throw new EtcdOpsError('CANCELLED', { message: 'Stopped waiting; the services finish what they have begun' });
  });
}

function failureOf({ kind, cluster, failure }: JobAnswer): EtcdOpsError {
  const code = failure !== undefined && Object.hasOwn(ERROR_CODES, failure.code) ? failure.code : 'BUS_FAILED';
  const reason = failure?.message ?? 'the services have no record of it any more';
  return new EtcdOpsError(code as ErrorCode, { message: `The ${kind} of ${cluster} failed: ${reason}` });
}
