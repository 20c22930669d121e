import { expect, test } from 'vitest';
import { AlertTracker, isDueToFire } from './alert-tracker.ts';
import { partialObservation } from './observation.ts';

test('the pending time of an alert begins when its problem is no longer expected', () => {
  const tracker = new AlertTracker();
  const problem = { id: 'not-stored', facts: {}, severity: 'warning' } as const;
  let seconds = 0;
  while (seconds < 600 && !tracker.present().some(isDueToFire)) {
    seconds += 5;
    tracker.note(partialObservation([{ cluster: 'prod', problem, isExpected: seconds <= 65 }]), [], seconds * 1_000);
  }
  expect(seconds).toBe(65 + 25);
});
