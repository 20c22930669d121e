import { rmSync, writeFileSync } from 'node:fs';
import { callApi, statusAnswerSchema } from '@etcd-ops/bus';
import { LocalStore, readInventory } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import { eventually, missingServers, QUIET_SCHEDULE, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { connectTasks, runCli, startCli } from '../fixture/index.ts';

const reason = missingServers();
const WAIT = { timeoutMs: 60_000 };

test("clusters are added, edited and removed while a daemon runs; file and operator do not overwrite each other's clusters", async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using first = await startEtcd();
  await using second = await startEtcd();
  await first.etcdctl('put', 'key', 'first');
  await second.etcdctl('put', 'key', 'second');
  const bucket = scratch.file('backups');
  const state = scratch.file('state');
  const file = scratch.file('clusters.yaml');
  const write = (schedule: string, more = ''): void =>
    writeFileSync(
      file,
      `stateDir: state\ndefaults: { store: { provider: Local, bucket: backups }, proof: { schedule: '${QUIET_SCHEDULE}' } }\nclusters:\n  - { name: first, endpoints: ['${first.endpoint}'], snapshots: { schedule: '${schedule}', deltaPeriodMs: 300 } }\n${more}`,
    );
  const store = new LocalStore(bucket);
  const revisions = async (name: string): Promise<number[]> =>
    (await readInventory(store, name)).timelines.flatMap(({ fulls }) => fulls.map(({ revision }) => revision));
  const cluster = async (...args: string[]) => {
    const result = await runCli(['cluster', ...args, '--state-dir', state, '-o', 'json']);
    expect(result.exitCode, result.stderr).toBe(0);
    expect(undescribedPaths('cluster', JSON.parse(result.stdout))).toEqual([]);
    return { ...result, json: JSON.parse(result.stdout) as Record<string, unknown> };
  };

  write(QUIET_SCHEDULE);
  await using daemon = startCli(['up', '--config', file]);
  await eventually(async () => (await revisions('first')).length > 0, WAIT);

  // Added by flags; an etcd that already belongs to another cluster causes a warning.
  const flags = ['--cluster-name', 'second', '--bucket', bucket, '--label', 'env=test'];
  const dry = await cluster('add', ...flags, '--endpoints', first.endpoint, '--dry-run');
  expect(dry.stderr).toContain('already belongs to the cluster first');
  expect(dry.json).toMatchObject({ dryRun: true, changes: [{ cluster: 'second', action: 'added' }] });
  const added = await cluster(
    'add',
    ...flags,
    '--endpoints',
    second.endpoint,
    '--delta-snapshot-period',
    '300ms',
    '--check',
  );
  expect(added.json['changes']).toMatchObject([{ cluster: 'second', warnings: [] }]);
  await eventually(async () => (await revisions('second')).length > 0, WAIT);
  const again = await runCli(['cluster', 'add', ...flags, '--endpoints', second.endpoint, '--state-dir', state]);
  expect(again.exitCode).toBe(2);
  expect(again.stderr).toContain('The cluster second already exists');

  // A new schedule takes effect without a restart, so full snapshots are taken that were not due before.
  const { revision } = (await cluster('show', '--cluster-name', 'second')).json;
  await cluster('edit', '--cluster-name', 'second', '--set', 'snapshots.schedule=@every 2s');
  const before = (await revisions('second')).length;
  await eventually(async () => (await revisions('second')).length > before, WAIT);
  const late = ['edit', '--cluster-name', 'second', '--state-dir', state, '--set', 'merging.enabled=false'];
  const conflict = await runCli(['cluster', ...late, '--revision', String(revision)]);
  expect(conflict.exitCode, conflict.stderr).toBe(10);
  expect(conflict.stderr).toContain('CLUSTER_SPEC_CHANGED');
  // Two operators change the same spec: the second gets an error that names the conflict.
  const { revision: now } = (await cluster('show', '--cluster-name', 'second')).json;
  const both = await Promise.all([1, 2].map(() => runCli(['cluster', ...late, '--revision', String(now)])));
  expect(new Set(both.map(({ exitCode }) => exitCode))).toEqual(new Set([0, 10]));
  const wrong = await runCli([
    'cluster',
    ...late,
    '--set',
    'snapshots.schedule=61 * * * *',
    '--set',
    'proof.colour=blue',
  ]);
  expect(wrong.exitCode).toBe(2);
  expect(wrong.stderr).toContain('colour');

  // The file changes, and clusters that it does not name stay.
  write('@weekly');
  await eventually(() => daemon.errors().includes('"changed":["first"]'), WAIT);
  const listed = (await cluster('list')).json['clusters'] as { name: string }[];
  expect(listed).toMatchObject([
    { name: 'first', spec: { snapshots: { schedule: '@weekly' } } },
    { name: 'second', spec: { managedBy: 'operator', labels: { env: 'test' } } },
  ]);
  expect((await cluster('list', '--label', 'env=test')).json['clusters']).toHaveLength(1);

  // The members of all clusters are shown, also while one cluster is down.
  await second.kill();
  const members = await runCli(['members', '--state-dir', state, '-o', 'json']);
  expect(members.exitCode, members.stderr).toBe(8);
  expect(members.stderr).toContain('second: ');
  expect(undescribedPaths('members', JSON.parse(members.stdout))).toEqual([]);
  expect(JSON.parse(members.stdout)).toMatchObject({
    clusters: [
      { cluster: 'first', quorum: { healthy: 1 }, members: [{ role: 'leader', endpoint: first.endpoint }] },
      { cluster: 'second', failure: { code: 'ETCD_UNREACHABLE' }, members: [] },
    ],
  });

  // Removal is refused without a confirmation; afterwards the services release the cluster, and the backups stay.
  const unasked = await runCli(['cluster', 'remove', '--cluster-name', 'second', '--state-dir', state]);
  expect(unasked.exitCode).toBe(2);
  const removed = await cluster('remove', '--cluster-name', 'second', '--yes');
  expect(removed.json['changes']).toMatchObject([{ action: 'removed', backups: expect.stringContaining(bucket) }]);
  await using tasks = await connectTasks({ stateDir: state });
  const isKnown = async (): Promise<boolean> =>
    (await callApi(tasks.bus, 'status', {}, { answer: statusAnswerSchema })).clusters.some(
      (one) => one.cluster === 'second',
    );
  await eventually(async () => !(await isKnown()), WAIT);
  const kept = await revisions('second');
  expect(kept.length).toBeGreaterThan(before);

  // The cluster is added again under its name and continues in its repository.
  await second.restart();
  await cluster('add', ...flags, '--endpoints', second.endpoint, '--delta-snapshot-period', '300ms');
  await second.etcdctl('put', 'key', 'again');
  await eventually(async () => {
    const { timelines } = await readInventory(store, 'second');
    return timelines.some(({ deltas }) => deltas.some(({ last }) => last === 3));
  }, WAIT);
  daemon.child.kill('SIGTERM');
  expect((await daemon.result).exitCode, daemon.errors()).toBe(0);

  // NATS loses all its data; the fleet is rebuilt from the store.
  rmSync(state, { recursive: true });
  await using fresh = startCli(['up', '--config', file]);
  await eventually(() => fresh.errors().includes('Backing up'), WAIT);
  expect((await cluster('list')).json['clusters']).toHaveLength(1);
  const rebuild = ['fleet', 'rebuild', '--from-store', '--bucket', bucket, '--state-dir', state, '-o', 'json'];
  const planned = await runCli([...rebuild, '--dry-run']);
  expect(planned.exitCode, planned.stderr).toBe(0);
  expect(undescribedPaths('fleet', JSON.parse(planned.stdout))).toEqual([]);
  const unsaid = await runCli(rebuild);
  expect(unsaid.exitCode, unsaid.stderr).toBe(2);
  expect(JSON.parse(planned.stdout)).toMatchObject({
    dryRun: true,
    clusters: [
      { cluster: 'first', action: 'known' },
      { cluster: 'second', action: 'add' },
    ],
  });
  const rebuilt = await runCli([...rebuild, '--yes']);
  expect(rebuilt.exitCode, rebuilt.stderr).toBe(0);
  expect((await cluster('list')).json['clusters']).toMatchObject([
    { name: 'first' },
    { name: 'second', spec: { endpoints: [second.endpoint], managedBy: 'operator' } },
  ]);
  await second.etcdctl('put', 'key', 'rebuilt');
  await eventually(async () => {
    const { timelines } = await readInventory(store, 'second');
    return timelines.some(({ deltas }) => deltas.some(({ last }) => last === 4));
  }, WAIT);

  // A restart removes no cluster that the file does not name. A cluster that the file names is managed by the file from then on.
  fresh.child.kill('SIGTERM');
  expect((await fresh.result).exitCode, fresh.errors()).toBe(0);
  await using restarted = startCli(['up', '--config', file]);
  await eventually(() => restarted.errors().includes('Backing up'), WAIT);
  expect((await cluster('show', '--cluster-name', 'second')).json).toMatchObject({ spec: { managedBy: 'operator' } });
  write('@weekly', `  - { name: second, endpoints: ['${second.endpoint}'] }\n`);
  await eventually(() => restarted.errors().includes('"changed":["second"]'), WAIT);
  const taken = await cluster('edit', '--cluster-name', 'second', '--set', 'labels.env=prod', '--dry-run');
  expect(taken.stderr).toContain('second is defined in a file');
  const lifted = await cluster('edit', '--cluster-name', 'second', '--set', 'takeOver=f1', '--dry-run');
  expect([lifted.exitCode, lifted.stderr]).toEqual([0, expect.not.stringContaining('is defined in a file')]);
  write('@weekly');
  await eventually(() => restarted.errors().includes('"removed":["second"]'), WAIT);
});
