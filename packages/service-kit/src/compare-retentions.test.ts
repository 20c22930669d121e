import { clusterSpecSchema } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { isShorter } from './compare-retentions.ts';

const DAY_MS = 86_400_000;
const { retention, snapshots } = clusterSpecSchema.shape;
const window = (days: number) => ({ pointInTimeWindowMs: days * DAY_MS });
const within = (days: number) => ({ keepWithinMs: days * DAY_MS });
const PRESET = { ...window(7), maxBackups: 7 };
const EXPONENTIAL = { policy: 'Exponential' };

function compare(earlier: object, later: object, before: object, now = before): boolean {
  const schedules = { before: snapshots.parse(before), now: snapshots.parse(now) };
  return isShorter(retention.parse(later), retention.parse(earlier), { schedules });
}

test.for<[string, object, object, boolean]>([
  ['@daily', PRESET, { ...PRESET, keepDaily: 30 }, false],
  ['@hourly', PRESET, { ...PRESET, keepDaily: 30 }, false],
  ['@daily', PRESET, { ...PRESET, keepMonthly: 12 }, false],
  ['@weekly', PRESET, { ...PRESET, keepMonthly: 12 }, true],
  ['@daily', PRESET, { ...PRESET, ...EXPONENTIAL }, false],
  ['@daily', PRESET, { ...window(6), keepDaily: 30 }, true],
  ['@daily', PRESET, { keepDaily: 8 }, false],
  ['@daily', PRESET, { keepDaily: 7 }, true],
  ['@daily', { ...PRESET, keepDaily: 30 }, PRESET, true],
  ['@daily', { ...PRESET, keepDaily: 30 }, { ...PRESET, keepWeekly: 52 }, true],
  ['@daily', { ...PRESET, maxBackups: 100 }, { ...PRESET, ...window(60) }, true],
  ['@daily', { maxBackups: 30 }, { maxBackups: 30, ...window(7) }, true],
  ['@daily', { maxBackups: 30 }, { maxBackups: 30, ...window(30) }, false],
  ['@daily', { keepDaily: 30 }, { keepWeekly: 52 }, false],
  ['*/20 * * * *', {}, { keepDaily: 30 }, false],
  ['*/20 * * * *', {}, { keepDaily: 3 }, true],
  ['@daily', { policy: 'KeepAlways' }, { keepYearly: 100 }, true],
])('with fulls at %s and deltas, from %j to %j is shorter: %s', ([schedule, earlier, later, expected]) => {
  expect(compare(earlier, later, { schedule })).toBe(expected);
});

test.for<[string, object, object, boolean]>([
  ['@daily', { keepLast: 7 }, { keepDaily: 7 }, false],
  ['@daily', { keepLast: 7 }, { keepDaily: 6 }, true],
  ['@hourly', { keepLast: 7 }, { keepDaily: 30 }, true],
  ['@daily', { keepDaily: 30 }, { keepWeekly: 52 }, true],
  ['@daily', { keepDaily: 30 }, within(29), false],
  ['@daily', { keepDaily: 30 }, within(28), true],
  ['@daily', within(29), { keepLast: 30 }, false],
  ['@daily', { keepWeekly: 5 }, { keepDaily: 29 }, false],
  ['@daily', { keepWeekly: 5 }, { keepDaily: 28 }, true],
  ['@hourly', { keepWeekly: 5 }, { keepDaily: 29 }, true],
  ['@hourly', { keepWeekly: 5 }, { keepDaily: 30 }, false],
  ['@monthly', { keepLast: 6 }, { keepMonthly: 6 }, false],
  ['0 9-17 * * 1-5', { keepLast: 100 }, within(10), true],
  ['0 9-17 * * 1-5', { keepLast: 100 }, within(20), false],
  ['@daily', { keepDaily: 7, keepWeekly: 5 }, EXPONENTIAL, false],
  ['@daily', { keepDaily: 9 }, EXPONENTIAL, true],
  ['@daily', EXPONENTIAL, { keepDaily: 30 }, true],
  ['@daily', EXPONENTIAL, { keepDaily: 40 }, false],
  ['@hourly', EXPONENTIAL, { keepDaily: 40 }, true],
  ['@someday', { keepLast: 7 }, within(30), true],
])('with only fulls at %s, from %j to %j is shorter: %s', ([schedule, earlier, later, expected]) => {
  expect(compare(earlier, later, { schedule, deltaPeriodMs: 0 })).toBe(expected);
});

test.for([
  ['@daily', '@hourly'],
  ['@hourly', '@daily'],
])('from %s to %s, a count reaches only as far as hourly fulls do', ([before, now]) => {
  const isCut = (keepLast: number) => compare({ keepDaily: 7 }, { keepLast }, { schedule: before }, { schedule: now });
  expect([isCut(30), isCut(168)]).toEqual([true, false]);
});
