import { FOREIGN_ANSWERS } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { ObjectStore } from '../common/object-store.ts';
import { BUCKET, ImitatedS3 } from '../testing/imitated-s3.ts';

/** Two parts. */
const LARGE = Buffer.alloc(5 * 1024 * 1024 + 1, 7);
const DAY_MS = 86_400_000;

let service: ImitatedS3;
let store: ObjectStore;
beforeEach(async () => {
  service = await ImitatedS3.start();
  store = await service.open({}, { clock: { now: () => 0, sleep: () => Promise.resolve() } });
  await store.put('there', Buffer.from('x'));
  service.server
    .bucket(BUCKET)
    .uploads.set('left', { uploadId: 'left', key: 'left', startedAtMs: 0, parts: new Map() });
});
afterEach(async () => await service[Symbol.asyncDispose]());

const upload = async (): Promise<unknown> =>
  await store.putStream(
    'large',
    (async function* () {
      yield LARGE;
    })(),
    { bytesMax: LARGE.length },
  );
/** Two days after the upload began, so that the sweep lists its parts. */
const sweep = async (): Promise<unknown> => await store.sweepAbandoned!('', { olderThanMs: DAY_MS, nowMs: 2 * DAY_MS });

/** Every request that a repository sends, with the operation that causes it. */
const REQUESTS: Readonly<Record<string, () => Promise<unknown>>> = {
  PutObject: async () => await store.put('new', Buffer.from('x')),
  GetObject: async () => await store.get('there'),
  HeadObject: async () => await store.stat('there'),
  ListObjectsV2: async () => await Array.fromAsync(store.list('')),
  DeleteObjects: async () => await store.delete(['there']),
  CreateMultipartUpload: upload,
  UploadPart: upload,
  CompleteMultipartUpload: upload,
  ListMultipartUploads: sweep,
  ListParts: sweep,
  AbortMultipartUpload: sweep,
};

describe.each(Object.keys(REQUESTS))('%s', (operation) => {
  test.each(Object.keys(FOREIGN_ANSWERS))('does not accept %s as an answer of S3', async (name) => {
    const effect = { kind: 'foreign-answer', answer: FOREIGN_ANSWERS[name]! } as const;
    service.server.faults.add({ operation, times: Infinity, effect });
    service.server.seen.length = 0;
    await expect(REQUESTS[operation]!()).rejects.toMatchObject({
      code: 'STORE_FAILED',
      message: expect.stringMatching(
        /failed at S3 backups at http:\/\/127\.0\.0\.1:\d+: the response did not come from an object store: /,
      ),
    });
    // A wrong address is reported soon, after a few attempts in case a gateway is being restarted.
    expect(service.server.count(operation)).toBeGreaterThanOrEqual(3);
    expect(service.server.count(operation)).toBeLessThanOrEqual(operation === 'UploadPart' ? 6 : 3);
    service.server.faults.clear();
    expect((await Array.fromAsync(store.list(''))).map(({ key }) => key)).toEqual(['there']);
  });

  test('continues after one foreign answer among its own', async () => {
    for (const answer of Object.values(FOREIGN_ANSWERS)) {
      service.server.faults.add({ operation, effect: { kind: 'foreign-answer', answer } });
      await REQUESTS[operation]!();
      await store.put('there', Buffer.from('x'));
      service.server
        .bucket(BUCKET)
        .uploads.set('left', { uploadId: 'left', key: 'left', startedAtMs: 0, parts: new Map() });
    }
    expect(service.server.faults.left).toBe(0);
  });
});

test.each(['PutObject', 'UploadPart', 'GetObject', 'HeadObject'])('%s fails without an ETag', async (operation) => {
  service.server.faults.add({ operation, times: Infinity, effect: { kind: 'without-header', name: 'etag' } });
  await expect(REQUESTS[operation]!()).rejects.toMatchObject({
    code: 'STORE_FAILED',
    message: expect.stringContaining('without the header etag'),
  });
});

test('a foreign answer gives no bucket settings', async () => {
  const operations = ['GetBucketVersioning', 'GetObjectLockConfiguration', 'GetBucketLifecycleConfiguration'];
  for (const answer of Object.values(FOREIGN_ANSWERS)) {
    for (const operation of operations) {
      service.server.faults.add({ operation, times: 3, effect: { kind: 'foreign-answer', answer } });
    }
    const { unreadable, clockAheadMs: _, ...facts } = await store.bucketFacts!();
    expect(facts).toEqual({});
    expect(unreadable).toHaveLength(3);
    service.server.faults.clear();
  }
});

test('a 404 web page does not mean a missing object, nor a redirection a bucket in another region', async () => {
  const html = { 'content-type': 'text/html' };
  const notFound = { status: 404, headers: html, body: Buffer.from('default backend - 404') };
  service.server.faults.add({ operation: 'GetObject', times: 3, effect: { kind: 'foreign-answer', answer: notFound } });
  await expect(store.get('there')).rejects.toMatchObject({ code: 'STORE_FAILED' });
  const headers = { location: 'https://sso.example.com/login?token=secret' };
  const signIn = { status: 302, headers, body: Buffer.alloc(0) };
  service.server.faults.add({ times: 3, effect: { kind: 'foreign-answer', answer: signIn } });
  await expect(store.get('there')).rejects.toMatchObject({
    code: 'STORE_FAILED',
    message: expect.stringMatching(/a redirect to https:\/\/sso\.example\.com$/),
  });
});
