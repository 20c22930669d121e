import { failureOf } from '@etcd-ops/bus';
import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { AlertTracker, isDueToFire } from './alert-tracker.ts';
import { partialObservation } from './observation.ts';

test.for([-600_000, 600_000])('a step of the clock by %i ms neither fires nor delays a pending alert', (stepMs) => {
  const tracker = new AlertTracker();
  const isDueAt = (elapsedMs: number, aheadMs: number): boolean => {
    tracker.followClock(aheadMs);
    tracker.note(partialObservation([{ problem: { id: 'no-daemon', facts: {} } }]), [], elapsedMs + aheadMs);
    return tracker.present().some(isDueToFire);
  };
  expect([isDueAt(0, 0), isDueAt(5_000, stepMs), isDueAt(45_000, stepMs)]).toEqual([false, false, true]);
});

const FAILURE = { of: 'delta', ...failureOf(new EtcdOpsError('STORE_DENIED', { message: 'It is full' })) } as const;

test.for([
  { age: 30, facts: {}, firesAfter: 175 },
  { age: 180, facts: {}, firesAfter: 30 },
  { age: 30, facts: { failure: FAILURE }, firesAfter: 30 },
])('a step ahead does not age a backup that is $age s old ($facts)', ({ age, facts, firesAfter }) => {
  const tracker = new AlertTracker();
  tracker.followClock(0);
  tracker.note(partialObservation([]), [], 0);
  tracker.followClock(600_000);
  const problem = { id: 'not-stored', since: new Date(-age * 1_000).toISOString(), facts } as const;
  let seconds = 0;
  while (seconds < 600 && !tracker.present().some(isDueToFire)) {
    seconds += 5;
    tracker.note(partialObservation([{ cluster: 'prod', problem }]), [], 600_000 + seconds * 1_000);
  }
  expect(seconds).toBe(firesAfter);
});
