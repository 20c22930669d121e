import { existsSync } from 'node:fs';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { expectFailure, Keys, Repository, runCliOk, UserShell } from '../fixture/index.ts';
import { configOf } from './init-machines.ts';

test(
  'a spare host needs --replace-cluster for a restored etcd, and the next host does not',
  skipFor(missingServers()),
  async () => {
    await using scratch = tempDir();
    const backups = new Repository(scratch.file('backups'));
    {
      await using original = await startEtcd();
      await new Keys(original).put('key', 'value');
      await backups.backUp(original);
    }
    await runCliOk(['restore', ...backups.flags, '--data-dir', scratch.file('restored')]);
    await using restored = await startEtcd({ dataDir: scratch.file('restored'), name: 'default' });
    const [spare, second] = [new UserShell(scratch.file('spare')), new UserShell(scratch.file('second'))];
    const init = (shell: UserShell, ...flags: string[]) =>
      shell.run([
        ...['init', '--yes', '--role', 'host', ...backups.flags],
        ...['--endpoints', restored.endpoint, '--config', configOf(shell), ...flags],
      ]);
    const before = await backups.inventory();
    expectFailure(await init(spare, '--overwrite'), {
      code: 'ETCD_WRONG_CLUSTER',
      exitCode: 8,
      remedy: /drill.*--cluster-name.*--replace-cluster/s,
    });
    expect([await backups.inventory(), existsSync(configOf(spare))]).toEqual([before, false]);

    for (const { exitCode, stderr } of [await init(spare, '--replace-cluster'), await init(second, '--plan')]) {
      expect(exitCode, stderr).toBe(0);
    }
    expect((await backups.fulls()).at(-1)).toMatchObject({ timeline: 2 });
  },
);
