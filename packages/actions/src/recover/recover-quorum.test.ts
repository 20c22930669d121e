import { existsSync, rmSync } from 'node:fs';
import { BoltFile, hashKV, readStoreInfo } from '@etcd-ops/core';
import { tempDir, type TempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { ModelEtcd, outcomeOf, peerUrlOf, type ModelMember } from '../members/testing/model-etcd.ts';
import {
  BACKED_UP,
  CLUSTER_ID,
  databaseOf,
  historyOf,
  sampleBackups,
  sampleDataDir,
  type SampleBackups,
} from '../restore/testing/sample-backups.ts';
import { planQuorumRecovery } from './plan-quorum.ts';
import { clusterIdOf, readRecord } from './quorum-record.ts';
import { applyQuorumRecovery } from './recover-quorum.ts';
import type { QuorumRequest } from './recover-request.ts';

const scratch = tempDir();
const stores = new Map<string, SampleBackups>();
const lost = { state: 'lost' } as const;
const LOST = [lost, lost];
/** A survivor gets the hash of the backups once that is known. */
const survivor = { data: 0 };

beforeAll(async () => {
  for (const kind of ['sound', 'a gap', 'a loss', 'none', 'in use', 'an alarm', 'encrypted', 'damaged'] as const) {
    stores.set(kind, await sampleBackups(scratch.file(`backups ${kind}`), kind));
  }
  for (const history of ['abc', 'abc+de', 'abcdef', 'abXdef']) await sampleDataDir(scratch.file(history), history);
  await sampleDataDir(scratch.file('foreign'), 'abcdef', { clusterId: 7n });
  await sampleDataDir(scratch.file('alarmed'), 'abcdef', { isAlarmed: true });
  await sampleDataDir(scratch.file('without a log'), 'abcdef');
  rmSync(scratch.file('without a log', 'member', 'wal'), { recursive: true });
  using file = BoltFile.open(databaseOf(scratch.file('abcdef')));
  survivor.data = (await hashKV(file, { revision: BACKED_UP.length + 1 })).hash;
});
afterAll(() => scratch.remove());

async function recover(etcd: ModelEtcd, home: TempDir, request: QuorumRequest, backups = 'sound') {
  const context = {
    ...etcd.context,
    clusterName: 'test',
    stateDir: home.file('state'),
    tempDir: home.path,
    openBackups: async () => stores.get(backups)!,
  };
  const usual = {
    initialCluster: `m1=${peerUrlOf(1)},m2=${peerUrlOf(2)}`,
    dataDir: home.file('new', '{name}'),
    startDataDir: home.file('usual'),
    isDataOnly: true,
    timeoutMs: 10_000,
  };
  await using plan = await planQuorumRecovery({ ...usual, ...request }, context);
  return await applyQuorumRecovery(plan, context);
}

const named = (directory: string): QuorumRequest => ({ fromDataDirs: [scratch.file(directory)] });
const usual = (directory: string): QuorumRequest => ({ startDataDir: scratch.file(directory) });

/** The outcome is the history of the new members, or the calls to the old ones and the failure. */
const ROWS: Record<string, [Partial<ModelMember>[], QuorumRequest, outcome: string, backups?: string]> = {
  'a cluster with a quorum': [[{}, {}], {}, 'NOTHING_TO_DO'],
  'a survivor': [[survivor, lost], { stopped: ['m1'] }, 'backup of m1, DATA_DIR_IN_USE'],
  'a survivor that contradicts the backups': [[{ data: 2 }, lost], {}, 'DATA_DIR_IN_USE'],
  'a survivor that nothing can be compared with': [[{ data: 2 }, lost], {}, 'backup of m1, DATA_DIR_IN_USE', 'damaged'],
  'members that differ without a majority': [[survivor, { data: 2 }], {}, 'DATA_DIR_IN_USE'],
  'a silent member': [[lost, { state: 'silent' }], { stopped: ['m1'] }, 'DATA_DIR_IN_USE'],
  'a silent member that is vouched for': [[lost, { state: 'silent' }], { stopped: ['m2'] }, 'abcd'],
  'a silent member that only the backups list': [[lost, lost, { state: 'silent' }], {}, 'DATA_DIR_IN_USE', 'in use'],
  'a survivor and an unknown owner': [[survivor, lost], { owner: ':' }, 'backup of m1, USAGE'],
  'a survivor and no key': [[survivor, lost], {}, 'backup of m1, IDENTITY_MISSING', 'encrypted'],
  'an alarm in the backups': [LOST, {}, 'abcd', 'an alarm'],
  'an alarm in a directory that the backups confirm': [LOST, named('alarmed'), 'abcdef'],
  'an alarm in a directory that nothing confirms': [LOST, named('alarmed'), 'DATA_DIR_BROKEN', 'none'],
  'a newer directory in the usual place': [LOST, usual('abcdef'), 'abcdef'],
  'a directory of another cluster in the usual place': [LOST, usual('foreign'), 'abcd'],
  'a named directory of another cluster': [LOST, named('foreign'), 'DATA_DIR_FOREIGN'],
  'a named directory whose log is newer': [LOST, named('abc+de'), 'abcde'],
  'a named directory without its log': [LOST, named('without a log'), 'abcdef'],
  'an unnamed directory whose cluster is unknown': [LOST, usual('without a log'), 'abcd'],
  'a named directory that is older': [LOST, named('abc'), 'abcd'],
  'a named directory that contradicts the backups': [LOST, named('abXdef'), 'DATA_DIR_BROKEN'],
  'a named directory without backups': [LOST, named('abcdef'), 'abcdef', 'none'],
  'an unnamed directory without backups': [LOST, usual('abcdef'), 'NO_BACKUP', 'none'],
  'backups with a gap': [LOST, named('abc'), 'NEWEST_NOT_RESTORABLE', 'a gap'],
  'backups after a loss': [LOST, named('abcdef'), 'LOSS_OPEN', 'a loss'],
  'the timeline before a loss': [LOST, { ...usual('abcdef'), timeline: 1 }, 'abcd', 'a loss'],
};

test.for(Object.entries(ROWS))('a recovery with %s', async ([, [members, request, outcome, backups]]) => {
  await using home = tempDir();
  using etcd = Object.assign(new ModelEtcd(members), { clusterId: CLUSTER_ID });
  const ended = await outcomeOf(() => recover(etcd, home, request, backups));
  if (ended !== 'done') {
    expect([[...etcd.calls, ended].join(', '), existsSync(home.file('new'))]).toEqual([outcome, false]);
    return;
  }
  const { startRevision } = (await readRecord(home.file('state')))!;
  expect(startRevision).toBeGreaterThan(1_000_000);
  for (const dataDir of ['m1', 'm2'].map((name) => home.file('new', name))) {
    using file = BoltFile.open(databaseOf(dataDir));
    expect([historyOf(dataDir), readStoreInfo(file).compactRevision]).toEqual([outcome, startRevision]);
  }
});

test('the new cluster consists of the voters that a survivor lists', async () => {
  await using home = tempDir();
  using etcd = new ModelEtcd([survivor, lost, { ...lost, isLearner: true }, { ...lost, name: '' }]);
  await expect(recover(etcd, home, { initialCluster: undefined })).rejects.toMatchObject({
    remedy: expect.stringMatching(/--initial-cluster '?m1=[^,]*,m2=[^,]*$/),
  });
});

test('later calls keep the data, and end only when all new members run with equal hashes', async () => {
  await using home = tempDir();
  using etcd = new ModelEtcd(LOST);
  const { record } = await recover(etcd, home, named('abcdef'));
  const finish = () => outcomeOf(() => recover(etcd, home, { isDataOnly: false }));
  // The scripts have moved the newer directory aside, and the backups must not take its place.
  expect([await finish(), await readRecord(home.file('state'))]).toEqual(['ETCD_UNREACHABLE', record]);

  Object.assign(etcd, { clusterId: clusterIdOf(record), revision: record.startRevision });
  etcd.member(1).state = 'runs';
  expect(await finish()).toBe('ETCD_UNREACHABLE');
  Object.assign(etcd.member(2), { state: 'runs', data: 2 });
  expect(await finish()).toBe('PROOF_FAILED');
  Object.assign(etcd.member(2), { hashFailure: 'ETCD_TIMEOUT' });
  expect((await recover(etcd, home, {})).compared?.hashes).toBe('unknown');
  expect([etcd.calls, await readRecord(home.file('state'))]).toEqual([[], undefined]);
});

test('the data of an earlier call does not pass for a newer state', async () => {
  await using home = tempDir();
  using etcd = new ModelEtcd(LOST);
  await recover(etcd, home, named('abc+de'));
  expect(await outcomeOf(() => recover(etcd, home, named('abcdef')))).toBe('TARGET_OCCUPIED');
});

test('data that is made again gets another token, and a new cluster that has taken writes is an old one', async () => {
  await using home = tempDir();
  using etcd = new ModelEtcd(LOST);
  const { token } = (await recover(etcd, home, {})).record;
  rmSync(home.file('new'), { recursive: true });
  const { record } = await recover(etcd, home, {});
  expect(record.token).not.toBe(token);

  Object.assign(etcd, { clusterId: clusterIdOf(record), revision: record.startRevision! + 1 });
  etcd.member(1).state = 'runs';
  expect([await outcomeOf(() => recover(etcd, home, {})), etcd.calls]).toEqual(['DATA_DIR_IN_USE', ['backup of m1']]);
});
