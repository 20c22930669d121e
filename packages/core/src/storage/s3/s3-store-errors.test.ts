import { mkdir, rename, symlink, writeFile } from 'node:fs/promises';
import { once } from 'node:events';
import { createServer as createHttpServer } from 'node:http';
import { createServer, type AddressInfo } from 'node:net';
import { join } from 'node:path';
import { inspect } from 'node:util';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { EtcdOpsError } from '../../base/errors.ts';
import { storeFailure } from '../common/store-failures.ts';
import type { S3StoreSpec } from '../common/store-spec.ts';
import type { RemoteBucket } from '../remote/remote-bucket.ts';
import { retryingBucket } from '../remote/retrying-bucket.ts';
import { readS3Failure } from './s3-errors.ts';
import { ACCOUNT, BUCKET, ImitatedS3 } from '../testing/imitated-s3.ts';

const HOUR_MS = 3_600_000;
const KEYS = { accessKeyID: ACCOUNT.accessKeyId, secretAccessKey: ACCOUNT.secretAccessKey };
const TOKEN = 'a-secret-session-token';

let fixture: ImitatedS3;
let serverAheadMs = 0;
beforeAll(async () => {
  fixture = await ImitatedS3.start({ clock: () => Date.now() + serverAheadMs });
});
afterAll(async () => await fixture[Symbol.asyncDispose]());
beforeEach(async () => {
  serverAheadMs = 0;
  fixture.server.accounts = [ACCOUNT];
  await fixture.writeCredentials(KEYS);
});
afterEach(() => fixture.server.faults.clear());

/** Returns every part of an error that might be printed. */
async function failureOf(spec: Partial<S3StoreSpec>): Promise<EtcdOpsError> {
  const store = await fixture.open({ retryDeadlineMs: 0, ...spec });
  const error: unknown = await store.put('prod/object', Buffer.from('x')).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(EtcdOpsError);
  const told = inspect(error, { depth: 20, showHidden: true, getters: true }) + JSON.stringify(error);
  for (const secret of [ACCOUNT.secretAccessKey, 'wrong-secret', TOKEN, 'Signature=']) {
    expect(told).not.toContain(secret);
  }
  return error as EtcdOpsError;
}

describe('errors are explained without a secret', () => {
  test('no such bucket', async () => {
    expect(await failureOf({ bucket: 'nowhere' })).toMatchObject({
      code: 'STORE_NO_BUCKET',
      message: expect.stringMatching(/^Writing prod\/object failed at S3 nowhere at http/),
    });
  });

  test('a wrong secret, an unknown key, an expired or wrong token', async () => {
    await fixture.writeCredentials({ ...KEYS, secretAccessKey: 'wrong-secret' });
    expect(await failureOf({})).toMatchObject({
      code: 'STORE_CREDENTIALS',
      message: expect.stringMatching(/SignatureDoesNotMatch/),
    });
    await fixture.writeCredentials({ ...KEYS, accessKeyID: 'AKIDUNKNOWN' });
    expect(await failureOf({})).toMatchObject({
      code: 'STORE_CREDENTIALS',
      message: expect.stringMatching(/InvalidAccessKeyId/),
    });
    await fixture.writeCredentials({ ...KEYS, sessionToken: TOKEN });
    expect(await failureOf({})).toMatchObject({
      code: 'STORE_CREDENTIALS',
      message: expect.stringMatching(/InvalidToken/),
    });
    fixture.server.accounts = [{ ...ACCOUNT, sessionToken: TOKEN, expiresAtMs: Date.now() - 1 }];
    expect(await failureOf({})).toMatchObject({
      code: 'STORE_CREDENTIALS',
      remedy: expect.stringMatching(/session token has expired/),
    });
  });

  test('a server that quotes secrets in its messages', async () => {
    const message = `You sent ${ACCOUNT.secretAccessKey}, did you not?`;
    fixture.server.faults.add({ effect: { kind: 'refuse', status: 400, code: 'InvalidArgument', message } });
    expect(await failureOf({})).toMatchObject({ code: 'STORE_REFUSED' });
  });

  test('missing write permission', async () => {
    fixture.server.accounts = [{ ...ACCOUNT, denied: ['PutObject'] }];
    expect(await failureOf({})).toMatchObject({ code: 'STORE_DENIED' });
  });

  test('no server, unknown host name, no TLS', async () => {
    const free = await freePort();
    expect(await failureOf({ endpoint: `http://127.0.0.1:${free}` })).toMatchObject({
      code: 'STORE_UNREACHABLE',
      message: expect.stringMatching(/ECONNREFUSED/),
    });
    expect(await failureOf({ endpoint: 'http://no-such-host.invalid' })).toMatchObject({ code: 'STORE_UNREACHABLE' });
    const { port } = fixture.server;
    expect(await failureOf({ endpoint: `127.0.0.1:${port}` })).toMatchObject({
      code: 'STORE_TLS',
      message: expect.stringContaining('the server uses plain HTTP, not TLS'),
    });
  });

  test('missing credentials', async () => {
    await fixture.writeCredentials({ accessKeyID: ACCOUNT.accessKeyId });
    expect(await failureOf({})).toMatchObject({
      code: 'STORE_CREDENTIALS',
      message: expect.stringMatching(/secretAccessKey is missing/),
    });
    const missing = { directory: join(fixture.directory, 'nowhere') };
    expect(await failureOf({ credentials: missing })).toMatchObject({
      code: 'STORE_CREDENTIALS',
      message: expect.stringMatching(/ENOENT/),
    });
    const broken = join(fixture.directory, 'broken.json');
    await writeFile(broken, `{"secretAccessKey": "${ACCOUNT.secretAccessKey}"`);
    expect(await failureOf({ credentials: { file: broken } })).toMatchObject({ code: 'STORE_CREDENTIALS' });
  });

  test('a lock that prevents a deletion names the object', async () => {
    const bucket = fixture.server.bucket(BUCKET);
    bucket.defaultLock = { days: 1, mode: 'COMPLIANCE' };
    const store = await fixture.open({ prefix: 'locked' });
    await store.put('a', Buffer.from('x'));
    bucket.defaultLock = undefined;
    await store.put('b', Buffer.from('x'));
    expect(await store.objectLock!('a')).toMatchObject({ mode: 'compliance', legalHold: false });
    expect((await store.objectLock!('a'))!.retainUntilMs).toBeGreaterThan(Date.now() + 23 * HOUR_MS);
    await expect(store.delete(['a', 'b'])).rejects.toMatchObject({
      code: 'STORE_DENIED',
      message: expect.stringContaining('locked/a (AccessDenied)'),
    });
    expect((await Array.fromAsync(store.list(''))).map(({ key }) => key)).toEqual(['a']);
  });
});

describe('credentials', () => {
  test('line ends around values are ignored', async () => {
    await fixture.writeCredentials({
      accessKeyID: `${ACCOUNT.accessKeyId}\n`,
      secretAccessKey: ` ${ACCOUNT.secretAccessKey}\r\n`,
    });
    expect(await (await fixture.open()).put('newline', Buffer.from('x'))).toBe('created');
  });

  test('other files in the folder are ignored', async () => {
    await writeFile(join(fixture.credentials, 'backup'), Buffer.alloc(2_000_000));
    await writeFile(join(fixture.credentials, 'notes.txt'), 'x');
    await mkdir(join(fixture.credentials, 'region'));
    expect(await (await fixture.open()).put('folder', Buffer.from('x'))).toBe('created');
  });

  test('reads one JSON file that also has endpoint and path style', async () => {
    const file = join(fixture.directory, 'credentials.json');
    const { endpoint } = fixture.server;
    await writeFile(file, JSON.stringify({ ...KEYS, endpoint, region: 'us-east-1', s3ForcePathStyle: true }));
    const { endpoint: _, ...spec } = fixture.spec({ credentials: { file } });
    const { openStore } = await import('../open-store.ts');
    expect(await (await openStore(spec)).put('json', Buffer.from('x'))).toBe('created');
  });

  test('reads the folder named by AWS_APPLICATION_CREDENTIALS', async () => {
    const { S3Bucket } = await import('./s3-bucket.ts');
    const { credentials: _, ...spec } = fixture.spec();
    const bucket = new S3Bucket(spec, { AWS_APPLICATION_CREDENTIALS: fixture.credentials });
    expect(await bucket.put('environment', Buffer.from('x'), {})).toBe('created');
  });

  test('changed keys are used at the next request, even behind the links of a mounted secret', async () => {
    const mounted = join(fixture.directory, 'mounted');
    await mkdir(join(mounted, '..first'), { recursive: true });
    await mkdir(join(mounted, '..second'));
    for (const [name, value] of Object.entries(KEYS)) await writeFile(join(mounted, '..first', name), value);
    await writeFile(join(mounted, '..second', 'accessKeyID'), 'AKIDROTATED');
    await writeFile(join(mounted, '..second', 'secretAccessKey'), 'the-new-secret');
    await symlink('..first', join(mounted, '..data'));
    for (const name of Object.keys(KEYS)) await symlink(join('..data', name), join(mounted, name));
    const store = await fixture.open({ credentials: { directory: mounted } });
    await store.put('before', Buffer.from('x'));
    fixture.server.accounts = [{ accessKeyId: 'AKIDROTATED', secretAccessKey: 'the-new-secret' }];
    await expect(store.put('between', Buffer.from('x'))).rejects.toMatchObject({ code: 'STORE_CREDENTIALS' });
    await symlink('..second', join(mounted, '..data_tmp'));
    await rename(join(mounted, '..data_tmp'), join(mounted, '..data'));
    expect(await store.put('after', Buffer.from('x'))).toBe('created');
  });
});

test('a metadata service that is slow once costs an attempt, not the backup', async () => {
  const slow = Object.assign(new Error('Could not load credentials from any providers'), {
    name: 'CredentialsProviderError',
  });
  const failure = storeFailure({ ...readS3Failure(slow), action: 'Writing a', store: 'S3 b', secrets: [] });
  expect(failure).toMatchObject({ code: 'STORE_CREDENTIALS', retriable: true });
  const clock = { now: () => 0, sleep: () => Promise.resolve() };
  let attempts = 0;
  const stat = async (): Promise<undefined> => {
    if (++attempts < 3) throw failure;
  };
  const inner = { stat, limits: {} } as unknown as RemoteBucket;
  await retryingBucket(inner, { deadlineMs: 30_000, clock, random: Math.random }).stat('a', {});
  expect(attempts).toBe(3);
});

describe('clocks', () => {
  test.each([-26 * HOUR_MS, 20 * 60_000, 26 * HOUR_MS])('a difference of %i ms is compensated', async (aheadMs) => {
    serverAheadMs = aheadMs;
    const store = await fixture.open({ prefix: 'clock' });
    expect(await store.put('a', Buffer.from('x'))).toBe('created');
    const { clockAheadMs } = await store.bucketFacts!();
    expect(store.clockAheadMs!()).toBe(clockAheadMs);
    expect(Math.abs(clockAheadMs! - aheadMs)).toBeLessThan(60_000);
  });

  test('a difference that cannot be compensated is reported', async () => {
    fixture.server.faults.add({ times: 5, effect: { kind: 'refuse', status: 403, code: 'RequestTimeTooSkewed' } });
    expect(await failureOf({})).toMatchObject({ code: 'STORE_CLOCK_SKEW' });
  });
});

describe('a bucket', () => {
  test('returns its settings', async () => {
    const bucket = fixture.server.bucket(BUCKET);
    const store = await fixture.open();
    expect(await store.bucketFacts!()).toMatchObject({
      versioning: 'off',
      objectLock: { enabled: false },
      lifecycle: [],
      unreadable: [],
    });
    bucket.versioning = 'Enabled';
    bucket.defaultLock = { days: 3, mode: 'GOVERNANCE' };
    bucket.lifecycle = [{ id: 'eats', prefix: 'prod/', expireAfterDays: 30, abortUploadsAfterDays: 7 }];
    fixture.server.accounts = [{ ...ACCOUNT, denied: ['GetBucketVersioning'] }];
    const facts = await store.bucketFacts!();
    expect(facts).toMatchObject({
      objectLock: { enabled: true, defaultMode: 'governance', defaultDays: 3 },
      lifecycle: [{ id: 'eats', prefix: 'prod/', expireAfterDays: 30, abortUploadsAfterDays: 7 }],
      unreadable: [expect.stringContaining('versioning')],
    });
    expect(facts.versioning).toBeUndefined();
    bucket.defaultLock = undefined;
  });

  test('of MinIO reports that unfinished uploads cannot be found there', async () => {
    await using minio = await ImitatedS3.start({ product: 'MinIO' });
    const { unreadable } = await (await minio.open()).bucketFacts!();
    expect(unreadable).toEqual([expect.stringContaining('stale_uploads_expiry')]);
  });

  test('encrypts uploads as configured', async () => {
    const store = await fixture.open({ sse: { mode: 'KMS', kmsKeyId: 'key-1' } });
    await store.put('small', Buffer.from('x'));
    await store.putStream('large', oneChunk(Buffer.alloc(8 * 1024 * 1024)), { bytesMax: 8 * 1024 * 1024 });
    for (const key of ['small', 'large']) {
      expect(fixture.server.bucket(BUCKET).object(key)!.encryption).toBe('aws:kms');
    }
    const asked = fixture.server.seen.filter(
      ({ headers }) => headers['x-amz-server-side-encryption-aws-kms-key-id'] === 'key-1',
    );
    expect(asked.map(({ operation }) => operation)).toEqual(['PutObject', 'CreateMultipartUpload']);
  });

  test("encrypts with the user's own key, which is sent with each request and appears in no message", async () => {
    const sseCustomerKey = '0123456789abcdef0123456789abcdef';
    await fixture.writeCredentials({ ...KEYS, sseCustomerKey, sseCustomerAlgorithm: 'AES256' });
    const store = await fixture.open({ prefix: 'sse-c', checksums: 'crc32' });
    await store.put('small', Buffer.from('x'));
    await store.putStream('large', oneChunk(Buffer.alloc(6 * 1024 * 1024)), { bytesMax: 8 * 1024 * 1024 });
    expect((await store.get('small')).toString()).toBe('x');
    const name = 'x-amz-server-side-encryption-customer-key';
    const requests = fixture.server.seen.filter(({ url }) => url.includes('sse-c/'));
    const without = requests.filter(({ headers }) => headers[name] !== Buffer.from(sseCustomerKey).toString('base64'));
    expect(without.map(({ operation }) => operation)).toEqual([]);
    const message = `The key ${sseCustomerKey} is not that of the object`;
    fixture.server.faults.add({ effect: { kind: 'refuse', status: 400, code: 'InvalidRequest', message } });
    const error: unknown = await store.get('small').catch((thrown: unknown) => thrown);
    expect(inspect(error, { depth: 20 })).not.toContain(sseCustomerKey);
    await fixture.writeCredentials({ ...KEYS, sseCustomerKey });
    await expect(store.get('small')).rejects.toMatchObject({
      message: expect.stringContaining('sseCustomerAlgorithm'),
    });
  });

  test('reports that an archived object has to be restored first', async () => {
    fixture.server.faults.add({ effect: { kind: 'refuse', status: 403, code: 'InvalidObjectState' } });
    await expect((await fixture.open()).get('a')).rejects.toMatchObject({
      code: 'STORE_REFUSED',
      message: expect.stringContaining('it is archived'),
      remedy: expect.stringMatching(/^Restore the object first/),
    });
  });

  test('sends the configured checksums', async () => {
    const last = (): Readonly<Record<string, string | undefined>> => fixture.server.seen.at(-1)!.headers;
    await (await fixture.open({ checksums: 'crc32' })).put('a', Buffer.from('x'));
    expect(last()['x-amz-checksum-crc32']).toBeDefined();
    await (await fixture.open({ checksums: 'none' })).put('a', Buffer.from('x'));
    expect(last()['x-amz-checksum-crc32'] ?? last()['content-md5']).toBeUndefined();
    await (await fixture.open()).put('a', Buffer.from('x'));
    expect(last()['content-md5']).toBeDefined();
    expect(last()['x-amz-content-sha256']).toMatch(/^[0-9a-f]{64}$/);
    await (await fixture.open({ checksums: 'md5' })).delete(['a']);
    expect(last()).toMatchObject({ 'content-md5': expect.any(String) });
    expect(last()['x-amz-checksum-crc32']).toBeUndefined();
    const without = await fixture.open({ checksums: 'none' });
    await without.put('a', Buffer.from('x'));
    await without.delete(['a', 'b']);
    expect(fixture.server.seen.at(-1)).toMatchObject({ operation: 'DeleteObject', status: 204 });
    expect(last()['x-amz-checksum-crc32'] ?? last()['content-md5']).toBeUndefined();
    for (const checksums of ['crc32', 'md5', 'none'] as const) {
      const store = await fixture.open({ checksums });
      await store.putStream('parts', oneChunk(Buffer.alloc(8 * 1024 * 1024, 7)), { bytesMax: 8 * 1024 * 1024 });
      expect(await store.get('parts', { offset: -1 })).toEqual(Buffer.from([7]));
    }
  });
});

test('a truncated list without a token for the next page is refused, because plans need the whole list', async () => {
  const page = `<ListBucketResult><IsTruncated>true</IsTruncated><Contents><Key>a</Key><Size>1</Size></Contents></ListBucketResult>`;
  const server = createHttpServer((_, response) => response.end(page)).listen(0, '127.0.0.1');
  try {
    await once(server, 'listening');
    const { port } = server.address() as AddressInfo;
    const store = await fixture.open({ endpoint: `http://127.0.0.1:${port}` });
    await expect(Array.fromAsync(store.list(''))).rejects.toMatchObject({ code: 'STORE_REFUSED' });
    await store.close?.();
  } finally {
    server.closeAllConnections();
    server.close();
  }
});

async function* oneChunk(bytes: Buffer): AsyncGenerator<Buffer> {
  yield bytes;
}

async function freePort(): Promise<number> {
  const server = createServer();
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const address = server.address();
  await new Promise((resolve) => server.close(resolve));
  if (address === null || typeof address === 'string') throw new Error('no port');
  return address.port;
}
