import { displacedStore, findDispute, openStore, readInventory } from '@etcd-ops/core';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { test } from 'vitest';
import { Keys, Repository, startS3Bucket, UserShell } from '../fixture/index.ts';
import { untilRestorable } from '../fixture/repository.ts';

test.concurrent.for(['displaced host', 'new writer'] as const)(
  'two etcds under one host name are both backed up, until a printed command chooses the %s',
  { ...skipFor(missingServers()), timeout: 600_000 },
  async (choice, { expect }) => {
    await using scratch = tempDir();
    await using s3 = await startS3Bucket();
    await using founder = await startEtcd();
    const seed = new Repository(scratch.file('seed'));
    await new Keys(founder).put('shared', 'by both');
    await seed.backUp(founder);
    await using real = await seed.boot();
    await using copy = await seed.boot();
    const store = await openStore(s3.spec);
    const flags = [...s3.flags, '--cluster-name', 'prod'];
    const start = (disk: string, { endpoint }: { endpoint: string }) =>
      new UserShell(scratch.file(disk)).start(['snapshot', '--standby', ...flags, '--endpoints', endpoint], {
        env: { ETCD_OPS_DELTA_SNAPSHOT_PERIOD: '1s', ETCD_OPS_WRITER_RENEW_MS: '10000' },
      });
    const desk = new UserShell(scratch.file('desk'));
    const restore = (name: string, ...more: string[]) =>
      desk.run(['restore', ...flags, '--data-dir', name, '-o', 'json', ...more]);
    const restoredRevision = async (name: string, ...more: string[]): Promise<unknown> => {
      const { exitCode, stdout, stderr } = await restore(name, ...more);
      return exitCode === 0 ? (JSON.parse(stdout) as { revision: number }).revision : stderr;
    };
    const readDispute = async () => findDispute(await readInventory(store, 'prod'));

    await using before = start('origin', real);
    await untilRestorable(store, 'prod', 2);
    await before.stop();
    await using clone = start('clone', copy);
    await untilRestorable(store, 'prod', await new Keys(copy).put('copy', 'x'));
    await using origin = start('origin', real);
    await origin.until(async () => (await readDispute()) !== undefined);
    for (const key of ['a', 'b', 'c']) await new Keys(real).put(key, 'while displaced');
    await untilRestorable(await openStore(displacedStore(s3.spec, 'prod', 1)), 'prod', 5);
    // Now this etcd no longer shows that it differs from the end of the backups.
    await new Keys(real).compact(5);

    const asked = await desk.run(['restore', ...flags, '--data-dir', 'asked']);
    expect(asked.exitCode).toBe(5);
    expect(await restoredRevision('apart', ...asked.stderr.match(/--destination\s+\S+/)![0].split(/\s+/))).toBe(5);
    const [forHost, forRival] = asked.stderr.match(/etcd-ops unpin [^`\n]+/g)!;
    const isHost = choice === 'displaced host';
    expect(await desk.paste(isHost ? forHost : forRival!).result).toMatchObject({ exitCode: 0 });

    await (isHost ? origin : clone).until(async () => (await readDispute()) === undefined);
    await new Keys(isHost ? copy : real).put('lost', 'x');
    const revision = await new Keys(isHost ? real : copy).put('won', 'x');
    await untilRestorable(store, 'prod', revision);
    expect(await restoredRevision('settled')).toBe(revision);
    await (isHost ? clone : origin).printed('writes nothing to the repository');
  },
);
