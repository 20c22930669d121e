import { useSyncExternalStore } from 'react';

const SECOND_MS = 1_000;
/** The age at which a response is stale. It covers the polling interval plus the wait for an unresponsive etcd member. */
const STALE_AFTER_MS = 20_000;

let nowMs = Date.now();
let timer: ReturnType<typeof setInterval> | undefined;
const listeners = new Set<() => void>();

function tick(): void {
  nowMs = Date.now();
  for (const one of listeners) one();
}

/** Subscribes to the timer that all displayed ages share, so that the page renders only once a second. */
function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  timer ??= setInterval(tick, SECOND_MS);
  // Update as soon as the tab becomes visible, because browsers slow down the timers of hidden tabs.
  document.addEventListener('visibilitychange', tick);
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    clearInterval(timer);
    timer = undefined;
    document.removeEventListener('visibilitychange', tick);
  };
}

function read(): number {
  // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- The pages show wall time.
  if (timer === undefined && Math.abs(Date.now() - nowMs) >= SECOND_MS) nowMs = Date.now();
  return nowMs;
}

/** Returns the current time, updated every second, so that displayed ages stay correct. */
export function useClock(): number {
  return useSyncExternalStore(subscribe, read);
}

/** Returns whether a response is too old to count as current. The caller renders again only when the result changes. */
export function useIsOld(answeredMs: number | undefined): boolean {
  return useSyncExternalStore(subscribe, () => answeredMs !== undefined && read() - answeredMs > STALE_AFTER_MS);
}
