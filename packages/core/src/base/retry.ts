import { backoffMs } from './backoff.ts';
import { cancelled, monotonicMs, systemClock, type Clock } from './clock.ts';
import { isEtcdOpsError } from './errors.ts';
import { firstFailure } from './first-failure.ts';
import { isTimedOut } from './response-timer.ts';

export interface RetryOptions {
  /** Aborting this signal ends the delay between two attempts immediately. The signal is also passed to each attempt. */
  signal?: AbortSignal | undefined;
  /**
   * No attempt starts later than this many milliseconds after the first failure. Without a deadline, only the signal ends the retries. The
   * deadline does not count from the start of the first attempt, because a slow attempt (a large upload on a slow connection) would then
   * never be retried.
   */
  deadlineMs?: number;
  attemptsMax?: number;
  /** The first delay. It doubles after each attempt, up to `delayMsMax`. Each delay is randomly shortened by up to half. */
  delayMs?: number;
  delayMsMax?: number;
  /** Returns the exact delay after an attempt, instead of the exponential backoff. */
  pauseMs?: (attempt: number) => number;
  /**
   * Decides whether an error is retried. By default, only an EtcdOpsError that is `retriable` is retried. Any other error is a bug or needs
   * an operator, and is thrown immediately.
   */
  shouldRetry?: (error: unknown) => boolean;
  /** Returns the delay that the server requested with Retry-After. That delay is respected even if it exceeds `delayMsMax`. */
  askedDelayMs?: (error: unknown) => number | undefined;
  /** Called before each delay. The caller can use it to log the failure, at a higher log level as the delays get longer. */
  onRetry?: (failure: RetryFailure) => void;
  clock?: Clock;
  random?: () => number;
}

export interface RetryFailure {
  error: unknown;
  /** Number of the attempt, from 1. */
  attempt: number;
  delayMs: number;
  elapsedMs: number;
}

const RETRY_DELAY_MS = 100;
const RETRY_DELAY_MS_MAX = 10_000;

/**
 * Retries a call. Do not nest retries: wrap a call once, in the code that knows its deadline.
 * @throws the error of the final attempt, or CANCELLED if the signal was aborted. If the signal timed out, the error comes from the most
 * recent attempt that failed before the timeout. If there was no such attempt, it comes from the attempt that the timeout interrupted.
 */
export async function retry<Result>(
  attempt: (signal: AbortSignal | undefined, attemptNumber: number) => Promise<Result>,
  options: RetryOptions = {},
): Promise<Result> {
  const { signal, clock = systemClock, shouldRetry = isRetriable } = options;
  const startedMs = monotonicMs(clock);
  let firstFailureMs: number | undefined;
  let lastFailure: unknown;
  // After a timeout, report the last failure before it, or else that of the interrupted attempt. Any other abort is a cancellation.
  const abortError = (attemptError?: unknown): unknown =>
    (isTimedOut(signal) ? (lastFailure ?? attemptError) : undefined) ?? cancelled(attemptError ?? signal?.reason);
  for (let attemptNumber = 1; ; attemptNumber++) {
    if (isAborted(signal)) throw abortError();
    try {
      return await attempt(signal, attemptNumber);
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (isAborted(signal)) throw abortError(error);
      lastFailure = error;
      if (!shouldRetry(error) || attemptNumber >= (options.attemptsMax ?? Infinity)) throw error;
      const backoffDelayMs = options.pauseMs?.(attemptNumber) ?? retryDelayMs(attemptNumber, options);
      const delayMs = Math.max(backoffDelayMs, options.askedDelayMs?.(error) ?? 0);
      const nowMs = monotonicMs(clock);
      firstFailureMs ??= nowMs;
      if (nowMs - firstFailureMs + delayMs > (options.deadlineMs ?? Infinity)) throw error;
      const elapsedMs = nowMs - startedMs;
      options.onRetry?.({ error, attempt: attemptNumber, delayMs, elapsedMs });
      await clock.sleep(delayMs, signal).catch((interrupted: unknown) => {
        // If the signal timed out during the delay, report the attempt's error instead of the interrupted sleep.
        throw isTimedOut(signal) ? error : interrupted;
      });
    }
  }
}

/** This is a function because TypeScript would otherwise assume that `signal.aborted` keeps its value across an `await`. */
function isAborted(signal: AbortSignal | undefined): boolean {
  return signal?.aborted === true;
}

export function isRetriable(thrown: unknown): boolean {
  const error = firstFailure(thrown);
  return isEtcdOpsError(error) && error.retriable;
}

/** Returns an exponential backoff with equal jitter: between half and all of min(delayMsMax, delayMs * 2^(attempt - 1)). */
export function retryDelayMs(
  attempt: number,
  options: Pick<RetryOptions, 'delayMs' | 'delayMsMax' | 'random'> = {},
): number {
  const { delayMs = RETRY_DELAY_MS, delayMsMax = RETRY_DELAY_MS_MAX, random = Math.random } = options;
  const unjitteredMs = backoffMs(attempt, { firstMs: delayMs, maxMs: delayMsMax });
  return Math.round(unjitteredMs / 2 + (random() * unjitteredMs) / 2);
}
