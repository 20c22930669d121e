import { KeyMapping, skipsOn } from '@etcd-ops/etcd-client/mirror-records';
import { expect, test } from 'vitest';
import { withLastChanges, withoutSkipped } from './applied-changes.ts';
import type { SourceChange, SourceRevision } from './source-revision.ts';

const mapping = new KeyMapping('/app/', '/copy/');
const revision: SourceRevision = {
  revision: 7,
  observedMs: 1_000,
  changes: [
    { sub: 0, key: mapping.toTarget(Buffer.from('/app/users/1'))!, value: undefined, lease: 0n },
    { sub: 1, key: mapping.toTarget(Buffer.from('/app/users/2'))!, value: Buffer.from('new'), lease: 0n },
    { sub: 2, key: mapping.toTarget(Buffer.from('/app/jobs/1'))!, value: undefined, lease: 0n },
  ],
};
const left = (...skips: Parameters<typeof withoutSkipped>[1]['skips']): string[] =>
  withoutSkipped(revision, { skips, mapping }).changes.map(({ key }) => key.toString());

test('skips a revision, or deletions below a prefix that were made before the request', () => {
  expect(left({ revision: 7 })).toEqual([]);
  expect(left({ revision: 8 })).toHaveLength(3);
  expect(left({ deletionsBelow: '/app/users/', beforeMs: 1_000 })).toEqual(['/copy/users/2', '/copy/jobs/1']);
  expect(left({ deletionsBelow: '/', beforeMs: 1_000 })).toEqual(['/copy/users/2']);
  expect(left({ deletionsBelow: '/app/users/', beforeMs: 999 })).toHaveLength(3);
  expect(left({ deletionsBelow: '/other/', beforeMs: 1_000 })).toHaveLength(3);
});

test('skips deletions up to the head at the request, on its timeline, also when they were observed later', () => {
  const leftWith = (upTo: { timeline: number; revision: number }): string[] =>
    left(...skipsOn(1, { version: 1, skips: [{ deletionsBelow: '/', beforeMs: 999, upTo }] }));
  expect(leftWith({ timeline: 1, revision: 7 })).toEqual(['/copy/users/2']);
  expect(leftWith({ timeline: 1, revision: 6 })).toHaveLength(3);
  expect(leftWith({ timeline: 2, revision: 7 })).toHaveLength(3);
});

test('maps keys in order, and never those of mirrors', () => {
  expect(mapping.toTarget(Buffer.from('/other'))).toBeUndefined();
  expect(new KeyMapping('', '').toTarget(Buffer.from('/etcd-ops/mirror/x/checkpoint'))).toBeUndefined();
  expect(new KeyMapping('/a/', '').toTarget(Buffer.from('/a/'))).toBeUndefined();
  expect(new KeyMapping('', '/b/').overlaps(new KeyMapping('', '/b/c/'))).toBe(true);
  expect(new KeyMapping('', '/b/').overlaps(new KeyMapping('', '/c/'))).toBe(false);
});

test('a skipped revision is that of one timeline, unless older requests name none', () => {
  const below = { deletionsBelow: '/', beforeMs: 1 };
  const skips = [{ revision: 7, timeline: 1 }, { revision: 7, timeline: 2 }, { revision: 8 }, below];
  expect(skipsOn(2, { version: 1, skips })).toEqual([{ revision: 7, timeline: 2 }, { revision: 8 }, below]);
  expect(skipsOn(3, { version: 1, skips })).toEqual([{ revision: 8 }, below]);
});

test('keeps the last change of a key that one revision holds twice, in the order of its rows', () => {
  const [gone, put, other] = revision.changes as [SourceChange, SourceChange, SourceChange];
  const again = { ...put, key: gone.key, sub: 3 };
  const deleted = { ...gone, key: put.key, sub: 4 };
  const { changes } = withLastChanges({ ...revision, changes: [gone, put, other, again, deleted] });
  expect(changes).toEqual([other, again, deleted]);
});
