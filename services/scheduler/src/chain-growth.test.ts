import type { TaskResult } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { ChainGrowths, dueBase } from './chain-growth.ts';

const MERGE = { kind: 'merge', isInterim: true };
const INTERIM_FULL = { kind: 'full', isInterim: true };

/** Starts with a full snapshot of 1,000 uncompressed bytes and 100 stored bytes. */
function follow(mayMerge = true) {
  const growths = new ChainGrowths();
  const note = (kind: string, summary: object, taskId = kind) => {
    growths.note({ kind, cluster: 'prod', taskId, ok: true, summary } as TaskResult);
    return dueBase(growths.of('prod')!, { deltaBytesMin: 50, deltaRatio: 1, mayMerge });
  };
  note('full', { revision: 10, bytes: 100, plainBytes: 1_000 });
  return note;
}

test('counts plain bytes, also those stored while the interim full was made', () => {
  const note = follow();
  expect(note('delta', { revision: 20, bytes: 10, plainBytes: 999 })).toBeUndefined();
  expect(note('delta', { revision: 30, bytes: 1, plainBytes: 1 })).toMatchObject(MERGE);
  expect(note('merge', { merged: 1 })).toMatchObject(MERGE);
  note('delta', { revision: 40, bytes: 1, plainBytes: 400 });
  const base = { key: 'base', revision: 30, bytes: 50, plainBytes: 500 };
  expect(note('merge', { base }, 'interim-1')).toBeUndefined();
  expect(note('delta', { revision: 50, bytes: 1, plainBytes: 100 })).toMatchObject(MERGE);
});

test('asks etcd where no restorer makes the interim full', () => {
  const long = { revision: 20, bytes: 10, plainBytes: 1_000 };
  expect(follow(false)('delta', long)).toMatchObject(INTERIM_FULL);
  const refused = follow();
  refused('delta', long);
  expect(refused('merge', { merged: 0 }, 'interim-1')).toMatchObject(INTERIM_FULL);
  expect(follow()('delta', { ...long, plainBytes: 2_000 })).toMatchObject(INTERIM_FULL);
});

test('takes an ordinary full when the deltas outweigh the last one in the store, across interim fulls', () => {
  const note = follow();
  note('delta', { revision: 20, bytes: 60, plainBytes: 1_000 });
  expect(note('full', { revision: 20, bytes: 100, plainBytes: 1_000, interim: true })).toBeUndefined();
  expect(note('delta', { revision: 30, bytes: 40 })).toMatchObject({ kind: 'full', isInterim: false });
});
