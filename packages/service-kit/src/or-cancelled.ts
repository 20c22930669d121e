import { cancelled } from './clock.ts';

/** Waits for a promise, and throws CANCELLED if the signal is aborted first. The work behind the promise is not cancelled. */
export async function orCancelled<Result>(promise: Promise<Result>, signal: AbortSignal | undefined): Promise<Result> {
  if (signal === undefined) return promise;
  // Keeps a late rejection from becoming an unhandled one after the caller has stopped waiting.
  promise.catch(() => undefined);
  if (signal.aborted) throw cancelled(signal.reason);
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const onAbort = (): void => reject(cancelled(signal.reason));
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await Promise.race([promise, aborted]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}
