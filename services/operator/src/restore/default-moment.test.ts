import { expect, test } from 'vitest';
import { defaultMoment } from './default-moment.ts';

const NOW_MS = Date.parse('2026-12-01T10:00:00Z');

function range(timeline: number, from: number, to: number, ageHours = 1) {
  return { timeline, from, to, fromTime: new Date(NOW_MS - ageHours * 3_600_000).toISOString() };
}

const OLD = range(1, 1, 900, 500);

test.for<[string, ReturnType<typeof range>[]]>([
  ['no backup', []],
  ['one timeline', [OLD]],
  ['a gap', [OLD, range(1, 950, 960)]],
  ['a restore of an older snapshot', [OLD, range(2, 800, 820)]],
  ['a loss that has been restored', [OLD, range(2, 1, 5), range(2, 1_000_000, 1_000_010)]],
])('after %s, the newest state is restored', ([, ranges]) => {
  expect(defaultMoment(ranges, NOW_MS)).toEqual({ to: {}, warnings: [] });
});

test.for<[string, ReturnType<typeof range>[], number]>([
  ['once', [OLD, range(2, 1, 1)], 2],
  ['and has been written to', [OLD, range(2, 14, 2_000)], 2],
  ['twice', [OLD, range(2, 1, 14), range(3, 1, 1)], 3],
])('an etcd that started empty %s gets the state before that', ([, ranges, newest]) => {
  expect(defaultMoment(ranges, NOW_MS)).toEqual({
    to: { timeline: 1 },
    warnings: [expect.stringContaining(`set to.timeline to ${newest}.`)],
  });
});

test('an etcd that started empty days ago keeps its timeline, and the plan names the other', () => {
  expect(defaultMoment([OLD, range(2, 1, 70, 48)], NOW_MS)).toEqual({
    to: {},
    warnings: [expect.stringContaining('set to.timeline to 1.')],
  });
});
