import { cancelled, monotonicMs, pause, SLEEP_MS_MAX, systemClock, type Clock } from './clock.ts';

interface Pacing {
  /** The pause between the end of one call and the start of the next. If it is a function, it receives the time since polling began. */
  everyMs: number | ((elapsedMs: number) => number);
  signal?: AbortSignal | undefined;
  clock?: Clock;
}

type Polling = Pacing & {
  /** Whether the user can resume the command after interrupting it. If so, the message of the CANCELLED error explains how. */
  isResumable?: boolean;
  /** Whether to pause before the first call. That pause is part of the timeout. */
  pausesFirst?: boolean;
} & ({ timeoutMs: number; attemptsMax?: never } | { timeoutMs?: never; attemptsMax: number });

/**
 * Calls `probe` until it returns neither false nor undefined, and returns that value. Returns undefined after the timeout. `probe` is
 * always called one last time after the timeout has expired, in case this process was suspended for the whole wait.
 * @throws what `probe` throws; EtcdOpsError CANCELLED.
 */
export async function pollUntil<Value>(
  probe: () => Promise<Value | false | undefined> | Value | false | undefined,
  polling: Polling,
): Promise<Value | undefined> {
  const value = await readUntil(probe, (found) => found !== false && found !== undefined, polling);
  return value === false ? undefined : value;
}

/** Polls like `pollUntil`, but after the timeout it returns the last value read instead of undefined. */
export async function readUntil<Value>(
  read: () => Promise<Value> | Value,
  isWanted: (value: Value) => boolean,
  polling: Polling,
): Promise<Value> {
  const { everyMs, timeoutMs = Infinity, attemptsMax = Infinity, signal, clock = systemClock } = polling;
  const startedMs = monotonicMs(clock);
  for (let attempt = 1, elapsedMs = 0; ; attempt++) {
    if (attempt > 1 || polling.pausesFirst) {
      const ms = Math.min(typeof everyMs === 'number' ? everyMs : everyMs(elapsedMs), Math.ceil(timeoutMs - elapsedMs));
      await (polling.isResumable ? pause(ms, signal, clock) : clock.sleep(ms, signal));
    }
    const value = await read();
    elapsedMs = monotonicMs(clock) - startedMs;
    // The negated comparison also ends the loop if the timeout is NaN.
    if (isWanted(value) || attempt >= attemptsMax || !(elapsedMs < timeoutMs)) return value;
  }
}

/** Calls `work` repeatedly with pauses, until the signal is aborted or `work` throws. It begins with a pause, unless `atOnce` is set. */
export async function repeatEvery(
  work: () => unknown,
  { everyMs, atOnce, signal, clock = systemClock }: Pacing & { signal: AbortSignal; atOnce?: boolean },
): Promise<void> {
  const startedMs = monotonicMs(clock);
  if (atOnce && !signal.aborted) await work();
  while (!signal.aborted) {
    const ms = typeof everyMs === 'number' ? everyMs : everyMs(monotonicMs(clock) - startedMs);
    await clock.sleep(ms, signal).catch(() => undefined);
    if (!signal.aborted) await work();
  }
}

/**
 * Returns the result of `work`, or undefined after the timeout. The work is not cancelled. This function uses a plain timer, which also
 * counts stalls of this process. To wait for a server's response, use `answerWithin` or `responseTimeout` instead. With `ref: false`, the
 * process may exit during the wait.
 * @throws the error of `work`, if it fails before the timeout; EtcdOpsError CANCELLED.
 */
export async function withTimeout<Value>(
  work: Promise<Value>,
  timeoutMs: number,
  { signal, clock, ref = true }: Omit<Pacing, 'everyMs'> & { ref?: boolean } = {},
): Promise<Value | undefined> {
  const { promise: timedOut, resolve, reject } = Promise.withResolvers<undefined>();
  const onAbort = (): void => reject(cancelled(signal?.reason));
  // Use a plain timer instead of a cancellable sleep, which creates an error object each time it is cancelled. A fleet calls this function
  // hundreds of times a second.
  const timer = clock ? undefined : setTimeout(resolve, Math.min(Math.max(timeoutMs, 0), SLEEP_MS_MAX), undefined);
  const clockSleep = clock && new AbortController();
  // An injected clock replaces the timer.
  clock?.sleep(timeoutMs, clockSleep?.signal).then(() => resolve(undefined), reject);
  if (!ref) timer?.unref();
  if (signal?.aborted === true) onAbort();
  signal?.addEventListener('abort', onAbort);
  try {
    return await Promise.race([work, timedOut]);
  } finally {
    clearTimeout(timer);
    clockSleep?.abort();
    signal?.removeEventListener('abort', onAbort);
  }
}

/** Returns whether the work ends in time. The parameters are those of `withTimeout`. */
export async function endsWithin(...[work, ...limit]: Parameters<typeof withTimeout>): Promise<boolean> {
  const ended = work.then(() => true);
  return (await withTimeout(ended, ...limit)) ?? false;
}
