import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { before, MIB, ModelEtcd, outcomeOf, type Scenario } from '../members/testing/model-etcd.ts';
import { applySpaceRecovery, planSpaceRecovery } from './recover-space.ts';

const full = { dbBytes: 100 * MIB, dbInUseBytes: 50 * MIB };
const FULL = [full, full, full];
const IN_TURN = 'defragment m2, defragment m3, lead m2, defragment m1';

const SCENARIOS: Record<string, Scenario> = {
  'history goes after its backup, and the leader pauses last': [
    FULL,
    `backup, compact 100, ${IN_TURN}, disarm NOSPACE, write`,
    'done',
  ],
  'history that is not captured stays': [
    [full],
    'backup, compact 70, defragment m1, disarm NOSPACE, write',
    'done',
    (etcd) => (etcd.captured = 70),
  ],
  'history that is newer than the full stays': [
    [full],
    'backup, compact 100, defragment m1, disarm NOSPACE, write',
    'done',
    (etcd) => (etcd.captured = 130),
  ],
  'nothing is compacted without a backup': [
    FULL,
    '',
    'STORE_FAILED',
    before('backup', () => {
      throw new EtcdOpsError('STORE_FAILED', { message: 'down' });
    }),
  ],
  'a compaction that fails is no success': [
    FULL,
    'backup',
    'ETCD_TIMEOUT',
    before('compact', () => {
      throw new EtcdOpsError('ETCD_TIMEOUT', { message: 'slow' });
    }),
  ],
  'members that differ keep their history': [[full, full, { ...full, data: 2 }], '', 'DEFRAG_REFUSED'],
  'small files only need their alarm ended': [[{}], 'disarm NOSPACE, write', 'done'],
  'the alarm stays where live keys fill the database': [
    [full],
    'backup, compact 100, defragment m1',
    'DEFRAG_REFUSED',
    (etcd) => (etcd.liveBytes = 99 * MIB),
  ],
};

test.for(Object.entries(SCENARIOS))('%s', async ([, [members, calls, outcome, event]]) => {
  using etcd = new ModelEtcd(members);
  etcd.alarms.push({ memberId: 1n, kind: 'NOSPACE' });
  event?.(etcd);
  const { context } = etcd;
  const found = await outcomeOf(async () => applySpaceRecovery(await planSpaceRecovery({}, context), context));
  // Of the compactions that reach each member in turn, the last one goes furthest.
  const revisions = etcd.calls.filter((call) => call.startsWith('compact')).map((call) => Number(call.split(' ')[1]));
  expect(revisions).toEqual(revisions.toSorted((left, right) => left - right));
  expect([etcd.calls.join(', ').replaceAll(/compact \d+, (?=compact)/g, ''), found]).toEqual([calls, outcome]);
});

test('the alarm stays while one member of several is still full', async () => {
  using etcd = new ModelEtcd(FULL);
  etcd.alarms.push({ memberId: 3n, kind: 'NOSPACE' });
  etcd.onCall = (_, member) => void (etcd.liveBytes = member?.host === 3 ? 99 * MIB : 78 * MIB);
  const { context } = etcd;
  const plan = await planSpaceRecovery({}, context);
  await expect(applySpaceRecovery(plan, context)).rejects.toThrow('The database is filled by current keys');
  expect(etcd.alarms).toHaveLength(1);
});

test('far below the quota, free pages are given back once, and the history stays', async () => {
  const tight = { dbBytes: 1.5 * MIB };
  using etcd = new ModelEtcd([tight, { dbBytes: 30 * MIB }, tight]);
  const { context } = etcd;
  const recover = async () => applySpaceRecovery(await planSpaceRecovery({ defragment: true }, context), context);
  etcd.member(3).state = 'lost';
  expect(await outcomeOf(recover)).toBe('DEFRAG_REFUSED');
  etcd.member(3).state = 'runs';
  expect(await recover()).toMatchObject({ steps: ['defragment', 'prove'], reclaimedBytes: 29 * MIB });
  expect(await outcomeOf(recover)).toBe('NOTHING_TO_DO');
  expect(etcd.calls).toEqual(['defragment m2', 'write']);
});

test('without an explicit flag, only a member that gains much is paused', async () => {
  using etcd = new ModelEtcd([{ dbBytes: 64 * MIB }, { dbBytes: 65 * MIB }, { dbBytes: 3 * MIB }]);
  const { context } = etcd;
  await applySpaceRecovery(await planSpaceRecovery({}, context), context);
  expect(etcd.calls).toEqual(['defragment m2', 'write']);
  await expect(planSpaceRecovery({}, context)).rejects.toMatchObject({
    code: 'NOTHING_TO_DO',
    remedy: expect.stringContaining('recover space --defragment'),
  });
});
