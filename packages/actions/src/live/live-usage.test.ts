import type { KeyRange, KeyValue } from '@etcd-ops/core';
import { usageLevel } from '../browse/keys/usage-level.ts';
import { expect, test } from 'vitest';
import { countKeys, liveUsage, type MeasurableKeys } from './live-usage.ts';

const LARGE = 30_000;
const value = (bytes: number): Buffer => Buffer.alloc(bytes);

/** Keys in memory that count how many values were read. */
function keysOf(sizes: ReadonlyMap<string, number>): MeasurableKeys & { read: number } {
  const names = [...sizes.keys()].toSorted();
  return {
    read: 0,
    async *keys({ from, to }: KeyRange) {
      for (const name of names) {
        const key = Buffer.from(name);
        if ((from === undefined || key.compare(from) >= 0) && (to === undefined || key.compare(to) < 0)) yield { key };
      }
    },
    async get(key) {
      this.read++;
      return { key, value: value(sizes.get(key.toString())!) } as unknown as KeyValue;
    },
  };
}

test('counts every key, and reads a bounded and even part of the values', async () => {
  const large = Array.from({ length: LARGE }, (_, index): [string, number] => [
    `large/${String(index).padStart(5, '0')}`,
    // The second half is larger, so a sample of the beginning would be wrong.
    index < LARGE / 2 ? 100 : 300,
  ]);
  const keys = keysOf(new Map([...large, ['small/a', 50], ['single', 10]]));
  const level = await usageLevel(keys as never, { by: 'key', node: '' });
  const { parts, total, isEstimated } = await liveUsage(keys, level, 10);
  expect(parts.map(({ name, keys: count }) => [name, count])).toEqual([
    ['large/', LARGE],
    ['small/', 1],
    ['single', 1],
  ]);
  expect(isEstimated).toBe(true);
  expect(keys.read).toBeLessThan(7_000);
  expect(total.bytes / (LARGE * 211)).toBeCloseTo(1, 1);
});

test('is exact for a few thousand keys, the largest first', async () => {
  const sizes = new Map(Array.from({ length: 3_000 }, (_, index) => [`jobs/${index}`, index] as const));
  const keys = keysOf(sizes);
  const level = await usageLevel(keys as never, { by: 'key', node: '' });
  const usage = await liveUsage(keys, level, 2);
  expect(usage).toMatchObject({ isEstimated: false, more: 2_998, path: [{ name: 'jobs/' }] });
  expect(usage.parts.map(({ key }) => key)).toEqual(['jobs/2999', 'jobs/2998']);
});

test('keeps only the folders with the most keys, and sums up the others', async () => {
  const folders = 13_000;
  const sizes = new Map(Array.from({ length: folders }, (_, index) => [`f${index}/a`, 100] as const));
  const busy = Array.from({ length: 50 }, (_, index) => [`f777/b${index}`, 100] as const);
  const keys = keysOf(new Map([...sizes, ...busy]));
  const level = await usageLevel(keys as never, { by: 'key', node: '' });
  const { groups, rest } = await countKeys(keys, level);
  expect([groups.length + rest.folders, groups.at(-1)?.sample.count]).toEqual([folders, 51]);
  expect(rest.folders).toBeGreaterThan(folders / 3);
  const { parts, total, more, isEstimated } = await liveUsage(keys, level, 10);
  expect(parts[0]).toMatchObject({ name: 'f777/', keys: 51 });
  expect(total.keys).toBe(folders + 50);
  // The size of a pair has its key, too.
  expect(total.bytes / total.keys).toBeCloseTo(107.6, 0);
  expect([more, isEstimated]).toEqual([folders - 10, true]);
  expect(keys.read).toBeLessThanOrEqual(6_050);
});

test('estimates folders that are not read from all values that were read', async () => {
  const names = Array.from({ length: 7_000 }, (_, index) => `f${String(index).padStart(4, '0')}/a`);
  // The last value that is read is much larger than the others.
  const keys = keysOf(new Map(names.map((name, index) => [name, index === 5_999 ? 600_000 : 100])));
  const { total } = await liveUsage(keys, await usageLevel(keys as never, { by: 'key', node: '' }), 10);
  expect(total.bytes).toBeLessThan(2_000_000);
});
