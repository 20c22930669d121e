import { expect, test } from 'vitest';
import { IdleTimes } from './idle-times.ts';

const HOUR_MS = 3_600_000;
const at = (revision: number, timeline = 1) => ({ timeline, revision, headRevision: revision });

test('reports the end of a long idle time until the timeline ends, and no short pause', () => {
  const times = new IdleTimes();
  expect(times.note(at(5), 0, 10_000)).toBeUndefined();
  expect(times.note(at(5), HOUR_MS, 10_000)).toBeUndefined();
  const ended = { revision: 5, until: new Date(HOUR_MS).toISOString() };
  expect(times.note(at(6), HOUR_MS + 3_000, 10_000)).toEqual(ended);
  times.note(at(6), HOUR_MS + 30_000, 10_000);
  expect(times.note(at(7), HOUR_MS + 33_000, 10_000)).toEqual(ended);
  expect(times.note(at(2, 2), HOUR_MS + 36_000, 10_000)).toBeUndefined();
});
