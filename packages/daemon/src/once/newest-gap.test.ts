import { inventoryOf } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { endsInGap } from './newest-gap.ts';

const full = (revision: number, timeline = 1) => ({ revision, compact: revision, timeline });
const delta = (first: number, last: number, timeline = 1) => ({ first, last, timeline });

test.for<[string, ...Parameters<typeof inventoryOf>, boolean]>([
  ['no backups', [], [], false],
  ['only a full snapshot', [full(10)], [], false],
  ['only deltas', [], [delta(11, 15)], true],
  ['deltas that continue the snapshot', [full(10)], [delta(11, 15), delta(16, 20)], false],
  ['deltas that begin after the snapshot', [full(10)], [delta(12, 15)], true],
  ['a gap after the first delta', [full(10)], [delta(11, 15), delta(17, 20)], true],
  ['a gap that a later snapshot has closed', [full(10), full(13)], [delta(12, 15)], false],
  ['a gap in an earlier timeline', [full(10), full(5, 2)], [delta(12, 15)], false],
  ['a new timeline without a snapshot', [full(10)], [delta(6, 8, 2)], true],
])('whether a repository with %s ends in a gap', ([, fulls, deltas, expected]) => {
  expect(endsInGap(inventoryOf(fulls, deltas))).toBe(expected);
});
