import { once } from 'node:events';
import { writeFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tempDir } from '@etcd-ops/local-servers';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { proxiedFetch } from './common/proxied-fetch.ts';
import { tokenSource } from './gcs/gcs-tokens.ts';
import { oidcRoleSource } from './oss/oss-role-credentials.ts';
import { S3Bucket } from './s3/s3-bucket.ts';
import { awsEnvironment } from './s3/s3-env.ts';
import { ImitatedS3 } from './testing/imitated-s3.ts';

let asked: string[];
let proxyUrl: string;
let tokenFile: string;
let stack: AsyncDisposableStack;

/** Starts a proxy that answers plain requests itself, refuses tunnels, and leaves one for `silent.invalid` without an answer. */
beforeEach(async () => {
  asked = [];
  stack = new AsyncDisposableStack();
  const proxy = createServer((request, response) => {
    asked.push(`${request.method} ${request.url}`);
    response.setHeader('x-login', request.headers.authorization ?? '');
    response.writeHead(request.url!.endsWith('/moved') ? 307 : 200, {
      'content-type': 'application/json',
      location: '/',
    });
    response.end('{"access_token":"token"}');
  });
  proxy.on('connect', (request, socket) => {
    asked.push(`CONNECT ${request.url}`);
    stack.defer(() => void socket.destroy());
    if (request.url !== 'silent.invalid:443') socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  await once(stack.use(proxy).listen(0, '127.0.0.1'), 'listening');
  proxyUrl = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
  for (const name of ['http_proxy', 'https_proxy']) vi.stubEnv(name, proxyUrl);
  vi.stubEnv('no_proxy', 'other.invalid');
  tokenFile = stack.use(tempDir()).file('token');
  await writeFile(tokenFile, 'a.b.c');
});

afterEach(async () => {
  vi.unstubAllEnvs();
  await stack.disposeAsync();
});

test('a redirection is not followed, because it could take secrets to another host', async () => {
  const answer = await proxiedFetch('http://chat.invalid/moved', { method: 'POST', body: 'x' });
  expect([answer.status, await answer.json()]).toEqual([307, { access_token: 'token' }]);
  expect(asked).toEqual(['POST http://chat.invalid/moved']);
});

test('a login in the address becomes basic authentication', async () => {
  const answer = await proxiedFetch('http://ops:p%40ss%@chat.invalid/');
  expect(answer.headers.get('x-login')).toBe(`Basic ${btoa('ops:p@ss%')}`);
  expect(asked).toEqual(['GET http://chat.invalid/']);
});

test('a request can be aborted while the proxy does not answer', async () => {
  const stop = new AbortController();
  const sent = proxiedFetch('https://silent.invalid/', { signal: stop.signal });
  await vi.waitFor(() => expect(asked).toHaveLength(1), 60_000);
  stop.abort(new Error('given up'));
  await expect(sent).rejects.toThrow('given up');
});

test("Alibaba's STS is asked through the proxy", async () => {
  const source = oidcRoleSource({ roleArn: 'r', providerArn: 'p', tokenFile, stsUrl: 'https://sts.invalid' });
  await expect(source.read()).rejects.toThrow('sts.invalid does not respond');
  expect(asked).toEqual(['CONNECT sts.invalid:443']);
});

test("Google's STS is asked by the same rules, where its library would take HTTPS_PROXY for every request", async () => {
  vi.stubEnv('https_proxy', 'not a proxy');
  const federation = { audience: 'a', subject_token_type: 'j', token_url: 'http://sts.invalid/v1/token' };
  const source = tokenSource({
    type: 'external_account',
    ...federation,
    credential_source: { file: tokenFile },
  } as never);
  expect((await source.getRequestHeaders('https://storage.invalid/')).get('authorization')).toBe('Bearer token');
  expect(asked).toEqual(['POST http://sts.invalid/v1/token']);
});

test("Amazon's STS is asked through the proxy, although the bucket is reached directly", async () => {
  await using service = await ImitatedS3.start();
  await service.writeCredentials({ roleARN: 'arn:aws:iam::1:role/backups', tokenPath: tokenFile, region: 'eu-west-1' });
  vi.stubEnv('AWS_ENDPOINT_URL_STS', 'https://sts.invalid');
  const bucket = new S3Bucket(service.spec(), { https_proxy: proxyUrl, AWS_ENDPOINT_URL_STS: 'https://sts.invalid' });
  await expect(bucket.stat('a', {})).rejects.toThrow('Reading a failed');
  expect(new Set(asked)).toEqual(new Set(['CONNECT sts.invalid:443']));
  bucket.close();
});

test("the address of STS is among the variables from which a store's proxies are chosen", () => {
  vi.stubEnv('AWS_ENDPOINT_URL_STS', 'https://sts.invalid');
  expect(awsEnvironment()['AWS_ENDPOINT_URL_STS']).toBe('https://sts.invalid');
});
