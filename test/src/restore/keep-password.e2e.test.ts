import { rename, rm, writeFile } from 'node:fs/promises';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCli } from '../fixture/index.ts';

test(
  'restore --keep-password changes the passwords that it names, and nothing else',
  skipFor(missingServers()),
  async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const member = etcd.members[0]!;
    await etcd.etcdctl('put', 'answer', '42');
    for (const user of ['root', 'app', 'other']) {
      await etcd.etcdctl('user', 'add', `${user}:old`);
      await etcd.etcdctl('user', 'grant-role', user, 'root');
    }
    await etcd.etcdctl('auth', 'enable');
    await etcd.etcdctl('--user=root:old', 'snapshot', 'save', scratch.file('snapshot.db'));
    await member.kill();
    await rm(member.dataDir, { recursive: true });
    const file = scratch.file('pass=word');
    await writeFile(file, '\uFEFF新 word\r\n \r\n');
    const restore = (...kept: string[]) =>
      runCli([
        ...['restore', '--from-file', scratch.file('snapshot.db'), '--data-dir', member.dataDir],
        ...['--name', member.name, '--initial-cluster', `${member.name}=${member.peerUrl}`],
        ...kept.flatMap((value) => ['--keep-password', value]),
      ]);

    expect(await restore(`typo=${file}`)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('no user typo'),
    });
    expect(await restore('root:hunter2')).toMatchObject({
      exitCode: 2,
      stderr: expect.not.stringContaining('hunter2'),
    });
    expect(await restore(file, `app=${file}`)).toMatchObject({ exitCode: 0 });
    const earlier = scratch.file('earlier');
    await rename(member.dataDir, earlier);
    expect(await restore(`typo=${earlier}`)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('earlier has no user typo'),
    });
    expect(await restore(file, `app=${earlier}`)).toMatchObject({ exitCode: 0 });
    await member.restart();
    for (const login of ['root:新 word', 'app:新 word', 'other:old']) {
      expect(await etcd.etcdctl(`--user=${login}`, 'get', 'answer')).toContain('42');
    }
    await expect(etcd.etcdctl('--user=root:old', 'get', 'answer')).rejects.toThrow('authentication failed');
  },
);
