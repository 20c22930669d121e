import { expect, test } from 'vitest';
import { describeFaults } from './faults.ts';

test('a fault is caught by a failure or an endless loop, and never by the clock', () => {
  const faults = [
    ['Killed', 'expected 1 to be 2'],
    ['Timeout', 'Hit limit reached (501/500)'],
    ['Survived'],
    ['NoCoverage'],
    ['Timeout'],
    ['Killed', 'Test timed out in 360000ms.'],
    ['RuntimeError'],
    ['Ignored'],
  ].map(([status = '', statusReason = ''], at) => {
    const location = { start: { line: at + 1, column: 1 } };
    return { path: 'a.ts', status, statusReason, replacement: 'true', location };
  });
  const lines = describeFaults('area', faults).split('\n');
  expect(lines.pop()).toBe('area: of 7 faults, 2 caught, 2 missed, 3 undecided by a timeout or a crash');
  expect(lines.map((line) => line.split(':')[1]).join()).toBe('3,4,5,6,7');
});
