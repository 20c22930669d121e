import { setTimeout as delay } from 'node:timers/promises';

const LONG_PAUSE_MS = 500;
/** An attempt that takes less does no input or output, so it may be repeated often. */
const CHEAP_ATTEMPT_MS = 0.5;
const SHARE_OF_WAIT = 0.2;

export interface EventuallyOptions {
  /** Default 60 s. It only limits the delay of a failure report, and is long enough for a busy machine. */
  timeoutMs?: number;
  /**
   * Pause between two attempts. After a long attempt it is as long as that, up to half a second. The default begins at 20 ms, and grows to
   * half a second while attempts that do input or output keep failing.
   */
  intervalMs?: number;
}

/**
 * `undefined` counts as success, so that a callback may consist of assertions. One that returns a value or `undefined`
 * would thus succeed when it finds nothing, and is refused.
 */
type Decided<T> = [T] extends [void] ? unknown : undefined extends T ? 'return false instead of undefined' : unknown;

/**
 * Calls `fn` until it neither throws nor returns `false`, and returns its result. After the timeout it throws with the last failure as
 * cause.
 */
export async function eventually<T>(
  fn: (() => T | Promise<T>) & NoInfer<Decided<T>>,
  options: EventuallyOptions = {},
): Promise<Exclude<T, false>> {
  const { timeoutMs = 60_000, intervalMs } = options;
  const startedMs = performance.now();
  const deadline = startedMs + timeoutMs;
  let last: unknown = new Error('it answered false');
  for (;;) {
    const begunMs = performance.now();
    try {
      const answer = await fn();
      if (answer !== false) return answer as Exclude<T, false>;
      last = new Error('it answered false');
    } catch (error) {
      last = error;
    }
    if (performance.now() >= deadline) {
      const reason = last instanceof Error ? last.message : String(last);
      throw new Error(`Not within ${timeoutMs} ms: ${reason}`, { cause: last });
    }
    // What is waited for needs the processor more than the next attempt.
    const attemptMs = performance.now() - begunMs;
    const grownMs =
      intervalMs === undefined && attemptMs > CHEAP_ATTEMPT_MS ? (begunMs - startedMs) * SHARE_OF_WAIT : 0;
    await delay(Math.max(intervalMs ?? 20, Math.min(Math.max(attemptMs, grownMs), LONG_PAUSE_MS)));
  }
}
