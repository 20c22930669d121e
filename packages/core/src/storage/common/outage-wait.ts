import { AsyncLocalStorage } from 'node:async_hooks';

/** The deadline is below retention's default grace period, which protects the objects of a restore once its hold has expired. */
export const OUTAGE_RETRIES = { deadlineMs: 10 * 60_000, delayMsMax: 4_000 };
/** The phase that is reported before each further attempt. */
export const OUTAGE_PHASE = 'store-outage';

interface OutageContext {
  /** Ends the wait of calls that take no signal. */
  signal?: AbortSignal | undefined;
  /** Without it nothing waits, because the work would seem to hang. */
  onProgress?: ((phase: typeof OUTAGE_PHASE, done: number, total: number) => void) | undefined;
}

type OutageWait = OutageContext & { isOver: boolean };

const waits = new AsyncLocalStorage<OutageWait>();

/**
 * Runs work whose reads wait through an outage of a remote store. The wait belongs to the work and not to the store, because a service
 * shares its stores with checks that have to fail soon. A store that has never served a request, or has a `retryDeadlineMs`, does not wait.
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
