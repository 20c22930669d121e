import type { DeltaEntry, FullEntry } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { storedSegments } from './stored-segments.ts';

test.each([
  { read: [0, 0, 1], preloaded: [] },
  { read: [0, 1, 2, 3, 4], preloaded: ['2,3', '4,5,6,7'] },
  { read: [5, 4, 3, 2, 1, 0], preloaded: ['3,2', '1,0'] },
])('a search through the segments $read preloads $preloaded', async ({ read, preloaded }) => {
  const plans = Array.from({ length: 20 }, (_, index) => ({
    full: { revision: 100 - index } as FullEntry,
    deltas: [{ key: String(index) } as DeltaEntry],
    after: 100 - index,
    to: 101 - index,
  }));
  const batches: string[] = [];
  const segments = storedSegments(plans, {
    fullRows: async () => [],
    async *fetchDeltas() {},
    preload: async (objects) => void batches.push(objects.map(({ key }) => key).join()),
    signal: undefined,
  });
  for (const index of read) await segments[index]!.changes({}, () => undefined);
  expect(batches).toEqual(preloaded);
});
