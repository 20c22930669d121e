import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { Keys, runCli } from '../fixture/index.ts';

describe('a snapshot file from before the accident', skipFor(missingServers()), () => {
  test('serves diff, undelete and rollback', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const [keys, file] = [new Keys(etcd), scratch.file('nightly.db')];
    const run = async (...words: string[]): Promise<string> => {
      const { exitCode, stdout, stderr } = await runCli([...words, '--from-file', file, '--endpoints', etcd.endpoint]);
      expect(exitCode, stderr).toBe(0);
      return stdout;
    };
    await keys.putAll(['/app/mode', '/app/retired', '/early/a', '/early/b'].map((key) => [key, 'old']));
    await keys.delete('/app/retired');
    await keys.delete('/early/a');
    await keys.put('/app/mode', 'new');
    await etcd.etcdctl('snapshot', 'save', file);
    await keys.deletePrefix('/app/');

    expect(await run('diff', '--prefix', '/app/')).toContain('/app/mode');
    // The second run must not go on to the deletion in the file's history.
    for (const total of ['1 key to write', '0 keys to write']) {
      expect(await run('undelete', '--prefix', '/app/', '--yes')).toContain(total);
    }
    expect(await keys.values('/app/')).toEqual({ '/app/mode': 'new' });

    await keys.putAll(['/app/mode', '/app/stray'].map((key) => [key, 'wrong']));
    await run('rollback', '--prefix', '/app/', '--no-pin', '--yes');
    expect(await keys.values('/app/')).toEqual({ '/app/mode': 'new' });

    // Nothing below this prefix was lost after the file, so the deletion in it is meant.
    await run('undelete', '--prefix', '/early/', '--yes');
    expect(await keys.get('/early/a')).toBe('old');
  });
});
