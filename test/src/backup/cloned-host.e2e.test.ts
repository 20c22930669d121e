import { cp } from 'node:fs/promises';
import { openStore, readInventory } from '@etcd-ops/core';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { Keys, Repository, startCli, startS3Bucket } from '../fixture/index.ts';
import { untilRestorable } from '../fixture/repository.ts';

test(
  'a copy of a host adds nothing to the timeline of its origin, as a clone or as an older disk',
  skipFor(missingServers()),
  async () => {
    await using scratch = tempDir();
    await using s3 = await startS3Bucket();
    await using founder = await startEtcd();
    const seed = new Repository(scratch.file('seed'));
    await new Keys(founder).put('shared', 'by both');
    await seed.backUp(founder);
    await using real = await seed.boot();
    await using copy = await seed.boot();
    const store = await openStore(s3.spec);
    const start = (disk: string, { endpoint }: { endpoint: string }) =>
      startCli(
        ['snapshot', ...s3.flags, '--cluster-name', 'prod', '--endpoints', endpoint, '--state-dir', scratch.file(disk)],
        {
          env: { ETCD_OPS_DELTA_SNAPSHOT_PERIOD: '1s', ETCD_OPS_WRITER_RENEW_MS: '3000' },
        },
      );

    await using before = start('origin', real);
    await untilRestorable(store, 'prod', 2);
    await before.stop();
    for (const disk of ['clone', 'older']) await cp(scratch.file('origin'), scratch.file(disk), { recursive: true });
    await using origin = start('origin', real);
    await untilRestorable(store, 'prod', await new Keys(real).put('real', 'x'));
    for (const key of ['a', 'b', 'c']) await new Keys(copy).put(key, 'of the copy');
    await using clone = start('clone', copy);
    await clone.until(() => clone.errors().includes('one of the two hosts is a clone'));
    await Promise.all([clone.stop(), origin.stop()]);

    // Without the store, the older disk captures its own rows for revisions that the repository has.
    const accounts = s3.server.accounts.splice(0);
    await using older = start('older', copy);
    await older.until(() => older.errors().includes('capture continues into NATS'));
    s3.server.accounts.push(...accounts);
    await older.until(() => older.errors().includes('state-outdated'));
    await untilRestorable(store, 'prod', 5);
    await untilRestorable(store, 'prod', await new Keys(copy).put('d', 'after the revert'));
    const { timelines } = await readInventory(store, 'prod');
    expect(timelines.map(({ deltas }) => deltas.map(({ last }) => last))).toEqual([[3], [6]]);
  },
);
