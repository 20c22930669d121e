import { createAuthority, eventually, missingOpenssl, missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { CHINESE, expectChineseFailure, expectFailure, runCli, startCli } from '../fixture/index.ts';

/** `bin/etcd-ops` may bundle the sources first. */
const START_MS_MAX = 180_000;
const reason = missingServers() ?? missingOpenssl();

test('with one of three members left, and a running daemon, the last state is backed up', async (context) => {
  if (reason !== undefined) context.skip(reason);
  await using dir = tempDir();
  const authority = createAuthority(dir.path, 'etcd');
  const root = authority.issue('root');
  const tls = { ...authority.issue('server'), clientCertAuth: true };
  await using etcd = await startEtcd({ members: 3, tls });
  await etcd.etcdctl('put', 'a', '1');
  for (const args of [
    ['user', 'add', 'root:secret'],
    ['user', 'grant-role', 'root', 'root'],
    ['auth', 'enable'],
  ]) {
    await etcd.etcdctl(...args);
  }
  const common = ['--bucket', dir.file('bak'), '--cluster-name', 'prod'];
  const certificate = ['--cacert', root.caFile, '--cert', root.certFile, '--key', root.keyFile];
  const all = ['--endpoints', etcd.endpoints.join(',')];
  await using daemon = startCli(['snapshot', ...common, ...certificate, ...all, '--http', '127.0.0.1:0']);
  await eventually(() => daemon.errors().includes('A full snapshot was stored'), { timeoutMs: START_MS_MAX });
  await Promise.all(etcd.members.slice(0, 2).map((member) => member.kill()));

  const once = ['snapshot', '--once', '--allow-stale', ...common, '--endpoints', etcd.endpoints[2]!];
  const withPassword = [...once, '--cacert', root.caFile, '--etcd-username', 'root:secret'];
  const server = ['--cert', tls.certFile, '--key', tls.keyFile];
  const refused = { code: 'ETCD_NO_LOGIN', exitCode: 8, remedy: /CN is root.*member\/ directory/ };
  expectFailure(await runCli([...withPassword, ...server]), refused);
  expectChineseFailure(await runCli([...withPassword, ...server], { env: CHINESE }), refused);

  expect(await runCli([...once, ...certificate])).toMatchObject({ exitCode: 0 });
  const { stdout } = await runCli(['list', ...common, '--output', 'json']);
  const { timelines } = JSON.parse(stdout) as { timelines: { fulls: { stale?: boolean }[] }[] };
  expect(timelines.flatMap(({ fulls }) => fulls).filter(({ stale }) => stale === true)).toHaveLength(1);
  expect(daemon.child.exitCode).toBeNull();
});

test('of two simultaneous single backups, one reports that the other is running', async (context) => {
  if (reason !== undefined) context.skip(reason);
  await using dir = tempDir();
  await using etcd = await startEtcd();
  const args = [
    'snapshot',
    '--once',
    '--bucket',
    dir.file('bak'),
    '--endpoints',
    etcd.endpoint,
    '--log-level',
    'error',
  ];
  // On a busy machine the second run may start after the first has ended.
  const loser = await eventually(async () => {
    const results = await Promise.all([runCli(args), runCli(args)]);
    return results.find(({ exitCode }) => exitCode !== 0) ?? false;
  });
  expectFailure(loser, {
    code: 'BACKUP_RUNNING',
    exitCode: 12,
    says: /Another `snapshot --once` \(process \d+\)/,
  });
});
