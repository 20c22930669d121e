import { expect, test } from 'vitest';
import { assertStillExpected } from './start-deadline.ts';

const DEADLINE_MS = Date.UTC(2027, 0);
const DAY_MS = 86_400_000;

test.for([
  [0, 1, true],
  [1, 1, false],
  [DAY_MS, 2, true],
  [DAY_MS + 1, 2, false],
] as const)('a restorer that starts %i ms after the deadline begins attempt %i: %s', ([lateMs, attempt, begins]) => {
  const task = { pool: 'any', startBefore: new Date(DEADLINE_MS).toISOString() };
  const check = (): void => assertStillExpected(task, { servingSinceMs: DEADLINE_MS + lateMs, attempt });
  if (begins) expect(check).not.toThrow();
  else expect(check).toThrow('nothing was restored');
});
