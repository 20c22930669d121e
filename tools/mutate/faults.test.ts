import { expect, test } from 'vitest';
import { describeFaults, ENDLESS_LOOP, verdictOf } from './faults.ts';

test('a fault is caught by a failure or an endless loop, and never by the clock', () => {
  const failures = ['expected 1 to be 2', ENDLESS_LOOP, undefined, 'timed out', 'Test timed out in 360000ms.'];
  const faults = failures.map((failure, at) => {
    const site = { id: String(at), name: String(at), path: 'a.ts', line: at + 1, lineHash: 0 };
    return { ...site, original: 'a', replacement: 'true', verdict: verdictOf(failure), reason: failure ?? 'passes' };
  });
  const lines = describeFaults('area', faults).split('\n');
  expect(lines.pop()).toBe('area: of 5 faults, 2 caught, 1 missed, 2 undecided by a timeout');
  expect(lines.map((line) => line.split(/[: ]/)[1]).join()).toBe('3,4,5');
});
