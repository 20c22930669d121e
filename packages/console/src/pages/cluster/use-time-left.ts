import { useRef } from 'react';

/** Returns how long work will go on at the rate seen so far, in milliseconds; undefined before there is a rate. */
export function useTimeLeft(done: number, total: number, nowMs: number): number | undefined {
  const first = useRef({ done, atMs: nowMs });
  const { done: before, atMs } = first.current;
  // Progress has gone back, so the task was restarted and the rate is measured anew.
  if (done < before) first.current = { done, atMs: nowMs };
  return timeLeft({ done: done - before, left: total - done, ms: nowMs - atMs });
}

export function timeLeft({ done, left, ms }: { done: number; left: number; ms: number }): number | undefined {
  return done <= 0 || ms <= 0 ? undefined : (left / done) * ms;
}
