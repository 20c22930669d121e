import { ByteSlice } from '@etcd-ops/core';
import type { Watch, WatchOptions } from '@etcd-ops/etcd-client';
import { expect, test } from 'vitest';
import { MemoryBudget } from '../capture/memory-budget.ts';
import { sampleBacklog } from './sample-backlog.ts';

const HEAD = 5_000;

/** Samples a history in which each revision has two rows, and `bytesOf` gives their sum by its distance from the head. */
async function sample(after: number, bytesOf: (distance: number) => number | 'compacted'): Promise<number[]> {
  const watch = ({ startRevision, sink, signal }: WatchOptions): Watch => {
    for (let main = startRevision; main <= HEAD; main++) {
      const bytes = bytesOf(HEAD - main);
      if (bytes === 'compacted' || signal?.aborted === true) break;
      const row = ByteSlice.of(Buffer.alloc(bytes / 2));
      sink.row(main, false, row, 0n);
      sink.row(main, false, row, 0n);
    }
    return { closed: Promise.resolve({ kind: 'aborted' }) } as Watch;
  };
  const signal = new AbortController().signal;
  const budget = new MemoryBudget({ limitBytes: undefined, clusterCount: () => 1 });
  const means: number[] = [];
  for await (const mean of sampleBacklog({ watch }, { after, headRevision: HEAD, budget, signal })) means.push(mean);
  return means;
}

test('a burst is seen behind the small writes that followed it', async () => {
  expect(await sample(1, (distance) => (distance > 100 ? 300_000 : 100))).toEqual([100, 300_000, 300_000]);
});

test('a single large object does not count as a burst', async () => {
  expect(await sample(1, (distance) => (distance === 5 ? 1_000_000 : 100))).toEqual([100, 100, 100]);
});

test.each([
  [16, 0],
  [17, 1],
  [1_000, 2],
])('a backlog of %i revisions gets %i samples, all inside it', async (behind, count) => {
  expect(await sample(HEAD - behind, () => 100)).toHaveLength(count);
});

test('a sample that fails is unknown, and not small', async () => {
  expect(await sample(1, (distance) => (distance > 100 ? 'compacted' : 2_000))).toEqual([2_000]);
});
