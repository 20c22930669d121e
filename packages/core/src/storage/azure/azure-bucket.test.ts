import { writeFile } from 'node:fs/promises';
import { AzureServer } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { describeError } from '../../base/errors.ts';
import { listFolders } from '../common/list-folders.ts';
import { storeAsOf } from '../common/store-as-of.ts';
import { imitateAzure } from '../testing/imitated-clouds.ts';
import { parseBlobs } from './azure-list.ts';

test('every write has its MD5 and its encryption scope', async () => {
  await using service = await imitateAzure();
  const store = await service.open({ sse: { mode: 'KMS', kmsKeyId: 'scope' } });
  await store.put('small', Buffer.from('x'));
  await writeFile(service.directory.file('large'), Buffer.alloc(6_000_000));
  await store.putFile('large', service.directory.file('large'));
  const writes = service.server.seen.filter(({ method }) => method === 'PUT');
  expect(writes.map(({ headers }) => headers['x-ms-encryption-scope'])).toEqual(['scope', 'scope', 'scope', 'scope']);
  const checked = writes.filter(({ headers }) => 'content-md5' in headers || 'x-ms-blob-content-md5' in headers);
  expect(checked.map(({ operation }) => operation)).toEqual(['PutBlob', 'PutBlock', 'PutBlock']);
});

test('a changed SAS is sent with the next request, and no message shows it', async () => {
  await using service = await imitateAzure();
  const store = await service.open();
  await store.stat('a');
  await writeFile(
    service.directory.file('azure.json'),
    JSON.stringify({ storageAccount: 'account', sasToken: 'sv=1&sig=se%2Bcret' }),
  );
  const message = 'Signature se+cret or se%2Bcret did not match.';
  service.server.faults.add({ effect: { kind: 'refuse', status: 403, code: 'AuthenticationFailed', message } });
  const error: unknown = await store.get('a').catch((thrown: unknown) => thrown);
  expect(service.server.seen.at(-1)!.url).toContain('sig=se%2Bcret');
  expect(describeError(error)).toContain('Signature *** or *** did not match');
});

test('a refused signature is blamed on the clock if that is far off', async () => {
  await using service = await imitateAzure();
  await using ahead = await AzureServer.start({ clock: () => Date.now() + 3_600_000 });
  ahead.faults.add({ effect: { kind: 'refuse', status: 403, code: 'AuthenticationFailed' } });
  await expect((await service.open({ endpoint: ahead.endpoint })).stat('a')).rejects.toMatchObject({
    code: 'STORE_CLOCK_SKEW',
  });
});

test('settings that only the management API shows are reported as unknown', async () => {
  await using service = await imitateAzure();
  const store = await service.open();
  const unknown = await store.bucketFacts!();
  expect(unknown.versioning).toBeUndefined();
  expect(unknown.lifecycle).toBeUndefined();
  expect(unknown.unreadable).toHaveLength(2);
  service.server.objects.keepsVersions = true;
  expect(await store.bucketFacts!()).toMatchObject({
    versioning: 'on',
    objectLock: { enabled: true, isDefaultUnknown: true },
  });
});

test('a list leaves out directories, and is not taken from the list of containers', () => {
  const blob = (name: string, type: string): string =>
    `<Blob><Name>${name}</Name><Properties><Last-Modified>Tue, 01 Dec 2026 08:00:00 GMT</Last-Modified><ResourceType>${type}</ResourceType><Content-Length>0</Content-Length></Properties></Blob>`;
  const parse = (inner: string): unknown =>
    parseBlobs({
      status: 200,
      headers: {},
      body: Buffer.from(
        `\uFEFF<?xml version="1.0"?><EnumerationResults ContainerName="b">${inner}</EnumerationResults>`,
      ),
    });
  expect(
    parse(`<Blobs>${blob('a', 'directory')}${blob('a/b&amp;c', 'file')}</Blobs><NextMarker>2!8!x</NextMarker>`),
  ).toEqual({
    objects: [{ key: 'a/b&c', bytes: 0, modifiedAtMs: Date.UTC(2026, 11, 1, 8) }],
    next: '2!8!x',
  });
  expect(parse('<Blobs /><NextMarker>more</NextMarker>')).toEqual({ objects: [], next: 'more' });
  expect(() => parse('<Containers /><NextMarker />')).toThrow('a list without blobs');
});

test('every folder is found in an account with a hierarchical namespace, which does not list in byte order', async () => {
  await using service = await imitateAzure();
  service.server.useHierarchicalNamespace();
  service.server.pageSize = 2;
  const store = await service.open({ prefix: 'fleet' });
  for (const key of ['prod/a', 'prod/b', 'prod/c', 'prod-eu/a', 'prod.us/a', 'readme', 'stage/a']) {
    service.server.objects.write({ key: `fleet/${key}`, body: Buffer.from('x') }, 1);
  }
  expect((await listFolders(store, '')).toSorted()).toEqual(['prod', 'prod-eu', 'prod.us', 'stage']);
});

test('the id of a version shows a reader that the account has versioning', async () => {
  await using service = await imitateAzure();
  Object.assign(service.server, { allowsVersionLocks: false }).objects.keepsVersions = true;
  service.server.objects.write({ key: 'a', body: Buffer.from('x') }, 1);
  expect((await (await storeAsOf(await service.open(), 2)).get('a')).toString()).toBe('x');
});

test('the remedy for broken JSON shows the fields of Azure', async () => {
  await using service = await imitateAzure();
  await writeFile(service.directory.file('azure.json'), '{"storageAccount": ');
  await expect(service.open()).rejects.toMatchObject({ remedy: expect.stringContaining('"storageKey"') });
});
