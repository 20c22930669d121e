import { sealDigest, type DataDirFacts, type DataDirState, type RestorePlan } from '@etcd-ops/core';
import { describe, expect, test } from 'vitest';
import { decide, type NewestBackup, type Ownership } from './decide.ts';

const OURS = 0xabn;
const known: Ownership = { memberIds: new Set(), recorded: new Set([OURS]), configured: 0xcdn, newest: OURS };
const nothingKnown: Ownership = { memberIds: new Set(), recorded: new Set(), configured: 0xcdn, newest: undefined };

function backup(revision: number, digest: string | null = 'aa'): NewestBackup {
  return { plan: { revision } as RestorePlan, digest };
}

function healthy(facts: Partial<DataDirFacts> = {}): DataDirState {
  return {
    kind: 'healthy',
    warnings: [],
    facts: {
      memberId: 1n,
      clusterId: OURS,
      revision: 100,
      startRevision: 100,
      compactRevision: -1,
      consistentIndex: 105n,
      entriesAhead: 0,
      authChangesAhead: 0,
      lastTerm: 2,
      members: 1,
      databaseBytes: 1,
      walBytes: 1,
      digest: 'aa',
      ...facts,
    },
  };
}

describe('an intact data directory', () => {
  test.each([
    ['at the head of the backup', healthy(), backup(100)],
    ['ahead of the backup', healthy(), backup(60)],
    ['without a backup', healthy(), undefined],
    [
      'behind, but its log has the rest',
      healthy({ revision: 90, startRevision: undefined, entriesAhead: 10, consistentIndex: 95n }),
      backup(100),
    ],
  ])('is left unchanged: %s', (_, state, newest) => {
    expect(decide(state, newest, known)).toEqual({ action: 'leave', warnings: [] });
  });

  test('is refused when its member has been removed from the cluster', () => {
    for (const newest of [backup(200), undefined]) {
      expect(decide(healthy({ isRemoved: true }), newest, known)).toMatchObject({
        action: 'refuse',
        code: 'DATA_DIR_FOREIGN',
      });
    }
  });

  test('is left unchanged with a warning when one of several members is behind', () => {
    const decision = decide(healthy({ members: 3 }), backup(200), known);
    expect(decision).toMatchObject({ action: 'leave', warnings: [{ en: expect.stringContaining('other members') }] });
  });

  test('is left unchanged after a restore to an older point: its log is shorter than its history', () => {
    const decision = decide(healthy({ consistentIndex: 4n }), backup(200), known);
    expect(decision).toMatchObject({ action: 'leave', warnings: [{ en: expect.stringContaining('restored') }] });
  });

  test('is left unchanged when it is of an earlier cluster than the newest backup, whose revisions say nothing about it', () => {
    const restoredSince = { ...known, recorded: new Set([OURS, 9n]), newest: 9n };
    expect(decide(healthy(), backup(200), restoredSince)).toMatchObject({ action: 'leave' });
  });

  test('is left unchanged with a warning when the histories have diverged', () => {
    const decision = decide(healthy({ digest: 'bb' }), backup(100), known);
    expect(decision).toMatchObject({ action: 'leave', warnings: [{ en: expect.stringContaining('diverged') }] });
  });

  test('is compared with an encrypted backup by its sealed digest', async () => {
    const [same, other] = ['ab'.repeat(32), 'cd'.repeat(32)];
    const encrypted = backup(100, await sealDigest(same));
    expect(decide(healthy({ digest: same }), encrypted, known)).toEqual({ action: 'leave', warnings: [] });
    expect(decide(healthy({ digest: other }), encrypted, known)).toMatchObject({
      warnings: [{ en: expect.stringContaining('diverged') }],
    });
  });

  test('is replaced when a single member ends before its backup, whatever else its log holds', () => {
    expect(decide(healthy(), backup(101), known)).toMatchObject({ action: 'restore', moveAside: true });
    const applied = healthy({ revision: 90, startRevision: 95, entriesAhead: 10, consistentIndex: 95n });
    expect(decide(applied, backup(95), known)).toMatchObject({ action: 'leave' });
    expect(decide(applied, backup(96), known)).toMatchObject({ action: 'restore', moveAside: true });
  });
});

test('data of another cluster is refused, intact or broken, unless no id is recorded or the id is the configured one', () => {
  const refused = { action: 'refuse', code: 'DATA_DIR_FOREIGN' };
  expect(decide(healthy({ clusterId: 9n }), backup(1), known)).toMatchObject(refused);
  expect(decide({ kind: 'broken', reason: 'x', clusterId: 9n }, backup(1), known)).toMatchObject(refused);
  expect(decide(healthy({ clusterId: 9n }), undefined, nothingKnown)).toMatchObject({ action: 'leave' });
  expect(decide(healthy({ clusterId: known.configured }), backup(1), known)).toMatchObject({ action: 'leave' });
});

test('a restored directory is accepted before its first backup, unless it is known to come from other backups', () => {
  const restored = healthy({ clusterId: 9n, members: 3, revision: 1e10, startRevision: 1e10, digest: null });
  const from = (sourceClusterId: string, allowOtherCluster = false) => {
    const provenance = { clusterId: '9', sourceClusterId, sourceMemberIds: [] };
    return decide(restored, backup(100), { ...known, provenance, allowOtherCluster });
  };
  for (const decision of [from('ab'), from('0'), from('ef', true)]) {
    expect(decision).toEqual({ action: 'leave', warnings: [] });
  }
  expect(from('ef')).toMatchObject({ action: 'refuse', code: 'DATA_DIR_FOREIGN' });
});

test.each<[string, DataDirState, NewestBackup | undefined, object]>([
  ['missing, backup', { kind: 'missing' }, backup(5), { action: 'restore', moveAside: false }],
  ['missing, no backup', { kind: 'missing' }, undefined, { action: 'begin' }],
  [
    'broken, backup',
    { kind: 'broken', reason: 'x', clusterId: undefined },
    backup(5),
    { action: 'restore', moveAside: true },
  ],
  [
    'broken, no backup',
    { kind: 'broken', reason: 'x', clusterId: OURS },
    undefined,
    { action: 'restore', moveAside: true },
  ],
  ['foreign', { kind: 'foreign', reason: 'x' }, backup(5), { code: 'DATA_DIR_FOREIGN' }],
  ['running', { kind: 'running', path: 'db', pid: 7 }, backup(5), { code: 'DATA_DIR_IN_USE' }],
])('%s', (_, state, newest, expected) => {
  expect(decide(state, newest, known)).toMatchObject(expected);
});
