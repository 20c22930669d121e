import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { canOpenNewest, encodeClusterRecord, Identities, readClusterRecord } from '@etcd-ops/core';
import { eventually, missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, NEVER, Repository, UserShell } from '../fixture/index.ts';
import { configOf } from './init-machines.ts';

const MARK = 'the-marked-value';

function filesWithMark(folder: string): string[] {
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .filter((path) => readFileSync(path).includes(MARK));
}

test(
  'a daemon moves its state off a share, with a change that nothing else has',
  skipFor(missingServers()),
  async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const [backups, host, keys] = [
      new Repository(scratch.file('share')),
      new UserShell(scratch.file('host')),
      new Keys(etcd),
    ];
    const config = ['--config', configOf(host)];
    const init = () =>
      host.run(['init', '--yes', '--role', 'host', ...backups.flags, '--endpoints', etcd.endpoint, ...config]);
    expect(await init()).toMatchObject({ exitCode: 0 });
    const former = join(backups.bucket, '.etcd-ops', 'prod');
    expect(existsSync(former)).toBe(false);

    // The file of 0.6 has no state directory, and up to 0.11 the default was inside the store.
    const [line, stateDir] = /^ +state-dir: (.*)\n/m.exec(readFileSync(configOf(host), 'utf8'))!;
    writeFileSync(configOf(host), readFileSync(configOf(host), 'utf8').replace(line, ''));
    rmSync(stateDir!, { recursive: true });
    await using daemon = host.start(['snapshot', '--delta-snapshot-period', NEVER, '--state-dir', former, ...config]);
    await daemon.printed('capture-resumed');
    expect(daemon.errors()).toContain('state-in-store');
    expect((await host.run(['status'])).stderr).toContain('plain text');

    await keys.put('password', MARK);
    await eventually(() => expect(filesWithMark(former)).not.toEqual([]));
    await daemon.stop('SIGKILL');
    await keys.put('password', 'another');
    await keys.compact(3);
    await using upgraded = host.start(['snapshot']);
    await upgraded.printed('state-moved');
    await backups.reaches(3);
    expect((await host.run(['status'])).stderr).not.toContain('plain text');
    expect(readdirSync(backups.bucket)).toEqual(['prod']);
    expect(filesWithMark(backups.bucket)).toEqual([]);
    expect((await host.run(['get', 'password', '--revision', '2'])).stdout).toContain(MARK);
  },
);

test('a changed record decides nothing about an extra full', skipFor(missingServers()), async () => {
  await using scratch = tempDir();
  await using etcd = await startEtcd();
  const backups = new Repository(scratch.file('share'));
  const shellOf = (name: string): UserShell => new UserShell(scratch.file(name));
  const [host, desk, blank] = [shellOf('host'), shellOf('desk'), shellOf('blank')];
  const where = [...backups.flags, '--endpoints', etcd.endpoint];
  const keyFile = join(host.home, 'prod-recovery-key.txt');
  await host.run(['init', '--yes', '--role', 'host', ...where, '--config', configOf(host)]);
  await desk.run(['init', '--role', 'workstation', ...where, '--config', configOf(desk), '--identity-file', keyFile]);
  const [recovery, intruder] = [await Identities.fromFiles([keyFile]), await Identities.generate()];
  const record = (await readClusterRecord(backups.store, 'prod'))!;
  const { recipients } = record.spec!['encryption'] as { recipients: string[] };
  const takeFull = async (shell: UserShell, fields: object, flags = where) => {
    await backups.store.put(
      'prod/cluster.json',
      encodeClusterRecord({ ...record, spec: { ...record.spec, ...fields } }),
    );
    return await shell.run(['snapshot', '--once', '--like-daemon', ...flags]);
  };
  const added = { recipients: [...recipients, ...intruder.recipients] };
  const recipientsFile = join(backups.bucket, 'recipients.txt');
  writeFileSync(recipientsFile, intruder.recipients.join());

  for (const [shell, encryption] of [
    [host, added],
    [desk, added],
    [desk, undefined],
    [desk, { recipientsFile }],
    [blank, added],
  ] as const) {
    expect(readdirSync(backups.bucket)).not.toContain('.etcd-ops');
    const { exitCode, stderr } = await takeFull(shell, { encryption });
    expect(exitCode, stderr).toBe(0);
    expect(await canOpenNewest(backups.store, 'prod', intruder)).toMatchObject({ opens: false });
    expect(await canOpenNewest(backups.store, 'prod', recovery)).toMatchObject({ opens: true });
  }
  expect(await takeFull(blank, { encryption: undefined })).toMatchObject({ exitCode: 2 });
  const login = [...backups.flags, '--user', 'root:secret'];
  expect((await takeFull(blank, { tls: { insecureSkipVerify: true } }, login)).stderr).toContain(
    'The password was not sent',
  );
});
