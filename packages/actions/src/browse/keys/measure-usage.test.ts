import type { StoredMoment } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { measureUsage } from './measure-usage.ts';
import { usageLevel } from './usage-level.ts';

type KeyRows = Parameters<Parameters<StoredMoment['visitRows']>[1]>[0];

const SIZES = { 'a/1': 1, 'a/2': 2, b: 10, 'c/1': 3, 'c/d/1': 4 };
const rows = Object.entries(SIZES).map(([key, bytes]): KeyRows => ({
  key: Buffer.from(key),
  storedBytes: bytes,
  rows: 1,
  rowBytes: bytes,
}));
const moment = {
  async *keys() {
    yield* rows;
  },
  async visitRows(_range: object, visit: (row: KeyRows) => void) {
    for (const row of rows) visit(row);
  },
} as unknown as StoredMoment;

test('sums up folders with all that is below them, and shows the largest parts', async () => {
  const level = await usageLevel(moment, { by: 'key', node: '' });
  const { parts, total, more } = await measureUsage(moment, undefined, { level, limit: 2 });
  expect(parts.map(({ name, keys, bytes }) => [name, keys, bytes])).toEqual([
    ['b', 1, 10],
    ['c/', 2, 7],
  ]);
  expect([total, more]).toEqual([{ keys: 5, bytes: 20 }, 1]);
});
