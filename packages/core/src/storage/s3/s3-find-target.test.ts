import dns from 'node:dns';
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { FOREIGN_ANSWERS } from '@etcd-ops/test-kit';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { ACCOUNT, BUCKET, ImitatedS3 } from '../testing/imitated-s3.ts';
import { S3Bucket } from './s3-bucket.ts';
import { findS3Target } from './s3-find-target.ts';

const HOST = 'minio.example.invalid';
let service: ImitatedS3;
beforeEach(async () => (service = await ImitatedS3.start()));
afterEach(async () => await service[Symbol.asyncDispose]());

/** The server is its own proxy, so that it is reachable under any name. */
function bucketAt(endpoint: string, { server } = service): S3Bucket {
  return new S3Bucket({ ...service.spec(), endpoint }, { HTTP_PROXY: server.endpoint });
}

/** The requests as `host path`, without their query. */
const asked = ({ server } = service): string[] =>
  server.seen.map(({ headers, url }) => `${headers['host']} ${url.replace(/^http:\/\/[^/]+|\?.*/g, '')}`);

test('a server that supports only path style is detected by one read before any write', async () => {
  const bucket = bucketAt(`http://${HOST}:9000`);
  expect(await bucket.put('a', Buffer.from('x'), {})).toBe('created');
  expect((await bucket.listPage('', {})).objects).toHaveLength(1);
  expect(service.server.seen.map(({ operation }) => operation)).toEqual([
    'ListObjectsV2',
    'PutObject',
    'ListObjectsV2',
  ]);
  expect(asked()[1]).toBe(`${HOST}:9000 /${BUCKET}/a`);
});

test('a server that supports only host style is detected as well', async () => {
  await using other = await ImitatedS3.start({ domain: HOST });
  // With path style, this server refuses the bucket.
  const missing = { kind: 'refuse', status: 403, code: 'SecondLevelDomainForbidden' } as const;
  other.server.faults.add({ matches: ({ headers }) => headers['host'] === HOST, times: Infinity, effect: missing });
  expect(await bucketAt(`http://${HOST}`, other).put('a', Buffer.from('x'), {})).toBe('created');
  expect(asked(other)).toEqual([`${HOST} /${BUCKET}/`, `${BUCKET}.${HOST} /`, `${BUCKET}.${HOST} /a`]);
});

test("an endpoint that begins with the bucket's name works, whether that part is the bucket or the host's own name", async () => {
  await using other = await ImitatedS3.start({ domain: HOST });
  await bucketAt(`http://${BUCKET}.${HOST}`, other).put('a', Buffer.from('x'), {});
  expect(asked(other)).toEqual([`${BUCKET}.${HOST} /`, `${BUCKET}.${HOST} /a`]);
  await bucketAt(`http://${BUCKET}.${HOST}`).put('a', Buffer.from('x'), {});
  expect(asked()).toEqual([`${BUCKET}.${HOST} /`, `${BUCKET}.${HOST} /${BUCKET}/`, `${BUCKET}.${HOST} /${BUCKET}/a`]);
});

test('after a refusal no other style is tried, and a key without list permission can write', async () => {
  service.server.accounts = [{ ...ACCOUNT, denied: ['ListObjectsV2'] }];
  await bucketAt(`http://${HOST}`).put('a', Buffer.from('x'), {});
  expect(asked()).toEqual([`${HOST} /${BUCKET}/`, `${HOST} /${BUCKET}/a`]);
  service.server.accounts = [{ ...ACCOUNT, secretAccessKey: 'another' }];
  service.server.seen.length = 0;
  await expect(bucketAt(`http://${HOST}`).listPage('', {})).rejects.toMatchObject({ code: 'STORE_CREDENTIALS' });
  expect(asked()).toEqual([`${HOST} /${BUCKET}/`]);
});

test('after a timeout no other style is tried', async () => {
  const targets = [true, false].map((pathStyle) => ({ endpoint: `http://${HOST}`, pathStyle, proxyEnv: {} }));
  const timeout = Object.assign(new Error('no answer'), { name: 'TimeoutError' });
  const tried: boolean[] = [];
  const read = async ({ pathStyle }: { pathStyle: boolean }): Promise<void> => {
    tried.push(pathStyle);
    throw timeout;
  };
  await expect(findS3Target(targets, read)).rejects.toBe(timeout);
  expect(tried).toEqual([true]);
});

test('if no style gets an answer of S3, the error names both, and the bucket never seems empty', async () => {
  // The direct way is tried, too. A machine without a network would answer its lookup with another error.
  const notFound = (_host: string, _options: object, done: (error: Error) => void) =>
    setImmediate(done, Object.assign(new Error('no such host'), { code: 'ENOTFOUND' }));
  using _ = vi.spyOn(dns, 'lookup').mockImplementation(notFound as never);
  const answer = FOREIGN_ANSWERS['a sign-in page']!;
  service.server.faults.add({ times: Infinity, effect: { kind: 'foreign-answer', answer } });
  await expect(bucketAt(`http://${HOST}`).listPage('', {})).rejects.toMatchObject({
    code: 'STORE_FAILED',
    message: expect.stringMatching(/in the path: a web page .*; .*in the host name: a web page /),
  });
  service.server.faults.clear();
  await bucketAt(`http://${HOST}`).put('a', Buffer.from('x'), {});
});

test('a missing bucket is reported as such', async () => {
  const spec = { ...service.spec(), endpoint: `http://${HOST}`, bucket: 'nowhere' };
  const bucket = new S3Bucket(spec, { HTTP_PROXY: service.server.endpoint });
  await expect(bucket.listPage('', {})).rejects.toMatchObject({ code: 'STORE_NO_BUCKET' });
  expect(service.server.seen).toHaveLength(1);
});

test('a store that the proxy cannot reach is reached directly', async () => {
  await using proxy = await ImitatedS3.start();
  const denied = {
    status: 503,
    headers: { 'content-type': 'text/html' },
    body: Buffer.from('<html>no such host</html>'),
  };
  proxy.server.faults.add({ times: Infinity, effect: { kind: 'foreign-answer', answer: denied } });
  // An address of this machine that is not recognised as one, so the proxy is tried first.
  const endpoint = `http://0.0.0.0:${service.server.port}`;
  const bucket = new S3Bucket({ ...service.spec(), endpoint }, { HTTP_PROXY: proxy.server.endpoint });
  await bucket.put('a', Buffer.from('x'), {});
  expect([proxy.server.seen.length, service.server.seen.length]).toEqual([1, 2]);
});

test('endpoint and region come from the variables, then from the named profile', async () => {
  const config = join(service.directory, 'aws');
  await mkdir(config);
  const { accessKeyId, secretAccessKey } = ACCOUNT;
  const keys = `aws_access_key_id = ${accessKeyId}\naws_secret_access_key = ${secretAccessKey}\n`;
  await writeFile(join(config, 'credentials'), `[default]\n${keys}[store]\n${keys}`);
  await writeFile(
    join(config, 'config'),
    `[default]\nregion = eu-west-1\nendpoint_url = http://default.example.invalid\n` +
      `[profile store]\nservices = of-store\nregion = us-east-1\nendpoint_url = http://any.example.invalid\n` +
      `[services of-store]\ns3 =\n  endpoint_url = http://${HOST}\n`,
  );
  const { configuredAddress } = await import('./s3-configured.ts');
  const files = { configFilepath: join(config, 'config'), filepath: join(config, 'credentials') };
  expect(await configuredAddress({}, 'store', files)).toEqual({ endpoint: `http://${HOST}`, region: 'us-east-1' });
  expect(await configuredAddress({}, undefined, files)).toEqual({
    endpoint: 'http://default.example.invalid',
    region: 'eu-west-1',
  });
  const env = { AWS_ENDPOINT_URL: 'http://a.invalid', AWS_REGION: 'x', AWS_PROFILE: 'store' };
  expect(await configuredAddress(env, undefined, files)).toEqual({ endpoint: 'http://a.invalid', region: 'x' });
  const ofS3 = { ...env, AWS_ENDPOINT_URL_S3: 'http://b.invalid' };
  expect((await configuredAddress(ofS3, undefined, files)).endpoint).toBe('http://b.invalid');
  const ignored = { ...ofS3, AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: 'true' };
  expect((await configuredAddress(ignored, undefined, files)).endpoint).toBeUndefined();
});
