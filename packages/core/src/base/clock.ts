import { EtcdOpsError } from './errors.ts';

/** Time source for code that waits or measures, so that tests can control it. */
export interface Clock {
  /** Milliseconds since the epoch, for timestamps, stored expiry dates and cron schedules. Durations use `monotonicMs`. */
  now(): number;
  /** A clock whose time is never set may leave this out. */
  monotonic?(): number;
  /** Resolves after `ms`. @throws EtcdOpsError CANCELLED as soon as the signal is aborted. */
  sleep(ms: number, signal?: AbortSignal): Promise<void>;
}

/** setTimeout fires at once for delays above 2^31 - 1 ms. */
export const SLEEP_MS_MAX = 2 ** 31 - 1;

export const systemClock: Clock = {
  now: () => Date.now(),
  monotonic: () => performance.timeOrigin + performance.now(),
  // Written by hand, because the promise of node:timers/promises takes twice the memory, and a fleet has thousands of sleeping tasks.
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

/** Reads the time for durations and deadlines. It never jumps, but it may stand still while the machine is suspended. */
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
 * Sleeps between two polls of a command that can be continued.
 * @throws EtcdOpsError CANCELLED, which says how to continue.
 */
export async function pause(ms: number, signal?: AbortSignal, clock: Clock = systemClock): Promise<void> {
  await clock.sleep(ms, signal).catch(() => {
    throw new EtcdOpsError('CANCELLED', { message: 'It was interrupted; the same command continues it' });
  });
}
