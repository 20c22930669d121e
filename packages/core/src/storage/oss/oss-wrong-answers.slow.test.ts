import { FOREIGN_ANSWERS, OssServer, type OssAccount } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { ObjectStore } from '../common/object-store.ts';
import { RemoteStore } from '../remote/remote-store.ts';
import { retryingBucket } from '../remote/retrying-bucket.ts';
import { OssCredentialChain } from './oss-credentials.ts';
import { openOssBucket } from './oss-open.ts';

const account: OssAccount = { accessKeyId: 'LTAI0123456789', accessKeySecret: 'the-secret-of-this-test' };
/** Two parts. */
const LARGE = Buffer.alloc(1024 * 1024 + 1, 7);
const DAY_MS = 86_400_000;

let server: OssServer;
let store: ObjectStore;
const leaveUpload = (): void => {
  server.bucket('bak-bucket').uploads.set('left', { uploadId: 'left', key: 'left', startedAtMs: 0, parts: new Map() });
};
beforeEach(async () => {
  server = await OssServer.start({ accounts: [account], buckets: ['bak-bucket'] });
  const source = { name: 'the test', read: async () => ({ ...account, endpoint: server.endpoint }) };
  const bucket = await openOssBucket(
    { provider: 'OSS', bucket: 'bak-bucket' },
    { chain: new OssCredentialChain([source]) },
  );
  const clock = { now: () => 0, sleep: () => Promise.resolve() };
  const retrying = retryingBucket(bucket, { deadlineMs: 30_000, clock, random: Math.random });
  store = new RemoteStore(retrying, { prefix: '', partBytes: 1024 * 1024, partsInFlightMax: 2 });
  await store.put('there', Buffer.from('x'));
  leaveUpload();
});
afterEach(async () => {
  await store.close?.();
  await server.close();
});

async function* large(): AsyncGenerator<Buffer> {
  yield LARGE;
}
const upload = async (): Promise<unknown> => await store.putStream('large', large(), { bytesMax: LARGE.length });
/** Two days after the upload began, so that the sweep lists its parts. */
const sweep = async (): Promise<unknown> => await store.sweepAbandoned!('', { olderThanMs: DAY_MS, nowMs: 2 * DAY_MS });

/** Every request that a repository sends, with the operation that causes it. */
const REQUESTS: Readonly<Record<string, () => Promise<unknown>>> = {
  PutObject: async () => await store.put('new', Buffer.from('x')),
  GetObject: async () => await store.get('there'),
  HeadObject: async () => await store.stat('there'),
  ListObjectsV2: async () => await Array.fromAsync(store.list('')),
  DeleteMultipleObjects: async () => await store.delete(['there']),
  InitiateMultipartUpload: upload,
  UploadPart: upload,
  CompleteMultipartUpload: upload,
  ListMultipartUploads: sweep,
  ListParts: sweep,
  AbortMultipartUpload: sweep,
  GetBucketWorm: async () => await store.objectLock!('there'),
  GetBucketVersioning: async () => await store.bucketFacts!(),
};

describe.each(Object.keys(REQUESTS))('%s', (operation) => {
  test.each(Object.keys(FOREIGN_ANSWERS))('does not accept %s as an answer of OSS', async (name) => {
    const effect = { kind: 'foreign-answer', answer: FOREIGN_ANSWERS[name]! } as const;
    server.faults.add({ operation, times: Infinity, effect });
    await expect(REQUESTS[operation]!()).rejects.toMatchObject({
      code: 'STORE_FAILED',
      message: expect.stringMatching(
        / failed at OSS bak-bucket at http:.*: the response did not come from an object store: /,
      ),
    });
    server.faults.clear();
    expect((await Array.fromAsync(store.list(''))).map(({ key }) => key)).toEqual(['there']);
    await REQUESTS[operation]!();
  });

  test('continues after one foreign answer among its own', async () => {
    for (const answer of Object.values(FOREIGN_ANSWERS)) {
      server.faults.add({ operation, effect: { kind: 'foreign-answer', answer } });
      await REQUESTS[operation]!();
      await store.put('there', Buffer.from('x'));
      leaveUpload();
    }
    expect(server.faults.left).toBe(0);
  });
});

test.each(['PutObject', 'UploadPart', 'GetObject', 'HeadObject'])('%s fails without an ETag', async (operation) => {
  server.faults.add({ operation, times: Infinity, effect: { kind: 'without-header', name: 'etag' } });
  await expect(REQUESTS[operation]!()).rejects.toMatchObject({
    code: 'STORE_FAILED',
    message: expect.stringContaining('without the header etag'),
  });
});

test('a 404 web page does not mean that the object is missing', async () => {
  const notFound = { status: 404, headers: {}, body: Buffer.from('default backend - 404') };
  server.faults.add({ operation: 'GetObject', times: 3, effect: { kind: 'foreign-answer', answer: notFound } });
  await expect(store.get('there')).rejects.toMatchObject({ code: 'STORE_FAILED' });
});
