import { expect, test } from 'vitest';
import {
  inventoryOf,
  minute,
  SAMPLE_CLUSTER,
  type SampleDeltaName,
  type SampleFull,
} from '../testing/repository-samples.ts';
import { writerKey } from '../writers/writer-record.ts';
import { contestedFulls } from './contested-fulls.ts';

const [FORMER, CURRENT] = ['a'.repeat(16), 'b'.repeat(16)];
const WRITERS = [CURRENT, FORMER].map((writer, index) => ({
  key: writerKey({ cluster: SAMPLE_CLUSTER, writer }),
  bytes: 1,
  modifiedAtMs: 9 - index,
}));

const full = (revision: number, manifest: SampleFull['manifest'] = {}): SampleFull => ({ revision, manifest });
const delta = (first: number, last: number): SampleDeltaName => ({ first, last });
const RESTORED = [full(10, { raftIndex: 100 }), full(20, { raftIndex: 12 })];

test.for<[string, SampleFull[], SampleDeltaName[], number[]]>([
  ['one history', [full(10, { raftIndex: 100 }), full(20, { raftIndex: 110 })], [delta(5, 15), delta(16, 25)], []],
  ['deltas that lead to a restored etcd', RESTORED, [delta(5, 19), delta(20, 20)], [10]],
  ['a restored etcd that no delta leads to', RESTORED, [delta(5, 19), delta(21, 25)], []],
  ['rivals at its revision', [full(10), full(20)], [delta(9, 10), delta(9, 12)], [10]],
  ['a later snapshot of a lower revision', [{ revision: 10, createdAtMs: minute(25) }, full(20), full(30)], [], [20]],
  [
    'a later delta of lower revisions',
    [full(10), full(20)],
    [delta(2, 4), { ...delta(5, 8), lastObservedMs: minute(25) }],
    [10, 20],
  ],
  [
    'a later delta before the newest snapshot',
    [full(10), full(20)],
    [{ ...delta(5, 8), lastObservedMs: minute(15) }],
    [],
  ],
  [
    'a later delta between the snapshots',
    [full(10), full(20)],
    [{ ...delta(11, 15), lastObservedMs: minute(25) }],
    [20],
  ],
  ['a former writer', [full(10, { capturedBy: FORMER }), full(20, { capturedBy: FORMER })], [], [20]],
  ['the current writer', [full(10, { capturedBy: FORMER }), full(20, { capturedBy: CURRENT })], [], []],
])('with %s, the contested full snapshots are as expected', ([, fulls, deltas, expected]) => {
  const contested = contestedFulls(inventoryOf(fulls, deltas).timelines[0]!, WRITERS);
  expect([...contested].map(({ revision }) => revision)).toEqual(expected);
});

test('without writer records, no writer counts as former', () => {
  expect(contestedFulls(inventoryOf([full(10, { capturedBy: FORMER })], []).timelines[0]!).size).toBe(0);
});
