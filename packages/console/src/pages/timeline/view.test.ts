import { expect, test } from 'vitest';
import {
  barsPath,
  groupMarks,
  isStillInPlace,
  labelledMarks,
  marksOf,
  percentOf,
  viewOf,
  outagesOf,
  rangeWith,
} from './view.ts';

const newest = Date.UTC(2026, 11, 20, 12);
const HOUR_MS = 3_600_000;

test('ends at the newest state, and moves back for an older moment', () => {
  const view = viewOf('hour', newest);
  expect(view.toMs - view.fromMs).toBe(HOUR_MS);
  expect(view.toMs).toBeGreaterThan(newest);
  const older = viewOf('hour', newest, newest - 10 * HOUR_MS);
  expect(percentOf(older, newest - 10 * HOUR_MS)).toBe('50.000%');
});

test('marks round times, few enough to be read', () => {
  for (const range of ['hour', 'day', 'month'] as const) {
    const marks = marksOf(viewOf(range, newest));
    expect(marks.length).toBeGreaterThan(2);
    expect(marks.length).toBeLessThanOrEqual(8);
    expect(marks.every((timeMs) => new Date(timeMs).getMinutes() % 5 === 0)).toBe(true);
  }
});

test('keeps one change visible beside thousands', () => {
  expect(barsPath([0, 1, 5_000], { most: 5_000, height: 100, up: true })).toBe(
    'M1.1 100v-1.5h.8v1.5zM2.1 100v-100.0h.8v100.0z',
  );
});

test('bars stay while the next ones are read only if the axis has hardly moved', () => {
  const view = viewOf('hour', newest);
  const answer = { from: new Date(view.fromMs).toISOString(), to: new Date(view.toMs).toISOString() };
  expect(isStillInPlace(answer, viewOf('hour', newest + 30_000))).toBe(true);
  expect(isStillInPlace(answer, viewOf('sixHours', newest))).toBe(false);
  expect(isStillInPlace(answer, viewOf('hour', newest, newest - 2 * HOUR_MS))).toBe(false);
});

test('words of marks cover neither other marks nor each other', () => {
  expect(labelledMarks([0.1, 0.15, 0.5], 0.1)).toEqual([false, true, true]);
  // Near the right edge, they stand on the left.
  expect(labelledMarks([0.95, 0.96], 0.1)).toEqual([true, false]);
  expect(labelledMarks([0.7, 0.85], 0.1)).toEqual([true, false]);
});

test('an outage is drawn up to now, in a range that also has the last backup', () => {
  const asOf = new Date(newest + 8 * 60_000).toISOString();
  expect(outagesOf({ gaps: [], asOf }, newest)).toEqual([{ fromMs: newest, toMs: Date.parse(asOf) }]);
  expect(outagesOf({ gaps: [], asOf }, Date.parse(asOf) - 20_000)).toEqual([]);
  expect([0, 2, 1_000].map((hours) => rangeWith({ fromMs: 0, toMs: newest }, newest + hours * HOUR_MS))).toEqual([
    'hour',
    'sixHours',
    undefined,
  ]);
});

test('the first range fits the age of a young cluster', () => {
  const rangeAt = (minutes: number) => rangeWith({ fromMs: newest - minutes * 60_000, toMs: newest }, newest);
  expect([1, 8, 20, 600, NaN].map(rangeAt)).toEqual(['fiveMinutes', 'quarter', 'hour', 'hour', 'hour']);
});

test('items that are too close share one mark, at the newest of them', () => {
  const items = [900, 100, 520, 500, 540, 560].map((timeMs) => ({ timeMs }));
  const groups = groupMarks({ fromMs: 0, toMs: 1_000 }, items, 0.05);
  expect(groups.map(({ share, items: own }) => [share, own.map(({ timeMs }) => timeMs)])).toEqual([
    [0.1, [100]],
    [0.5, [500]],
    [0.56, [520, 540, 560]],
    [0.9, [900]],
  ]);
});
