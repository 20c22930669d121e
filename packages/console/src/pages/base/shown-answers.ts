import { useLayoutEffect, useSyncExternalStore } from 'react';

const shown = new Set<{ answeredMs: number }>();
const listeners = new Set<() => void>();

function subscribe(listener: () => void): () => void {
  listeners.add(listener);
  return () => listeners.delete(listener);
}

function notify(): void {
  for (const listener of listeners) listener();
}

/** Registers the time of an answer that the page shows as the present, so that the bar above the page can date it. */
export function useShownAnswer(answeredMs: number | undefined): void {
  useLayoutEffect(() => {
    if (answeredMs === undefined) return undefined;
    const answer = { answeredMs };
    shown.add(answer);
    notify();
    return () => {
      shown.delete(answer);
      notify();
    };
  }, [answeredMs]);
}

/** Returns the time of the oldest registered answer, or Infinity without any. */
export function useOldestAnswer(): number {
  return useSyncExternalStore(subscribe, () => Math.min(...[...shown].map(({ answeredMs }) => answeredMs)));
}
