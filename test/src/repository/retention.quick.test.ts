import { missingServers, skipFor } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { Keys, knownHistory } from '../fixture/index.ts';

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
});
