/**
 * Lets the jobs of a pod share its volume and its memory. The need of a job shows only while it runs. So one that is
 * crowded out gives back all that it holds, waits for the others, and begins again. No job waits while it holds room.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import { isEtcdOpsError } from '../base/errors.ts';
import { firstFailure } from '../base/first-failure.ts';
import { podLimits } from './pod-limits.ts';
import { pollUntil } from '../base/waiting.ts';

const ATTEMPTS_MAX = 10;
const WAIT = { everyMs: 250, timeoutMs: 30 * 60_000 };

/** One attempt of a job, or a scratch directory outside of any job. */
export interface Holder {
  holdsMemory?: boolean;
  hasEnded?: boolean;
}

const jobs = new AsyncLocalStorage<Holder>();
const holders = new Set<Holder>();
/** The job that has begun again. Two at once would crowd each other out again. */
let repeating: Holder | undefined;

/** Notes that the calling job holds room until it ends. Outside of a job, that lasts until the result is disposed of. */
export function holdRoom(): { holder: Holder } & Disposable {
  const job = jobs.getStore();
  const holder = job === undefined || job.hasEnded === true ? {} : job;
  if (podLimits() !== undefined) holders.add(holder);
  return { holder, [Symbol.dispose]: () => void (holder !== job && holders.delete(holder)) };
}

export function rivalsOf(own: Holder): Holder[] {
  return [...holders].filter((holder) => holder !== own);
}

/** Runs work that is safe to repeat as one job. Within another job, it is a part of that one. */
export async function sharingRoom<Result>(
  work: () => Promise<Result>,
  { signal }: { signal: AbortSignal },
): Promise<Result> {
  if (podLimits() === undefined || jobs.getStore()?.hasEnded === false) return await work();
  for (let attempt = 1; ; attempt++) {
    const job: Holder = { hasEnded: false };
    try {
      if (attempt > 1) await awaitTurn(job, signal);
      return await jobs.run(job, work);
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (attempt === ATTEMPTS_MAX || !isEtcdOpsError(error) || !('crowdedBy' in error.facts)) throw error;
    } finally {
      job.hasEnded = true;
      holders.delete(job);
      if (repeating === job) repeating = undefined;
    }
  }
}

/** Jobs that begin meanwhile are not awaited, because a busy service always has some. */
async function awaitTurn(job: Holder, signal: AbortSignal): Promise<void> {
  const rivals = rivalsOf(job);
  const takeTurn = (): boolean => !rivals.some((rival) => holders.has(rival)) && (repeating ??= job) === job;
  await pollUntil(takeTurn, { ...WAIT, signal });
}
