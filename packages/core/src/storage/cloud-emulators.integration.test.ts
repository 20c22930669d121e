import { randomBytes } from 'node:crypto';
import { writeFile } from 'node:fs/promises';
import { tempDir } from '@etcd-ops/local-servers';
import {
  missingAzurite,
  missingFakeGcs,
  skipFor,
  startAzurite,
  startFakeGcs,
  type LocalAzurite,
  type LocalFakeGcs,
} from '@etcd-ops/test-kit';
import {
  ContainerSASPermissions,
  generateBlobSASQueryParameters,
  StorageSharedKeyCredential,
} from '@azure/storage-blob';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { ObjectStore } from './common/object-store.ts';
import { openStore } from './open-store.ts';
import { describeObjectStore } from './testing/object-store-conformance.ts';
import { describeVersions } from './testing/versions-conformance.ts';

describe('Azurite', skipFor(missingAzurite()), () => {
  let azurite: LocalAzurite;
  const scratch = tempDir();
  beforeAll(async () => {
    azurite = await startAzurite(['backups']);
  });
  afterAll(async () => {
    await azurite?.[Symbol.asyncDispose]();
    await scratch.remove();
  });
  const openWith = async (values: object, bucket = 'backups'): Promise<ObjectStore> => {
    const file = scratch.file(`${randomBytes(8).toString('hex')}.json`);
    await writeFile(file, JSON.stringify(values));
    return await openStore({ provider: 'ABS', bucket, endpoint: azurite.endpoint, credentials: { file } });
  };
  const sasWith = (permissions: string): string =>
    generateBlobSASQueryParameters(
      {
        version: '2026-02-06',
        containerName: 'backups',
        permissions: ContainerSASPermissions.parse(permissions),
        expiresOn: new Date(Date.now() + 86_400_000),
      },
      new StorageSharedKeyCredential(azurite.account, azurite.key),
    ).toString();

  describeObjectStore('ABS', async () => {
    const { endpoint, credentials: directory } = azurite;
    return await openStore({
      provider: 'ABS',
      bucket: 'backups',
      prefix: 'a/folder',
      endpoint,
      credentials: { directory },
    });
  });

  test('a SAS with the permissions of the manual does all, and one for reading writes nothing', async () => {
    const writer = await openWith({ storageAccount: azurite.account, sasToken: `?${sasWith('rwdl')}` });
    const body = randomBytes(6_000_000);
    await writeFile(scratch.file('large'), body);
    await writer.putFile('sas/large', scratch.file('large'));
    expect(await writer.put('sas/a=2Eb', Buffer.from('x'), { ifAbsent: true })).toBe('created');
    const sas = sasWith('rl');
    const reader = await openWith({
      connectionString: `BlobEndpoint=${azurite.endpoint};SharedAccessSignature=${sas}`,
    });
    expect((await reader.get('sas/large')).equals(body)).toBe(true);
    await expect(reader.put('sas/b', Buffer.from('x'))).rejects.toMatchObject({ code: 'STORE_DENIED' });
    await writer.delete(['sas/large']);
    expect((await Array.fromAsync(reader.list('sas/'))).map(({ key }) => key)).toEqual(['sas/a=2Eb']);
  });

  test('a wrong key and a missing container are named', async () => {
    const wrong = await openWith({ storageKey: btoa('another key'), storageAccount: azurite.account });
    await expect(wrong.stat('a')).rejects.toMatchObject({
      code: 'STORE_DENIED',
      remedy: expect.stringContaining('key'),
    });
    const missing = await openWith({ storageKey: azurite.key, storageAccount: azurite.account }, 'missing');
    await expect(missing.stat('a')).rejects.toMatchObject({ code: 'STORE_NO_BUCKET' });
  });

  test('without versioning, a blob is its own only version', async () => {
    const store = await openWith({ storageKey: azurite.key, storageAccount: azurite.account });
    await store.put('plain/a', Buffer.from('x'));
    const [version] = await store.versions!.ofKey('plain/a');
    expect(version).toMatchObject({ isCurrent: true, bytes: 1 });
    expect(Buffer.concat(await Array.fromAsync(store.versions!.stream('plain/a', version!.versionId))).toString()).toBe(
      'x',
    );
    expect(await store.bucketFacts!()).toMatchObject({ versioning: 'off', objectLock: { enabled: false } });
  });
});

describe('fake-gcs-server', skipFor(missingFakeGcs()), () => {
  let server: LocalFakeGcs;
  beforeAll(async () => {
    server = await startFakeGcs(['backups'], { versioned: ['versions'] });
  });
  afterAll(async () => await server?.[Symbol.asyncDispose]());
  const open = async (bucket: string): Promise<ObjectStore> =>
    await openStore({ provider: 'GCS', bucket, prefix: 'a/folder', endpoint: server.endpoint, partsInFlightMax: 1 });

  describeObjectStore('GCS', async () => await open('backups'));
  describeVersions('GCS', async () => await open('versions'), { deletions: 'time' });

  test('a missing bucket is named', async () => {
    const missing = await open('missing');
    await expect(Array.fromAsync(missing.list(''))).rejects.toMatchObject({ code: 'STORE_NO_BUCKET' });
    await expect(missing.put('a', Buffer.from('x'))).rejects.toMatchObject({ code: 'STORE_NO_BUCKET' });
  });
});
