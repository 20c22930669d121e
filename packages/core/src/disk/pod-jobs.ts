/**
 * Lets the jobs of a pod share the pod's volume and memory. How much a job needs is known only while it runs. If a job fails because other
 * jobs use the space, it releases its files and memory, waits for those jobs, and restarts. A waiting job holds no space, so jobs cannot
 * deadlock.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { isEtcdOpsError } from '../base/errors.ts';
import { firstFailure } from '../base/first-failure.ts';
import { podLimits } from './pod-limits.ts';
import { pollUntil } from '../base/waiting.ts';

const ATTEMPTS_MAX = 10;
const TURN_POLLING = { everyMs: 250, timeoutMs: 30 * 60_000 };

/** One attempt of a job, or a temporary directory that belongs to no job. */
export interface PodJob {
  usesMemory?: boolean;
  hasEnded?: boolean;
}

const currentJob = new AsyncLocalStorage<PodJob>();
/** The jobs that use disk space or memory. */
const activeJobs = new Set<PodJob>();
/**
 * The job that is being retried for lack of space or memory. There is only one at a time, because two could exceed the pod's limit again.
 */
let retryingJob: PodJob | undefined;

/** Marks the calling job as using disk space or memory until it ends. Outside a job, the mark lasts until the result is disposed. */
export function markJobActive(): { job: PodJob } & Disposable {
  const running = currentJob.getStore();
  // A caller without a running job gets a job of its own.
  const job = running === undefined || running.hasEnded === true ? {} : running;
  if (podLimits() !== undefined) activeJobs.add(job);
  const dispose = (): void => {
    if (job !== running) activeJobs.delete(job);
  };
  return { job, [Symbol.dispose]: dispose };
}

export function otherActiveJobs(own: PodJob): PodJob[] {
  return [...activeJobs].filter((job) => job !== own);
}

/** Runs idempotent work as one job. If it is called within another job, the work becomes part of that job. */
export async function runAsPodJob<Result>(
  work: () => Promise<Result>,
  { signal }: { signal: AbortSignal },
): Promise<Result> {
  // Without pod limits there is nothing to share.
  if (podLimits() === undefined || currentJob.getStore()?.hasEnded === false) return await work();
  for (let attempt = 1; ; attempt++) {
    const job: PodJob = { hasEnded: false };
    try {
      if (attempt > 1) await awaitTurn(job, signal);
      return await currentJob.run(job, work);
    } catch (thrown) {
      const error = firstFailure(thrown);
      // Retry only if other jobs were in the way, which the fact `crowdedBy` indicates.
      if (attempt === ATTEMPTS_MAX || !isEtcdOpsError(error) || !('crowdedBy' in error.facts)) throw error;
    } finally {
      job.hasEnded = true;
      activeJobs.delete(job);
      if (retryingJob === job) retryingJob = undefined;
    }
  }
}

/**
 * Waits until the currently active jobs have ended and no other job is retrying. Jobs that start later are not awaited, because a busy
 * service always has a running job, and the wait would never end.
 */
async function awaitTurn(job: PodJob, signal: AbortSignal): Promise<void> {
  const others = otherActiveJobs(job);
  const takeTurn = (): boolean => {
    if (others.some((other) => activeJobs.has(other))) return false;
    retryingJob ??= job;
    return retryingJob === job;
  };
  // After the timeout, the job is retried anyway.
  await pollUntil(takeTurn, { ...TURN_POLLING, signal });
}
