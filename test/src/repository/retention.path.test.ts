import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { Keys, knownHistory, Repository, startBackedUpEtcd } from '../fixture/index.ts';

const KEEP_ONE_FULL = ['--garbage-collection-policy=LimitBased', '--max-backups=1', '--garbage-collection-grace=0'];

describe('retention', skipFor(missingServers()), () => {
  test('keeps a pinned revision and the newest chain, and removes the rest', async () => {
    const { repository, moments } = await knownHistory();
    const fulls = async (): Promise<number[]> => (await repository.fulls()).map(({ revision }) => revision);
    const pinned = String(moments.created.revision);
    const { id } = await repository.json<{ id: string }>(['pin', pinned, '--reason', 'before the upgrade']);
    await repository.json(['gc', 'apply', ...KEEP_ONE_FULL, '--yes']);
    expect(await fulls()).toEqual([1, moments.secondFull.revision]);
    await using old = await repository.boot(['--revision', pinned]);
    expect(await new Keys(old).moment()).toEqual(moments.created);

    expect((await repository.run(['unpin', id])).exitCode).toBe(0);
    await repository.json(['gc', 'apply', ...KEEP_ONE_FULL, '--yes']);
    expect(await fulls()).toEqual([moments.secondFull.revision]);
    await using newest = await repository.boot();
    expect(await new Keys(newest).moment()).toEqual(moments.head);
  });

  test('a named backup restores, and after gc --before no object has the deleted value', async () => {
    await using site = await startBackedUpEtcd();
    const { keys, repository } = site;
    const holders = async (): Promise<string[]> => {
      const found: string[] = [];
      for await (const { key } of repository.store.list('prod/t00000001/')) {
        if ((await repository.store.get(key)).includes('marked-value')) found.push(key);
      }
      return found;
    };
    const backUp = (name: string) => repository.json(['backup', '--name', name, '--endpoints', site.etcd.endpoint]);
    await keys.put('secret', 'marked-value');
    const deleted = await keys.delete('secret');
    await keys.put('version', 'old');
    await site.store();
    await backUp('before-upgrade');
    await keys.put('version', 'new');
    expect((await holders()).join()).toMatch(/\/delta\/.*\/full\//);

    await repository.json(['gc', 'apply', '--before', String(deleted), '--yes']);
    expect(await holders()).toEqual([]);
    await using restored = await repository.boot(['--snapshot', 'before-upgrade']);
    expect(await new Keys(restored).values()).toEqual({ version: 'old' });
  });

  test('gc --before a time between two single backups keeps the earlier one, and names the later revision', async () => {
    await using scratch = tempDir();
    await using etcd = await startEtcd();
    const [keys, repository] = [new Keys(etcd), new Repository(scratch.file('backups'))];
    await keys.put('secret', 'marked-value');
    await repository.json(['backup', '--endpoints', etcd.endpoint]);
    const revision = await keys.delete('secret');
    const time = new Date().toISOString();
    await repository.json(['backup', '--endpoints', etcd.endpoint]);
    const plan = await repository.json(['gc', 'plan', '--before', time]);
    expect(plan).toMatchObject({ before: { revision: revision - 1, uncertainTo: revision } });
    expect(JSON.stringify(plan)).toContain(`gc apply --before ${revision}@1`);
  });
});
