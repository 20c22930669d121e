import { readFileSync, writeFileSync } from 'node:fs';
import { randomBytes } from 'node:crypto';
import { openStore, type ObjectStore } from '@etcd-ops/core';
import {
  skipFor,
  createAuthority,
  findVersitygw,
  S3Server,
  startVersitygw,
  tempDir,
  type CertificateFiles,
  type TempDir,
} from '@etcd-ops/test-kit';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';

const account = { accessKeyId: 'AKOFTHETESTS', secretAccessKey: 'the-secret-of-these-tests' };
/** Large enough for three parts. */
const LARGE = randomBytes(11 * 1024 * 1024);

describe('S3 over TLS', () => {
  let scratch: TempDir;
  let caFile: string;
  let files: CertificateFiles;
  let server: S3Server;
  beforeEach(async () => {
    scratch = tempDir();
    const authority = createAuthority(scratch.path, 'authority');
    caFile = authority.caFile;
    files = authority.issue('server');
    const tls = { cert: readFileSync(files.certFile, 'utf8'), key: readFileSync(files.keyFile, 'utf8') };
    server = await S3Server.start({ accounts: [account], buckets: ['backups'], tls });
  });
  afterEach(async () => {
    await server.close();
    await scratch.remove();
  });

  async function open(
    { accessKeyId, secretAccessKey, endpoint }: typeof account & { endpoint: string } = {
      ...account,
      endpoint: server.endpoint,
    },
    more: { checksums?: 'crc32' | 'md5' | 'none' } = {},
  ): Promise<ObjectStore> {
    writeFileSync(scratch.file('accessKeyID'), accessKeyId);
    writeFileSync(scratch.file('secretAccessKey'), secretAccessKey);
    const credentials = { directory: scratch.path };
    return await openStore({
      provider: 'S3',
      bucket: 'backups',
      endpoint,
      caFile,
      credentials,
      partsInFlightMax: 1,
      ...more,
    });
  }

  const upload = async (store: ObjectStore, key: string): Promise<void> => {
    async function* whole(): AsyncGenerator<Buffer> {
      yield LARGE;
    }
    await store.putStream(key, whole(), { bytesMax: LARGE.length });
    expect(server.bucket('backups').object(key)!.body.equals(LARGE)).toBe(true);
  };
  /** For each part, in order: whether the payload is part of the signature. */
  const signed = (): boolean[] =>
    server.seen
      .filter(({ operation }) => operation === 'UploadPart')
      .map(({ headers }) => headers['x-amz-content-sha256'] !== 'UNSIGNED-PAYLOAD');

  test.each([undefined, 'crc32'] as const)(
    'a server that confirms CRC-32 gets large bodies unsigned, checksums %s',
    async (checksums) => {
      const store = await open(undefined, checksums === undefined ? {} : { checksums });
      await upload(store, 'a');
      await upload(store, 'b');
      expect(signed()).toEqual([true, false, false, false, false, false]);
    },
  );

  test.each(['md5', 'none'] as const)('with the checksums %s all are signed', async (checksums) => {
    await upload(await open(undefined, { checksums }), 'a');
    expect(signed()).toEqual([true, true, true]);
  });

  test('a server that returns no CRC-32 gets signed ones, even when it returned them before', async () => {
    const effect = { kind: 'without-header', name: 'x-amz-checksum-crc32' } as const;
    server.faults.add({ operation: 'UploadPart', times: Infinity, effect });
    await upload(await open(), 'a');
    expect(signed()).toEqual([true, true, true]);
    server.faults.clear();
    server.seen.length = 0;
    const store = await open();
    server.faults.add({ matches: ({ query }) => query.get('partNumber') === '3', effect });
    await upload(store, 'b');
    expect(signed()).toEqual([true, false, false, true]);
  });

  test('where a policy refuses unsigned bodies, the same bytes are sent signed', async () => {
    const effect = { kind: 'refuse', status: 403, code: 'AccessDenied' } as const;
    const matches = ({ headers }: { headers: Readonly<Record<string, string | undefined>> }): boolean =>
      headers['x-amz-content-sha256'] === 'UNSIGNED-PAYLOAD';
    server.faults.add({ matches, times: Infinity, effect });
    await upload(await open(), 'a');
    expect(signed()).toEqual([true, false, true, true]);
  });

  test('a server that refuses checksums gets requests without them', async () => {
    const effect = { kind: 'refuse', status: 501, code: 'NotImplemented' } as const;
    server.faults.add({
      matches: ({ headers }) => headers['x-amz-checksum-algorithm'] !== undefined,
      times: Infinity,
      effect,
    });
    await upload(await open(), 'a');
    expect(signed()).toEqual([true, true, true]);
  });

  test('no request has two checksums, which Cloudflare R2 refuses', async () => {
    const store = await open();
    await upload(store, 'large');
    await store.put('medium', LARGE.subarray(0, 2 * 1024 * 1024));
    await store.delete(['large', 'medium']);
    const withMd5 = server.seen.filter(({ headers }) => 'content-md5' in headers);
    expect(withMd5.map(({ operation, headers }) => [operation, headers['x-amz-checksum-crc32']])).toEqual([
      ['PutObject', undefined],
      ['DeleteObjects', undefined],
    ]);
  });

  test('AWS_CA_BUNDLE adds a CA, and is ignored without its file', async () => {
    onTestFinished(() => void vi.unstubAllEnvs());
    await open();
    const statWith = async (bundle: string): Promise<unknown> => {
      vi.stubEnv('AWS_CA_BUNDLE', bundle);
      const location = { provider: 'S3', bucket: 'backups', endpoint: server.endpoint } as const;
      return await (await openStore({ ...location, credentials: { directory: scratch.path } })).stat('a');
    };
    await expect(statWith(scratch.file('missing'))).rejects.toMatchObject({ code: 'STORE_TLS' });
    await expect(statWith(caFile)).resolves.toBeUndefined();
  });

  test('an endpoint with http:// is told to use https://', async () => {
    const store = await open({ ...account, endpoint: server.endpoint.replace('https', 'http') });
    await expect(store.stat('a')).rejects.toMatchObject({
      code: 'STORE_TLS',
      remedy: `Use --store-endpoint ${server.endpoint}.`,
    });
  });

  test(
    'a real server stores unsigned bodies',
    skipFor(findVersitygw() === undefined ? 'no versitygw: ETCD_OPS_TEST_BUILD=1 builds it' : undefined),
    async () => {
      await using gateway = await startVersitygw(['backups'], { tls: files });
      const store = await open(gateway);
      // The last part is small enough to be signed again.
      const body = LARGE.subarray(0, 10 * 1024 * 1024 + 1);
      writeFileSync(scratch.file('body'), body);
      await store.put('small', body.subarray(0, 2 * 1024 * 1024));
      await store.putFile('large', scratch.file('body'));
      expect((await store.get('large')).equals(body)).toBe(true);
    },
  );
});
