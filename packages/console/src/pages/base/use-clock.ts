import { useSyncExternalStore } from 'react';

const SECOND_MS = 1_000;

let nowMs = Date.now();
let timer: ReturnType<typeof setInterval> | undefined;
const listeners = new Set<() => void>();

/** All ages on the page share one timer, so the page renders once a second. */
function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  timer ??= setInterval(() => {
    nowMs = Date.now();
    for (const one of listeners) one();
  }, SECOND_MS);
  return () => {
    listeners.delete(listener);
    if (listeners.size > 0) return;
    clearInterval(timer);
    timer = undefined;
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
