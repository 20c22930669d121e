import { readdirSync } from 'node:fs';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { UserShell } from '../fixture/index.ts';
import { configOf } from '../init/init-machines.ts';

test('init writes nothing on a host whose nats-server is missing or broken', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const shell = new UserShell(scratch.path, {});
  const host = ['--role', 'host', '--endpoints', etcd.endpoint, '--config', configOf(shell)];
  const init = (program: string, flag: string) =>
    shell.run(['init', '--bucket', scratch.file('store'), ...host, flag], { env: { ETCD_OPS_NATS_SERVER: program } });

  for (const program of ['/no/such/program', '/usr/bin/false']) {
    expect(await init(program, '--yes')).toMatchObject({ exitCode: 12, stderr: expect.stringContaining(program) });
  }
  expect(await init('/no/such/program', '--plan')).toMatchObject({
    exitCode: 0,
    stdout: expect.stringContaining('Backups need nats-server'),
  });
  expect(readdirSync(shell.home)).toEqual(['bin']);
});
