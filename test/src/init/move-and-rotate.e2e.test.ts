import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canOpenNewest, Identities } from '@etcd-ops/core';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, Repository, UserShell } from '../fixture/index.ts';
import { configOf } from './init-machines.ts';

async function succeed(shell: UserShell, ...words: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await shell.run(words);
  expect(exitCode, stderr).toBe(0);
  return stdout;
}

const init = (shell: UserShell, ...flags: string[]) =>
  succeed(shell, 'init', '--yes', '--config', configOf(shell), ...flags);

test('the history and the off-site copy outlast a move and an emptied store', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const [host, keys] = [new UserShell(scratch.file('host')), new Keys(etcd)];
  const [old, moved, state] = [scratch.file('old'), scratch.file('moved'), join(host.home, '.local', 'state')];
  const offsite = ['--offsite-bucket', scratch.file('far')];
  await keys.put('version', 'first');
  await init(host, '--role', 'host', '--endpoints', etcd.endpoint, '--bucket', old, ...offsite);

  // No row of the old store is left in etcd, so only the capture shows that the history is the same.
  await keys.put('version', 'second');
  await keys.compact(3);
  expect(await init(host, '--overwrite', '--bucket', moved, ...offsite)).toContain('etcd-ops copy');
  await succeed(host, 'copy', '--bucket', old, '--to-bucket', moved);
  expect(await succeed(host, 'get', 'version', '--revision', '2')).toContain('first');

  // Now the daemon's state is lost, too, so the rows have to show it.
  for (const folder of [moved, state]) rmSync(folder, { recursive: true });
  await keys.put('version', 'third');
  await succeed(host, 'snapshot', '--once');
  expect(await succeed(host, 'get', 'version', '--destination', 'offsite-copy')).toContain('third');
  await succeed(host, 'copy', '--destination', 'offsite-copy', '--to-bucket', moved);
  expect(await succeed(host, 'get', 'version', '--revision', '2')).toContain('first');
});

test('a machine that missed a rotation stores nothing until it is updated', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const [backups, keys] = [new Repository(scratch.file('share')), new Keys(etcd)];
  const [host, desk] = [new UserShell(scratch.file('host')), new UserShell(scratch.file('desk'))];
  const where = [...backups.flags, '--endpoints', etcd.endpoint];
  const [newKey, newKeyFile] = [await Identities.generate(), scratch.file('new-key.txt')];
  writeFileSync(newKeyFile, newKey.keyFileText(), { mode: 0o600 });
  for (const value of ['leaked', 'replaced']) await keys.put('password', value);
  await init(host, '--role', 'host', ...where);
  await init(desk, '--role', 'workstation', ...where, '--identity-file', join(host.home, 'prod-recovery-key.txt'));
  expect(await init(host, '--rotate-key', newKeyFile)).toContain('until you restart it');

  const refused = { exitCode: 2, stderr: expect.stringContaining('etcd-ops init --identity-file') };
  expect(await desk.run(['backup', '--name', 'audit'])).toMatchObject(refused);
  expect(await desk.run(['gc', 'apply', '--before', '3', '--yes'])).toMatchObject(refused);
  expect((await desk.run(['status'])).stderr).toContain('The key on this machine is outdated');
  await keys.put('password', 'third');
  await succeed(host, 'snapshot', '--once');
  expect((await desk.run(['get', 'password'])).stderr).toMatch(/recovery key.*etcd-ops init --identity-file/);
  await init(desk, '--identity-file', newKeyFile);
  expect((await desk.run(['status'])).stderr).not.toContain('outdated');
  await succeed(desk, 'backup', '--name', 'audit');
  expect(await canOpenNewest(backups.store, 'prod', newKey)).toMatchObject({ opens: true });
});
