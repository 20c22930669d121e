import { useRef } from 'react';

/** Estimates the remaining time of a task in milliseconds, from its rate so far. Returns undefined until the rate is known. */
export function useTimeLeft(done: number, total: number, nowMs: number): number | undefined {
  const first = useRef({ done, atMs: nowMs });
  const { done: before, atMs } = first.current;
  // If the progress has gone backwards, the task was restarted, so measure the rate again.
  if (done < before) first.current = { done, atMs: nowMs };
  return timeLeft({ done: done - before, left: total - done, ms: nowMs - atMs });
}

export function timeLeft({ done, left, ms }: { done: number; left: number; ms: number }): number | undefined {
  return done <= 0 || ms <= 0 ? undefined : (left / done) * ms;
}
