import { rm } from 'node:fs/promises';
import type { DeletedList } from '@etcd-ops/bus';
import { decodeManifest, encodeManifest, manifestKey, readRetentionRecords } from '@etcd-ops/core';
import { eventually, findBinary, missingBinary, missingServers, runEtcdutl, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli, runCliOk, startBackedUpEtcd, startCli, type BackedUpEtcd, type Repository } from '../fixture/index.ts';
import { expectHealthy } from '../observe/expect-healthy.ts';

/** Replaces the data of the stopped etcd. */
type Repair = (cluster: BackedUpEtcd) => Promise<unknown>;

const memberFlags = ({ etcd }: BackedUpEtcd, token = etcd.token): string[] => [
  `--data-dir=${etcd.dataDir}`,
  '--name=m1',
  `--initial-cluster=${etcd.initialCluster}`,
  `--initial-advertise-peer-urls=${etcd.peerUrls[0]}`,
  `--initial-cluster-token=${token}`,
];

const restore =
  (flags: string[], token?: string): Repair =>
  (cluster) =>
    runCliOk(['restore', ...cluster.repository.flags, ...memberFlags(cluster, token), ...flags]);

/** The command waits until the member runs on the data that it has made. */
const recoverQuorum: Repair = async ({ etcd, repository, scratch }) => {
  const flags = [
    `--endpoints=${etcd.endpoint}`,
    `--initial-cluster=${etcd.initialCluster}`,
    `--data-dir=${etcd.dataDir.replace(/m1(?=\.etcd$)/, '{name}')}`,
  ];
  const more = [
    `--start-data-dir=${scratch.file('none')}`,
    `--start-files=${scratch.file('start')}`,
    `--client-urls=m1=${etcd.endpoint}`,
  ];
  await using command = startCli(['recover', 'quorum', '--yes', ...repository.flags, ...flags, ...more]);
  await command.printed('waiting for all members to start');
  await etcd.restart();
  const { exitCode, stderr } = await command.result;
  expect(exitCode, stderr).toBe(0);
};

const byEtcdutl: Repair = async (cluster) => {
  const file = cluster.scratch.file('snapshot.db');
  await runCliOk(['restore', ...cluster.repository.flags, '--no-bump', '--to-file', file]);
  await runEtcdutl({ version: cluster.etcd.version }, 'snapshot', 'restore', file, ...memberFlags(cluster, 'by-hand'));
};

/** Each step repairs what the one before left, so the last reads lead through all of them. */
const REPAIRS: [name: string, repair: Repair][] = [
  ['restore', restore([])],
  ['recover quorum', recoverQuorum],
  ['restore into a new cluster', restore(['--no-bump'], 'another')],
  ['a restore by etcdutl', byEtcdutl],
];

/** Expects every reading command to show the deletion of `/gone/` and the time before it, and none to report a gap. */
async function expectPast(repository: Repository, deleted: number, when: string): Promise<void> {
  const [list, history, before, diff, usage, listed, verify] = await Promise.all([
    repository.json<DeletedList>(['deleted']),
    repository.json<{ history: { change: string }[] }>(['history', '/gone/1']),
    repository.run(['get', '/gone/1', '--before-delete-prefix', '/gone/']),
    repository.json<{ changes: { timeline?: number }[] }>(['diff', String(deleted - 1), '--prefix', '/gone/']),
    repository.run(['usage']),
    repository.json<{ gaps: unknown[] }>(['list']),
    repository.run(['verify', '--prove']),
  ]);
  const seen = {
    deletion: list.deletions.at(-1),
    gaps: [...list.gaps, ...listed.gaps],
    history: history.history.map(({ change }) => change),
    before: before.stdout.trim(),
    dropped: diff.changes.map(({ timeline }) => timeline !== undefined),
    exitCodes: [usage.exitCode, verify.exitCode],
  };
  expect.soft(seen, `${when}: ${before.stderr}${verify.stdout}${verify.stderr}`).toMatchObject({
    deletion: { name: '/gone/', keys: 8, state: 'deleted', isRestorable: true },
    gaps: [],
    history: ['put', 'put', 'delete'],
    before: expect.stringContaining('second'),
    dropped: Array.from({ length: 8 }, () => false),
    exitCodes: [0, 0],
  });
}

/** Copies the backups, with the manifests that a version before 0.4 would have written. */
async function asOfEarlierVersion(repository: Repository, bucket: string): Promise<Repository> {
  const copy = await repository.copyTo(bucket);
  for (const { key } of await copy.fulls()) {
    const {
      origins: _,
      authEnabled: __,
      ...manifest
    } = decodeManifest(await copy.store.get(manifestKey(key), { bytesMax: 1e6 }));
    await copy.store.put(manifestKey(key), encodeManifest(manifest));
  }
  return copy;
}

async function repair(cluster: BackedUpEtcd, how: Repair): Promise<void> {
  const { etcd, keys, repository, daemon } = cluster;
  const fulls = (await repository.fulls()).length;
  await etcd.kill();
  await rm(etcd.dataDir, { recursive: true });
  await how(cluster);
  if (how !== recoverQuorum) await etcd.restart();
  // This write usually happens before capture has resumed, so that only the next full snapshot contains it.
  await keys.put(`/svc/after-${fulls}`, 'v');
  await eventually(async () => (await repository.fulls()).length > fulls);
  await daemon.tasks.done('full');
  // The raft log of a restored cluster begins with a varying number of entries. The next restore is told from an old disk only if the
  // revision has advanced by more than that.
  for (let write = 0; write < 20; write++) await keys.put('/svc/config', `${fulls}.${write}`);
  await cluster.store();
}

test(
  'after each kind of restore, the reads show the past, and nothing raises a false alarm',
  { timeout: 400_000 },
  async ({ skip }) => {
    for (const name of ['etcd', 'nats-server'] as const) if (findBinary(name) === undefined) skip(missingBinary(name));
    const gone = Array.from({ length: 8 }, (_, index) => [`/gone/${index}`, 'first'] as const);
    await using cluster = await startBackedUpEtcd({ prepare: (keys) => keys.putAll([...gone, ['/svc/config', 'v']]) });
    const { etcd, keys, repository, scratch } = cluster;
    const endpoints = ['--endpoints', etcd.endpoint];
    const views = { targets: [cluster.daemon], run: (words: string[]) => repository.run(words) };
    await keys.put('/gone/1', 'second');
    const deleted = await keys.deletePrefix('/gone/');
    await cluster.store();

    for (const [name, how] of REPAIRS) {
      await repair(cluster, how);
      await expectPast(repository, deleted, `after ${name}`);
      const check = await repository.run(['check', ...endpoints]);
      expect.soft(check.exitCode, `after ${name}: ${check.stdout}`).toBe(0);
      expect.soft(check.stdout).toMatch(/no gaps/);
      expect.soft(await cluster.runTask('verify')).toMatchObject({ verdict: 'sound' });
      await expectHealthy(views);
    }
    await expectPast(await asOfEarlierVersion(repository, scratch.file('earlier')), deleted, 'of an earlier version');

    // A restore to a point in time before a mistake removes the mistake from the history, and reports where it can still be found.
    const beforeMistake = await keys.revision();
    await keys.deletePrefix('/svc/');
    await cluster.store();
    await repair(cluster, restore(['--revision', String(beforeMistake), '--safe-bump'], 'before-the-mistake'));
    const list = await repository.json<DeletedList>(['deleted']);
    expect(list).toMatchObject({ timelineLeftOut: list.timeline - 1, deletions: [{ name: '/gone/', timeline: 1 }] });
    expect((await runCli(['check', ...repository.flags, ...endpoints])).exitCode).toBe(0);

    await runCliOk(['undelete', '--prefix', '/gone/', '--yes', ...repository.flags, ...endpoints]);
    expect(await keys.values('/gone/')).toEqual({ ...Object.fromEntries(gone), '/gone/1': 'second' });
    await cluster.store();
    expect((await repository.json<DeletedList>(['deleted'])).deletions).toMatchObject([{ state: 'back' }]);
    await expectHealthy(views);
  },
);

test(
  'the alarm of a deletion lasts until a restore or an undelete brings its keys back',
  skipFor(missingServers()),
  async () => {
    const keysBelow = (prefix: string) => Array.from({ length: 20 }, (_, index) => [`${prefix}${index}`, 'v'] as const);
    const prefixes = ['/undeleted/', '/restored/'];
    await using cluster = await startBackedUpEtcd({ prepare: (keys) => keys.putAll(prefixes.flatMap(keysBelow)) });
    const { etcd, keys, repository } = cluster;
    const isAlarmed = async (): Promise<boolean> =>
      (await repository.run(['status'])).stdout.includes('etcd-ops undelete --deletion');
    // Both deletions are one accident, with one alarm.
    const between = await keys.deletePrefix('/undeleted/');
    await keys.deletePrefix('/restored/');
    await cluster.store();

    await repair(cluster, recoverQuorum);
    expect(await isAlarmed(), 'after a repair that lost no write').toBe(true);
    await repair(cluster, restore(['--timeline', '1', '--revision', String(between)], 'between-the-deletions'));
    expect(await isAlarmed(), 'after a restore of half of the keys').toBe(true);
    await runCliOk(['undelete', '--prefix', '/undeleted/', '--yes', ...repository.flags, '--endpoints', etcd.endpoint]);
    const whole = await cluster.store();
    expect(await isAlarmed(), 'after an undelete of the rest').toBe(false);

    await keys.deletePrefix('/restored/');
    await cluster.store();
    expect(await isAlarmed(), 'after a second accident').toBe(true);
    await repair(cluster, restore(['--revision', String(whole)], 'before-the-second'));
    expect(await isAlarmed(), 'after a restore to the time before it').toBe(false);

    // With the same token and a bump, no timeline begins.
    const dropped = await keys.revision();
    await repair(cluster, restore(['--revision', String(whole), '--safe-bump'], 'before-the-second'));
    const { cluster: name, timeline } = (await repository.fulls()).at(-1)!.manifest;
    const { pins } = await readRetentionRecords(repository.store, name);
    expect(pins.at(-1)?.record).toMatchObject({ timeline, revision: dropped });
    await expectHealthy({ targets: [cluster.daemon], run: (words) => repository.run(words) });
  },
);
