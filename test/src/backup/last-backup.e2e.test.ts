import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { createAuthority, faultProxy, missingServers, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import {
  CHINESE,
  enableAuth,
  expectChineseFailure,
  expectFailure,
  Repository,
  runCli,
  startCli,
  startDaemon,
} from '../fixture/index.ts';

const reason = missingServers();

test('with one of three members left, and a running daemon, the last state is backed up', async (context) => {
  if (reason !== undefined) context.skip(reason);
  await using dir = tempDir();
  const authority = createAuthority(dir.path, 'etcd');
  const root = authority.issue('root');
  const tls = { ...authority.issue('server'), clientCertAuth: true };
  await using etcd = await startEtcd({ members: 3, tls });
  await etcd.etcdctl('put', 'a', '1');
  await enableAuth(etcd);
  const repository = new Repository(dir.file('bak'));
  const common = repository.flags;
  const certificate = ['--cacert', root.caFile, '--cert', root.certFile, '--key', root.keyFile];
  const all = ['--endpoints', etcd.endpoints.join(',')];
  await using daemon = await startDaemon([...common, ...certificate, ...all], { stateDir: repository.stateDir });
  const withQuorum = await runCli(['backup', ...common, ...certificate, '--allow-stale']);
  expect(withQuorum.exitCode, withQuorum.stderr).toBe(0);
  expect(withQuorum.stderr).not.toContain('is marked as stale');
  await Promise.all(etcd.members.slice(0, 2).map((member) => member.kill()));

  const once = ['snapshot', '--once', '--allow-stale', ...common, '--endpoints', etcd.endpoints[2]!];
  const withPassword = [...once, '--cacert', root.caFile, '--etcd-username', 'root:secret'];
  const server = ['--cert', tls.certFile, '--key', tls.keyFile];
  const refused = { code: 'ETCD_NO_LOGIN', exitCode: 8, remedy: /CN is root.*member\/ directory/ };
  expectFailure(await runCli([...withPassword, ...server]), refused);
  expectChineseFailure(await runCli([...withPassword, ...server], { env: CHINESE }), refused);

  expect(await runCli([...once, ...certificate])).toMatchObject({ exitCode: 0 });
  const backup = ['backup', ...common, ...certificate, '--name', 'before-repair', '--etcd-connection-timeout', '3s'];
  const offer = await runCli(backup);
  expect(offer.exitCode, offer.stderr).toBe(8);
  expect(offer.stderr).toMatch(/`etcd-ops backup .* --name before-repair .* --allow-stale`/);
  const taken = await runCli([...backup, '--allow-stale']);
  expect(taken.exitCode, taken.stderr).toBe(0);
  expect(taken.stderr).toContain('is marked as stale');
  expect(taken.stdout).toContain('pinned as before-repair');
  const { stdout } = await runCli(['list', ...common, '--output', 'json']);
  const { timelines } = JSON.parse(stdout) as { timelines: { fulls: { stale?: boolean }[] }[] };
  expect(timelines.flatMap(({ fulls }) => fulls).filter(({ stale }) => stale === true)).toHaveLength(2);
  expect(daemon.child.exitCode).toBeNull();
});

test('of two simultaneous single backups, one reports that the other is running', async (context) => {
  if (reason !== undefined) context.skip(reason);
  await using dir = tempDir();
  await using etcd = await startEtcd();
  const { flags, stateDir } = new Repository(dir.file('bak'));
  const args = ['snapshot', '--once', ...flags, '--log-level', 'error'];
  // The first one is frozen while it has the state directory, so it cannot end before the second has looked.
  await using proxy = await faultProxy(etcd.endpoint);
  proxy.faults.delayMs = 300;
  await using first = startCli([...args, '--endpoints', proxy.url]);
  await first.until(() => existsSync(join(stateDir, 'nats.json')));
  first.child.kill('SIGSTOP');
  const loser = await runCli([...args, '--endpoints', etcd.endpoint]);
  expectFailure(loser, {
    code: 'BACKUP_RUNNING',
    exitCode: 12,
    says: /Another `snapshot --once` \(process \d+\)/,
  });
});
