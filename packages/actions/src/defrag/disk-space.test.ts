import type { MemberDisk } from '@etcd-ops/etcd-client';
import { expect, test } from 'vitest';
import { MemberReader } from '@etcd-ops/health/members';
import { ModelEtcd } from '../members/testing/model-etcd.ts';
import { observeCluster } from './cluster-view.ts';
import { nextDefragStep } from './defrag-plan.ts';
import { findDiskShortage, skippedForDiskSpace } from './disk-space.ts';

const MB = 1_000_000;
const LIMITS = { reclaimBytesMin: MB, reclaimRatioMin: 0.2, lagEntriesMax: 1_000 };
const unknown = undefined;
const diskWithFreeMb = (mb: number) => ({ path: '/data', freeBytes: mb * MB });

test.for<[string, number, (number | undefined)[], bigint[], string]>([
  ['unknown disks stop nothing', 900, [unknown, unknown, unknown], [], 'defragment m2'],
  ['the copy and a file of the log just fit', 900, [1_064, unknown, unknown], [], 'defragment m2'],
  ['the one known disk stands for the others', 900, [1_063, unknown, unknown], [], 'skip m1 m2 m3'],
  ['a small database needs little', 9, [19, unknown, unknown], [], 'defragment m2'],
  ['a member with space goes past one without', 900, [5_000, 10, 5_000], [], 'defragment m3'],
  ['the fullest known disk is the guess', 900, [5_000, unknown, 10], [1n], 'skip m2 m3'],
  ['a leader without space keeps its role', 900, [10, 5_000, 5_000], [2n, 3n], 'skip m1'],
  ['a full disk is no matter without free pages', 2_000, [10, 10, 10], [], 'finished'],
])('%s', async ([, inUseMb, freeMb, done, expected]) => {
  using etcd = new ModelEtcd(freeMb.map(() => ({ dbBytes: 2_000 * MB, dbInUseBytes: inUseMb * MB })));
  using reader = new MemberReader(etcd.context.access);
  const view = await observeCluster(reader);
  for (const [index, free] of freeMb.entries()) {
    if (free !== unknown) view.members[index]!.disk = { kind: 'measured', data: diskWithFreeMb(free) };
  }
  const step = nextDefragStep(view, new Set(done), LIMITS);
  const names = step.kind === 'no-room' ? ['skip', ...step.skipped.map(({ name }) => name)] : [step.kind];
  expect([...names, ...(step.kind === 'defragment' ? [step.member.name] : [])].join(' ')).toBe(expected);
});

test.for<[string, boolean, bigint[], string]>([
  ['a scheduled run defragments the remote members', true, [], 'defragment m3'],
  ['it skips the local one', true, [1n, 3n], 'risky m2'],
  ['it ends well if that one has nothing to gain', true, [1n, 2n, 3n], 'finished'],
  ['a request defragments it', false, [1n, 3n], 'defragment m2'],
])('beside a disk that cannot be measured, %s', async ([, isScheduled, done, expected]) => {
  using etcd = new ModelEtcd([1, 2, 3].map(() => ({ dbBytes: 40 * MB, dbInUseBytes: 18 * MB })));
  etcd.version = '3.5.17';
  using reader = new MemberReader(etcd.context.access);
  const view = await observeCluster(reader);
  view.members[1]!.disk = { kind: 'unmeasurable', path: '/data' };
  view.members[2]!.disk = { kind: 'not-found', guess: undefined };
  const step = nextDefragStep(view, new Set(done), { ...LIMITS, isScheduled });
  const name = step.kind === 'defragment' ? step.member.name : step.kind === 'risky' ? step.skipped[0]!.name : '';
  expect(`${step.kind} ${name}`.trim()).toBe(expected);
});

test('the failure names the disk that was measured, and is not retried', () => {
  const error = skippedForDiskSpace(
    [{ name: 'm2', measured: 'm1', neededBytes: 50 * MB, ...diskWithFreeMb(12), isGuess: false }],
    'done so far: m3',
  );
  expect(error.message).toMatch(/skipped m2.*50 MB.*host of m1 has 12 MB free at \/data; done so far: m3/);
  expect(error.remedy).toContain('recover space --skip-disk-check');
  expect(error.retriable).toBe(false);
});

test.for<[string, MemberDisk, boolean, string]>([
  ['beside a log that grows', { kind: 'measured', data: diskWithFreeMb(37) }, false, 'needs 38 MB'],
  ['at the quota', { kind: 'measured', data: diskWithFreeMb(20) }, true, 'fits'],
  ['at the quota, on a smaller disk', { kind: 'measured', data: diskWithFreeMb(19) }, true, 'needs 20 MB'],
  ['with the log elsewhere', { kind: 'measured', data: diskWithFreeMb(20), wal: diskWithFreeMb(1) }, false, 'fits'],
  ['on a disk that is guessed', { kind: 'not-found', guess: diskWithFreeMb(37) }, false, 'that path is a guess'],
  [
    'beside a closed disk',
    { kind: 'unmeasurable', path: '/data', guess: diskWithFreeMb(37) },
    false,
    'that path is a guess',
  ],
  ['on a disk that cannot be measured', { kind: 'unmeasurable', path: '/data' }, false, 'fits'],
])('a copy of 18 MB %s', async ([, disk, isFull, expected]) => {
  using etcd = new ModelEtcd([{ dbBytes: 40 * MB, dbInUseBytes: 18 * MB }]);
  if (isFull) etcd.alarms.push({ memberId: 1n, kind: 'NOSPACE' });
  using reader = new MemberReader(etcd.context.access);
  const view = await observeCluster(reader);
  const lack = findDiskShortage({ ...view.members[0]!, disk }, view);
  expect(lack === undefined ? 'fits' : skippedForDiskSpace([lack], '').message).toContain(expected);
});
