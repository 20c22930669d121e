import { missingMinio, skipFor, startMinio, type LocalMinio } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ObjectStore } from '../common/object-store.ts';
import { openStore } from '../open-store.ts';
import { describeLocks, describeVersions } from '../testing/versions-conformance.ts';

describe('MinIO', skipFor(missingMinio()), () => {
  let minio: LocalMinio;
  beforeAll(async () => {
    minio = await startMinio();
    await minio.mc('mb', '--with-versioning', 'minio/versioned');
    await minio.mc('mb', '--with-lock', 'minio/locked');
  }, 120_000);
  afterAll(async () => await minio[Symbol.asyncDispose]());

  const open = async (bucket: string): Promise<ObjectStore> =>
    await openStore({
      provider: 'S3',
      bucket,
      prefix: 'a/folder',
      endpoint: minio.endpoint,
      credentials: { directory: minio.root.directory },
    });

  describeVersions('MinIO', async () => await open('versioned'), { deletions: 'marker' });
  describeLocks('MinIO', async () => await open('locked'));

  test(
    'three pages of versions are listed once, also where a page ends inside a key',
    { timeout: 240_000 },
    async () => {
      const store = await open('versioned');
      const keys = Array.from({ length: 1100 }, (_, at) => `many/${10_000 + at}`);
      const split = keys[497]!;
      await Promise.all(keys.filter((key) => key !== split).map((key) => store.put(key, Buffer.alloc(1))));
      const sizes = Array.from({ length: 12 }, (_, at) => at + 1);
      for (const bytes of sizes) await store.put(split, Buffer.alloc(bytes));
      await store.delete(keys);
      const histories = await Array.fromAsync(store.versions!.list('many/'));
      expect(histories.map(({ key }) => key)).toEqual(keys);
      expect(histories[497]!.versions.map(({ bytes }) => bytes)).toEqual([...sizes, 0]);
    },
  );
});
