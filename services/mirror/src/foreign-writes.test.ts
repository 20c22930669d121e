import { ByteSlice, systemClock } from '@etcd-ops/core';
import type { EtcdKeys, WatchOptions, WatchSink } from '@etcd-ops/etcd-client';
import { KeyMapping } from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import { ForeignWrites } from './foreign-writes.ts';

/** Returns the sink of its watch, too. */
function start(): { writes: ForeignWrites; put: (revision: number, key: string) => void; sink: WatchSink } {
  let sink: WatchSink | undefined;
  const keys = {
    watch: (options: WatchOptions) => {
      ({ sink } = options);
      return { closed: new Promise(() => {}), requestProgress: () => {} };
    },
  } as unknown as EtcdKeys;
  const mapping = new KeyMapping('', 'copy/');
  const writes = new ForeignWrites(keys, { mapping, since: 10, head: 10, clock: systemClock });
  writes.start();
  const put = (revision: number, key: string): void => {
    // Field 1 of a KeyValue.
    sink!.row(revision, false, ByteSlice.of(Buffer.from([0x0a, key.length, ...Buffer.from(key)])), 0n);
    sink!.batch(true, revision);
  };
  return { writes, put, sink: sink! };
}

const found = (writes: ForeignWrites): number[] => writes.take().map(({ revision }) => revision);

test('writes in the range that are not those of the mirror are found', () => {
  const { writes, put } = start();
  using _writes = writes;
  writes.claim(11);
  put(11, 'copy/a');
  put(12, 'copy/b');
  put(13, 'other');
  put(14, 'copy/c');
  writes.claim(14);
  expect(found(writes)).toEqual([12]);
  expect(found(writes)).toEqual([]);
});

test('an attempt whose answer was lost is none of another client', () => {
  const { writes, put } = start();
  using _writes = writes;
  const keys = [Buffer.from('copy/a'), Buffer.from('copy/b')];
  // Reported before the answer to the second attempt, and after it.
  put(11, 'copy/a');
  writes.claim(12, keys);
  put(12, 'copy/a');
  writes.claim(15, keys);
  put(13, 'copy/a');
  put(14, 'copy/c');
  put(15, 'copy/a');
  put(16, 'copy/a');
  expect(found(writes)).toEqual([14, 16]);
});

test('a write of the past is found although answers to requests for progress overtake it', async () => {
  const { writes, put, sink } = start();
  using _writes = writes;
  sink.created(11, 1n, 1n);
  for (let answer = 0; answer < 5; answer++) sink.progress(11);
  const judged = writes.reach(11, 60_000).then(() => found(writes));
  setImmediate(put, 11, 'copy/a');
  expect(await judged).toEqual([11]);
});
