import { EtcdOpsError } from './errors.ts';

/** Time source for code that waits or measures, so that tests can control it. */
export interface Clock {
  /** Milliseconds since the epoch, for timestamps, stored expiry dates and cron schedules. Durations use `monotonicMs`. */
  now(): number;
  /** Returns monotonic milliseconds. A clock whose time never jumps may omit this method. */
  monotonic?(): number;
  /** Resolves after `ms`. @throws EtcdOpsError CANCELLED as soon as the signal is aborted. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

/** The longest possible timer delay. setTimeout fires immediately for delays above 2^31 - 1 ms. */
export const SLEEP_MS_MAX = 2 ** 31 - 1;

export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.timeOrigin + performance.now(),
  // This uses setTimeout directly. A sleep from node:timers/promises takes twice the memory, and a fleet has thousands of sleeping tasks.
  sleep(ms, signal) {
    if (signal?.aborted === true) return Promise.reject(cancelled(signal.reason));
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const onAbort = (): void => {
      clearTimeout(timer);
      reject(cancelled(signal?.reason));
    };
    const onDue = (): void => {
      signal?.removeEventListener('abort', onAbort);
      resolve();
    };
    const timer = setTimeout(onDue, Math.min(Math.max(ms, 0), SLEEP_MS_MAX));
    signal?.addEventListener('abort', onAbort, { once: true });
    return promise;
  },
};

/** Returns the time to use for durations and deadlines. It never jumps, but it may not advance while the machine is suspended. */
export function monotonicMs(clock: Pick<Clock, 'now' | 'monotonic'> = systemClock): number {
  return clock.monotonic?.() ?? clock.now();
}

export function cancelled(cause?: unknown): EtcdOpsError {
  return new EtcdOpsError('CANCELLED', {
    message: 'The operation was cancelled',
    ...(cause === undefined ? {} : { cause }),
  });
}

/**
 * Sleeps between two polls. Use this function in commands that the user can interrupt, and then resume by running them again.
 * @throws EtcdOpsError CANCELLED, whose message says how to resume.
 */
export async function pause(ms: number, signal?: AbortSignal, clock: Clock = systemClock): Promise<void> {
  await clock.sleep(ms, signal).catch(() => {
    throw new EtcdOpsError('CANCELLED', { message: 'The command was interrupted; run it again to continue' });
  });
}
