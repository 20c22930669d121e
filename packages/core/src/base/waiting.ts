import { monotonicMs, systemClock, type Clock } from './clock.ts';

interface Pacing {
  /** The pause between the end of one call and the next. */
  everyMs: number;
  signal?: AbortSignal | undefined;
  clock?: Clock;
}

/**
 * Calls `probe` until it returns neither false nor undefined, and returns that value. Returns undefined after the timeout. The last call
 * comes when the time is up, so a process that was paused does not give up without looking.
 * @throws what `probe` throws; EtcdOpsError CANCELLED.
 */
export async function pollUntil<Value>(
  probe: () => Promise<Value | false | undefined> | Value | false | undefined,
  { everyMs, timeoutMs, signal, clock = systemClock }: Pacing & { timeoutMs: number },
): Promise<Value | undefined> {
  const deadlineMs = monotonicMs(clock) + timeoutMs;
  for (;;) {
    const value = await probe();
    if (value !== false && value !== undefined) return value;
    const leftMs = deadlineMs - monotonicMs(clock);
    if (!(leftMs > 0)) return undefined;
    await clock.sleep(Math.min(everyMs, leftMs), signal);
  }
}

/** Pauses and calls `work` in turn, until the signal is aborted or `work` throws. */
export async function repeatEvery(
  work: () => Promise<unknown>,
  { everyMs, signal, clock = systemClock }: Pacing & { signal: AbortSignal },
): Promise<void> {
  for (;;) {
    await clock.sleep(everyMs, signal).catch(() => undefined);
    if (signal.aborted) return;
    await work();
  }
}
