import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { partsFor } from '../remote/multipart-upload.ts';
import { RemoteStore } from '../remote/remote-store.ts';
import { ImitatedS3 } from '../testing/imitated-s3.ts';
import { S3Bucket } from './s3-bucket.ts';

const [MEBIBYTE, GIBIBYTE] = [1024 ** 2, 1024 ** 3];
const DEFAULTS = { partBytes: 5 * MEBIBYTE, partsInFlightMax: 5 };

let service: ImitatedS3;
beforeEach(async () => {
  service = await ImitatedS3.start();
  // Scaleway's number of parts, and R2's rule for their sizes.
  service.server.partRules = { partsMax: 1_000, partBytesMin: 5 * MEBIBYTE, areEqual: true };
});
afterEach(async () => await service[Symbol.asyncDispose]());

test('an object of more than 1,000 parts of the wanted size is stored on a server that allows 1,000', async () => {
  // The smallest part is reduced on both sides, so that 1,000 parts are megabytes instead of gigabytes.
  service.server.partRules.partBytesMin = 1;
  const bucket = new S3Bucket(service.spec());
  bucket.limits.partBytesMin = 1;
  const store = new RemoteStore(bucket, { prefix: '', partBytes: 4096, partsInFlightMax: 5 });
  const body = randomBytes(1_000 * 4096 + 1);
  await store.putStream('large', Readable.from([body]), { bytesMax: body.length });
  expect((await store.get('large')).equals(body)).toBe(true);
});

test('a stream that may reach 8 GiB is sent in parts of which 1,000 would suffice', async () => {
  const store = await service.open();
  const body = randomBytes(17 * MEBIBYTE);
  await store.putStream('large', Readable.from([body]), { bytesMax: 8 * GIBIBYTE });
  expect(service.server.count('UploadPart')).toBe(3);
  expect((await store.get('large')).equals(body)).toBe(true);
});

test.for([1, 4.9, 5, 8, 13, 33, 64, 100])('the parts of %d GiB fit the limit, and need 64 MiB or one part', (size) => {
  const { partBytes, partsInFlightMax } = partsFor(size * GIBIBYTE, DEFAULTS, new S3Bucket(service.spec()).limits);
  expect(partBytes * 1_000).toBeGreaterThanOrEqual(size * GIBIBYTE);
  expect(partBytes * partsInFlightMax).toBeLessThanOrEqual(Math.max(64 * MEBIBYTE, size * 1.03 * MEBIBYTE));
  expect(partsInFlightMax).toBeGreaterThanOrEqual(size <= 8 ? 5 : 1);
});

test('settings that ask for more memory keep their parallel parts', () => {
  const wanted = { partBytes: 100 * MEBIBYTE, partsInFlightMax: 8 };
  expect(partsFor(8 * GIBIBYTE, wanted, new S3Bucket(service.spec()).limits)).toEqual(wanted);
});
