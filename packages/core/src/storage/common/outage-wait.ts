import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * How long reads are retried during an outage of the store. A restore has a hold on its objects, but cannot renew it during an outage. The
 * objects are then safe only for the grace period of garbage collection. This deadline is therefore shorter than the default grace period.
 */
export const OUTAGE_RETRIES = { deadlineMs: 10 * 60_000, delayMsMax: 4_000 };
/** The progress phase that is reported before each retry. */
export const OUTAGE_PHASE = 'store-outage';

interface OutageContext {
  /** Cancels the retries of calls that take no signal of their own. */
  signal?: AbortSignal | undefined;
  /**
   * Reports that the work is waiting for the store. If no callback is given, reads are not retried through an outage, because the command
   * would appear to hang.
   */
  onProgress?: ((phase: typeof OUTAGE_PHASE, done: number, total: number) => void) | undefined;
}

type OutageWait = OutageContext & { isOver: boolean };

const waits = new AsyncLocalStorage<OutageWait>();

/**
 * Runs `work` so that its reads keep retrying during an outage of a remote store. The longer retries apply only to `work`, and not to
 * everything that uses the store, because health checks use the same store and must fail quickly. Retries are not extended if the store has
 * never served a request, or if it has `retryDeadlineMs` set.
 */
export async function outlastOutages<Result>(
  { signal, onProgress }: OutageContext,
  work: () => Promise<Result>,
): Promise<Result> {
  const wait = { signal, onProgress, isOver: onProgress === undefined };
  try {
    return await waits.run(wait, work);
  } finally {
    wait.isOver = true;
  }
}

export function currentOutageWait(): OutageWait | undefined {
  const wait = waits.getStore();
  return wait?.isOver === false ? wait : undefined;
}
