import { expect, test } from 'vitest';
import { AlertTracker, isDueToFire } from './alert-tracker.ts';
import { partialObservation } from './observation.ts';

test.for([-600_000, 600_000])('a step of the clock by %i ms neither fires nor delays a pending alert', (stepMs) => {
  const tracker = new AlertTracker();
  const isDueAt = (elapsedMs: number, aheadMs: number): boolean => {
    tracker.followClock(aheadMs);
    tracker.note(
      partialObservation([{ problem: { id: 'no-daemon', facts: {}, severity: 'warning' } }]),
      [],
      elapsedMs + aheadMs,
    );
    return tracker.present().some(isDueToFire);
  };
  expect([isDueAt(0, 0), isDueAt(5_000, stepMs), isDueAt(45_000, stepMs)]).toEqual([false, false, true]);
});
