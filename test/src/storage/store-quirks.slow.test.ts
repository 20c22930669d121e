import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, request, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { requireWritableStore } from '@etcd-ops/actions/check';
import { openStore } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { startS3Bucket } from '../fixture/s3-bucket.ts';

type Quirk = (body: string, asked: IncomingMessage) => string;

/** Opens the mock S3 server through a proxy that rewrites its response bodies. */
async function openWith(quirk: Quirk, owned: AsyncDisposableStack) {
  const s3 = owned.use(await startS3Bucket());
  const proxy = createServer((asked, reply) => {
    const relay = async (answer: IncomingMessage): Promise<void> => {
      const body = Buffer.from(quirk((await buffer(answer)).toString('latin1'), asked), 'latin1');
      if (body.length > 0 && 'content-length' in answer.headers) answer.headers['content-length'] = `${body.length}`;
      reply.writeHead(answer.statusCode!, answer.headers).end(body);
    };
    const { method, headers, url } = asked;
    asked.pipe(request(s3.spec.endpoint, { method, headers, path: url }, (answer) => void relay(answer)));
  });
  await once(owned.use(proxy).listen(0, '127.0.0.1'), 'listening');
  const spec = { ...s3.spec, endpoint: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}` };
  const store = await openStore(spec);
  owned.defer(async () => await store.close?.());
  const probe = () => requireWritableStore(store, { cluster: 'prod', spec, signal: new AbortController().signal });
  return { store, probe, bucket: s3.bucket, server: s3.server };
}

const ENTRY = /<Contents>.*?<\/Contents>/g;

test.for<[string, Quirk, string]>([
  [
    'gives wrong bytes for the end of an object',
    (body, { headers }) => (headers.range?.startsWith('bytes=-') === true ? 'x'.repeat(body.length) : body),
    'differs from the data written',
  ],
  [
    'hides further pages',
    (body) => body.replace('<IsTruncated>true', '<IsTruncated>false'),
    'missing from the listing',
  ],
  ['lists wrong sizes', (body) => body.replaceAll('<Size>', '<Size>1'), 'missing from the listing'],
  [
    'lists nothing after a key',
    (body, { url }) => (url!.includes('start-after') ? body.replaceAll(ENTRY, '') : body),
    'missing from the listing',
  ],
])('the probe refuses a store that %s', async ([, quirk, reason]) => {
  await using owned = new AsyncDisposableStack();
  const { probe, bucket } = await openWith(quirk, owned);
  await expect(probe()).rejects.toThrow(reason);
  expect(bucket.keys()).toEqual([]);
});

test.for(['CreateMultipartUpload', 'UploadPart', 'CompleteMultipartUpload'])(
  'the probe refuses a store that fails %s, and leaves nothing there',
  async (operation) => {
    await using owned = new AsyncDisposableStack();
    const { probe, bucket, server } = await openWith((body) => body, owned);
    await probe();
    expect(server.seen.map((one) => one.operation)).toContain(operation);
    expect(bucket.keys()).toEqual([]);

    server.faults.add({ operation, times: Infinity, effect: { kind: 'refuse', status: 400, code: 'InvalidArgument' } });
    await expect(probe()).rejects.toThrow(/multipart upload.*InvalidArgument/);
    expect([...bucket.keys(), ...bucket.uploads.keys()]).toEqual([]);
  },
);

test('the probe accepts a bucket with Object Lock', async () => {
  await using owned = new AsyncDisposableStack();
  const { probe, bucket } = await openWith((body) => body, owned);
  bucket.defaultLock = { days: 1, mode: 'COMPLIANCE' };
  await expect(probe()).resolves.toBeInstanceOf(Array);
});

test('the probe accepts a store that lists backwards, and warns of versions that stay', async () => {
  await using owned = new AsyncDisposableStack();
  const { probe, bucket } = await openWith((body) => {
    const entries = body.match(ENTRY);
    return body.replaceAll(ENTRY, () => entries!.pop()!);
  }, owned);
  bucket.versioning = 'Enabled';
  expect((await probe()).map(({ en }) => en).join()).toContain('grows for ever');
});

test("an upload in parts accepts rclone's name for its first answer", async () => {
  await using owned = new AsyncDisposableStack();
  const { store, bucket } = await openWith((body) => body.replaceAll(/(InitiateMultipartUpload)Result/g, '$1'), owned);
  const body = randomBytes(6_000_000);
  await store.putStream('full', Readable.from([body]), { bytesMax: body.length });
  expect(body.equals(bucket.object('full')!.body)).toBe(true);
});

test('a short object is read whole from a store that refuses a longer end, as rclone does', async () => {
  await using s3 = await startS3Bucket();
  const store = await openStore(s3.spec);
  await store.put('delta', Buffer.from('short'));
  s3.server.faults.add({ operation: 'GetObject', effect: { kind: 'refuse', status: 416, code: 'InvalidRange' } });
  expect(String(await store.get('delta', { offset: -224 }))).toBe('short');
});
