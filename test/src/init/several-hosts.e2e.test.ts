import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { canOpenNewest, Identities } from '@etcd-ops/core';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, Repository, UserShell } from '../fixture/index.ts';
import { configOf } from './init-machines.ts';

test(
  'hosts that start together share one recovery key, and a workstation stores no plain text',
  skipFor(missingServers()),
  async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const backups = new Repository(scratch.file('backups'));
    const init = (shell: UserShell, ...flags: string[]) =>
      shell.run([
        'init',
        '--yes',
        ...backups.flags,
        '--endpoints',
        etcd.endpoint,
        '--config',
        configOf(shell),
        ...flags,
      ]);
    const hosts = ['one', 'two'].map((name) => new UserShell(scratch.file(name)));
    const results = await Promise.all(hosts.map((host) => init(host, '--role', 'host')));
    for (const { exitCode, stderr } of results) expect(exitCode, stderr).toBe(0);
    const keys = hosts.map(({ home }) => join(home, 'prod-recovery-key.txt')).filter((path) => existsSync(path));
    expect(keys).toHaveLength(1);
    const [ofOne, ofTwo] = hosts.map((host) => readFileSync(configOf(host), 'utf8').match(/age1\w+/g));
    expect(ofOne).toEqual(ofTwo);

    const desk = new UserShell(scratch.file('desk'));
    expect(await init(desk, '--role', 'workstation', '--identity-file', keys[0]!)).toMatchObject({ exitCode: 0 });
    await new Keys(etcd).put('password', 'secret');
    expect(await desk.run(['snapshot'])).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('settings have no public keys'),
    });
    expect(await desk.run(['snapshot', '--once', '--config', configOf(desk)])).toMatchObject({ exitCode: 0 });
    expect((await backups.fulls()).at(-1)).toMatchObject({ revision: 2, key: expect.stringMatching(/\.age$/) });
  },
);

test('a playbook that has only the public recovery key can run again', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const [backups, key] = [new Repository(scratch.file('backups')), await Identities.generate()];
  const flags = [...backups.flags, '--endpoints', etcd.endpoint, '--encryption-recipients', ...key.recipients];
  const [one, two] = [new UserShell(scratch.file('one')), new UserShell(scratch.file('two'))];
  for (const host of [one, two, one]) {
    await new Keys(etcd).put('host', host.home);
    const { exitCode, stderr } = await host.run([
      'init',
      '--yes',
      '--role',
      'host',
      '--config',
      configOf(host),
      ...flags,
    ]);
    expect(exitCode, stderr).toBe(0);
    expect(await canOpenNewest(backups.store, 'prod', key)).toMatchObject({ opens: true });
  }
});
