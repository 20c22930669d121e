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

/** Registers when the data on the page was received, so that the bar above the page can show its age. */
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

/** Returns the time of the oldest registered response, or Infinity if there is none. */
export function useOldestAnswer(): number {
  return useSyncExternalStore(subscribe, () => Math.min(...[...shown].map(({ answeredMs }) => answeredMs)));
}
