import { writeFileSync } from 'node:fs';
import {
  eventually,
  faultProxy,
  missingServers,
  QUIET_SCHEDULE,
  startEtcd,
  startNats,
  tempDir,
} from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { connectTasks, Repository, runCli, startCli } from '../fixture/index.ts';

const reason = missingServers();

test('up backs up the clusters in its file, and follows its changes; an invalid file changes nothing', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  await using proxy = await faultProxy(etcd.endpoint);
  await etcd.etcdctl('put', 'key', 'value');
  const file = scratch.file('clusters.yaml');
  const bucket = scratch.file('backups');
  const write = (names: string[], more = '', settings = ''): void => {
    const clusters = names.map((name) => `  - { name: ${name}, endpoints: ['${proxy.url}'] }`).join('\n');
    const defaults = `defaults:\n  store: { provider: Local, bucket: backups }\n  snapshots: { schedule: '${QUIET_SCHEDULE}'${more} }\n`;
    writeFileSync(file, `stateDir: state\n${settings}${defaults}clusters:\n${clusters}\n`);
  };
  const untilStored = (name: string): Promise<void> => new Repository(bucket, name).reaches(2);

  write(['one'], ', sedule: x');
  const wrong = await runCli(['up', '--config', file, '--check']);
  expect(wrong.exitCode).toBe(2);
  expect(wrong.stderr).toContain("clusters.yaml, line 4: the cluster one: there is no setting 'snapshots.sedule'");

  write(['one']);
  await using daemon = startCli(['up', '--config', file]);
  await untilStored('one');

  // The daemon detects the change of the file.
  write(['one', 'two']);
  await untilStored('two');

  write(['one', 'two', 'three'], ', sedule: x');
  await eventually(() => daemon.errors().includes('The clusters were not changed'));
  expect(daemon.errors()).toMatch(/"problems":\["[^\n]*sedule/);
  expect(daemon.errors()).not.toContain('need a restart');
  write(['two', 'three'], '', 'restoreRoots: [restored]\n');
  daemon.child.kill('SIGHUP');
  await eventually(() => daemon.errors().includes('"removed":["one"]'));
  expect(daemon.errors()).toContain(
    '"settings":["restoreRoots"],"msg":"Changed settings need a restart to take effect"',
  );
  await untilStored('three');

  // The daemon is stopped while this write is still on its way to it.
  proxy.faults.delayMs = 300;
  await etcd.etcdctl('put', 'the-last', 'of-all');
  daemon.child.kill('SIGTERM');
  expect((await daemon.result).exitCode, daemon.errors()).toBe(0);
  const { stdout } = await runCli(['info', '--bucket', bucket, '--cluster-name', 'three', '-o', 'json']);
  expect(JSON.parse(stdout)).toMatchObject({ kind: 'repository', headRevision: 3 });
});

test('snapshot --once works with a given NATS, asks a running daemon, and accepts a stale full only on request', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using nats = await startNats();
  await using etcd = await startEtcd({ members: 3 });
  await etcd.etcdctl('put', 'key', 'value');
  const repository = ['--bucket', scratch.file('backups'), '--cluster-name', 'prod'];
  const endpoints = ['--endpoints', etcd.endpoints.join(','), '--log-level', 'warn', '-o', 'json'];
  const once = ['snapshot', '--once', ...repository, ...endpoints];

  const given = await runCli([...once, '--nats', nats.url]);
  expect(given.exitCode, given.stderr).toBe(0);
  expect(JSON.parse(given.stdout)).toMatchObject({ cluster: 'prod', full: { revision: 2, timeline: 1 } });

  {
    const { stateDir } = new Repository(scratch.file('backups'));
    await using daemon = startCli(['snapshot', ...repository, ...endpoints]);
    await using tasks = await connectTasks({ stateDir });
    await tasks.untilStatus(() => true);
    const asked = await runCli(once);
    expect(asked.exitCode, asked.stderr).toBe(0);
    daemon.child.kill('SIGTERM');
    expect((await daemon.result).exitCode, daemon.errors()).toBe(0);
  }

  await Promise.all(etcd.members.slice(1).map((member) => member.kill()));
  const timeouts = ['--etcd-connection-timeout', '3s'];
  const refused = await runCli([...once, ...timeouts]);
  expect(refused.exitCode, refused.stderr).toBe(8);
  expect(refused.stderr).toMatch(/`etcd-ops snapshot .*--allow-stale`/);
  const stale = await runCli([...once, ...timeouts, '--allow-stale']);
  expect(stale.exitCode, stale.stderr).toBe(0);
  expect(stale.stderr).toContain('STALE');
  const { full } = JSON.parse(stale.stdout) as { full: { key: string } };
  const { stdout } = await runCli(['info', ...repository, full.key, '-o', 'json']);
  expect(JSON.parse(stdout)).toMatchObject({ kind: 'full', revision: 2, stale: true });
});
