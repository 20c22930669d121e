import { expect, test } from 'vitest';
import { continuesBackups, continuesRestore } from './newer-data.ts';

const HEAD = { revision: 100, digest: 'aa', clusterId: 1n };
const AHEAD = {
  revision: 130,
  compactRevision: 0,
  consistentIndex: 140n,
  entriesAhead: 0,
  digest: 'aa',
  clusterId: 1n,
};

test.for<[string, Partial<Parameters<typeof continuesBackups>[0]>, boolean]>([
  ['later writes', {}, true],
  ['writes after a restore without a bump', { clusterId: 2n, consistentIndex: 30n }, true],
  ['writes that are only in the log', { consistentIndex: 0n, entriesAhead: 30, digest: null }, true],
  ['writes after a compaction', { compactRevision: 100, digest: 'bb' }, true],
  ['another history', { digest: 'bb' }, false],
  ['another cluster that cannot be compared', { clusterId: 2n, digest: null }, false],
  ['a bump', { revision: 1e10, compactRevision: 1e10, consistentIndex: 4n }, false],
])('a directory that is ahead by %s', ([, facts, expected]) => {
  expect(continuesBackups({ ...AHEAD, ...facts }, 100, HEAD)).toBe(expected);
});

test.for<[string, number, object, boolean]>([
  ['writes after it', 1_001, {}, true],
  ['nothing after it', 1_000, {}, false],
  ['a restore of an earlier revision', 1_001, { revision: 99 }, false],
  ['a restore of another timeline', 1_001, { timeline: 2 }, false],
  ['a restore of other backups', 1_001, { sourceClusterId: '3' }, false],
  ['the receipt of an earlier cluster', 1_001, { clusterId: '3' }, false],
])('a bump with %s', ([, revision, changes, expected]) => {
  const ids = { clusterId: '2', sourceClusterId: '1', sourceMemberIds: [] };
  const provenance = { ...ids, timeline: 1, revision: 100, startRevision: 1_000, ...changes };
  expect(continuesRestore({ clusterId: 2n, revision }, provenance, { ...HEAD, timeline: 1 })).toBe(expected);
});
