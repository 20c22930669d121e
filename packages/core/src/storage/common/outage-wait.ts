import { AsyncLocalStorage } from 'node:async_hooks';

/**
 * How long reads are retried during an outage of the store. A restore cannot renew its `hold` during an outage, and then only the grace
 * period of garbage collection protects its objects. The deadline is therefore shorter than the default grace period.
 */
export const OUTAGE_RETRIES = { deadlineMs: 10 * 60_000, delayMsMax: 4_000 };
/** The progress phase that is reported before each retry. */
export const OUTAGE_PHASE = 'store-outage';

interface OutageContext {
  /** Cancels the retries of calls that take no signal of their own. */
  signal?: AbortSignal | undefined;
  /**
   * Reports that the work is waiting for the store. Without this callback, reads do not wait out an outage, because the command would seem
   * to hang.
   */
  onProgress?: ((phase: typeof OUTAGE_PHASE, done: number, total: number) => void) | undefined;
}

type OutageWait = OutageContext & { isOver: boolean };

const waits = new AsyncLocalStorage<OutageWait>();

/**
 * Runs `work` so that its reads keep retrying during an outage of a remote store. This is a setting of the work rather than the store,
 * because a service shares its stores with health checks that must fail quickly. It does not apply to a store that has never served a
 * request, or that has `retryDeadlineMs` set.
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
