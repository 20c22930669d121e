import { setTimeout as delay } from 'node:timers/promises';

const PAUSE_MS_MAX = 500;
/** An attempt that is faster than this is assumed to do no I/O, so it can be repeated often. */
const CHEAP_ATTEMPT_MS = 0.5;
/** The backoff is this share of the time that has passed since the first attempt. */
const BACKOFF_SHARE = 0.2;

export interface EventuallyOptions {
  /** The timeout, by default 60 s, which is enough for a busy machine. A long timeout does not slow down a test that passes. */
  timeoutMs?: number;
  /**
   * The pause between two attempts. The default is 20 ms at first, and grows to half a second if the attempts do I/O and keep failing.
   * After a slow attempt, the pause is extended to the duration of that attempt, up to half a second.
   */
  intervalMs?: number;
}

/**
 * Rejects, at compile time, a callback that returns either a value or `undefined`. `eventually` counts `undefined` as success, so that a
 * callback can consist only of assertions. A callback that returns `undefined` when it finds nothing would therefore succeed by mistake.
 */
type Decided<T> = [T] extends [void] ? unknown : undefined extends T ? 'return false instead of undefined' : unknown;

/** Calls `fn` until it neither throws nor returns `false`, and returns its result. A timeout throws, with the last failure as cause. */
export async function eventually<T>(
  fn: (() => T | Promise<T>) & NoInfer<Decided<T>>,
  options: EventuallyOptions = {},
): Promise<Exclude<T, false>> {
  const { timeoutMs = 60_000, intervalMs } = options;
  const startedMs = performance.now();
  const deadline = startedMs + timeoutMs;
  let lastFailure: unknown = new Error('it answered false');
  for (;;) {
    const attemptStartMs = performance.now();
    try {
      const answer = await fn();
      if (answer !== false) return answer as Exclude<T, false>;
      lastFailure = new Error('it answered false');
    } catch (error) {
      lastFailure = error;
    }
    if (performance.now() >= deadline) {
      const reason = lastFailure instanceof Error ? lastFailure.message : String(lastFailure);
      throw new Error(`Not within ${timeoutMs} ms: ${reason}`, { cause: lastFailure });
    }
    // Pauses longer after a slow attempt, to leave CPU time for the process that is being waited for.
    const attemptMs = performance.now() - attemptStartMs;
    const backoffMs =
      intervalMs === undefined && attemptMs > CHEAP_ATTEMPT_MS ? (attemptStartMs - startedMs) * BACKOFF_SHARE : 0;
    const extendedMs = Math.min(Math.max(attemptMs, backoffMs), PAUSE_MS_MAX);
    await delay(Math.max(intervalMs ?? 20, extendedMs));
  }
}
