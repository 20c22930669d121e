import { expect, test } from 'vitest';
import { isStored } from './flush-events.ts';

const POSITION = { sequence: 4, timeline: 1, revision: 10 };
const STREAM = { lastSequence: 9, firstStoredAt: '2026-01-01T10:00:00Z', lastStoredAt: '2026-01-01T10:30:00Z' };

test.each([
  ['09:58:00', true],
  ['09:59:30', false],
  ['10:15:00', false],
  ['10:45:00', false],
])('while the changes of 10:00 to 10:30 wait, the state of %s is stored: %s', (time, expected) => {
  const upTo = { kind: 'time', timeMs: Date.parse(`2026-01-01T${time}Z`) };
  expect(isStored(POSITION, STREAM, upTo)).toBe(expected);
  expect(isStored({ ...POSITION, sequence: 9 }, STREAM, upTo)).toBe(true);
});

test.each([
  [{ revision: 10 }, true],
  [{ revision: 11 }, false],
  [{ timeline: 1, revision: 99 }, true],
  [{ timeline: 3, revision: 1 }, false],
  [{}, false],
])('a store that ends at revision 10 of timeline 2 has %j: %s', (upTo, expected) => {
  expect(isStored({ ...POSITION, timeline: 2 }, STREAM, { kind: 'revision', ...upTo })).toBe(expected);
});
