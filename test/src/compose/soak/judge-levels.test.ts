import { expect, test } from 'vitest';
import { judgeLevels, type GaugeName } from './judge-levels.ts';

const MB = 1_000_000;

function verdictOf(gauge: GaugeName, valueAt: (index: number) => number | undefined, length = 40): string {
  const values = Array.from({ length }, (_, index) => valueAt(index));
  return judgeLevels(values.map((value) => (value === undefined ? {} : { [gauge]: value })))[0]!.verdict;
}

test.for<[GaugeName, (index: number) => number]>([
  ['processes of nats', (index) => 2 + Math.floor(index / 4)],
  ['descriptors of uploader', (index) => 30 + index + (index % 3) * 40],
  ['memory of watcher', (index) => (60 + index + (index % 5) * 30) * MB],
  ['bytes of /spool', (index) => index * MB],
  ['consumers of NATS', (index) => 20 + Math.floor(index / 3)],
])('a leak in the %s is found, also below higher peaks', ([gauge, valueAt]) => {
  expect(verdictOf(gauge, valueAt)).toBe('grows');
});

test.for<[string, (index: number) => number]>([
  ['warming up', (index) => Math.min(index, 15) * 10],
  ['garbage that is collected', (index) => 60 + (index % 7) * 30],
  ['code that is loaded late', (index) => (index < 28 ? 60 : 100)],
  ['a peak at the end', (index) => (index < 37 ? 60 : 300)],
])('%s is no leak', ([, megabytesAt]) => {
  expect(verdictOf('memory of restorer', (index) => megabytesAt(index) * MB)).toBe('level');
});

test('a short run and a missing value are not called level', () => {
  expect(verdictOf('processes of nats', () => 2, 11)).toBe('unknown');
  expect(verdictOf('processes of nats', (index) => (index === 30 ? undefined : 2))).toBe('unknown');
});
