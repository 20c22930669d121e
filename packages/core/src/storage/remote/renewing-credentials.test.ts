import { once } from 'node:events';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer as createPlainServer } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import {
  AzureServer,
  createAuthority,
  GcsServer,
  S3Server,
  tempDir,
  type TempDir,
  withoutRoot,
} from '@etcd-ops/test-kit';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { EtcdOpsError } from '../../base/errors.ts';
import type { StoreSpec } from '../common/store-spec.ts';
import { openStore } from '../open-store.ts';
import { hurriedClock } from '../testing/imitated-clouds.ts';
import type { RemoteBucket, UploadPiece } from './remote-bucket.ts';
import { renewingCredentials } from './renewing-credentials.ts';

const BODY = Buffer.from('x');
const REFUSED = { code: 'STORE_CREDENTIALS' };
let owned: AsyncDisposableStack;
let dir: TempDir;
let clock: ReturnType<typeof hurriedClock>;
beforeEach(() => {
  owned = new AsyncDisposableStack();
  dir = owned.use(tempDir());
  clock = hurriedClock();
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await owned.disposeAsync();
});

const open = async (spec: StoreSpec) => owned.use(await openStore(spec, { clock }));
const session = (name: string) => ({ accessKeyId: name, secretAccessKey: `of-${name}`, sessionToken: `for-${name}` });

function writeProfile(profile: string, name: string): void {
  const keys = `aws_access_key_id=${name}\naws_secret_access_key=of-${name}\naws_session_token=for-${name}`;
  writeFileSync(dir.file('credentials'), `[${profile}]\n${keys}\n`);
}

describe("S3 with the SDK's chain", () => {
  let server: S3Server;
  const openS3 = (more = {}) => open({ provider: 'S3', bucket: 'backups', endpoint: server.endpoint, ...more });
  beforeEach(async () => {
    server = owned.use(await S3Server.start({ accounts: [session('old')], buckets: ['backups'] }));
    vi.stubEnv('AWS_SHARED_CREDENTIALS_FILE', dir.file('credentials'));
    vi.stubEnv('AWS_CONFIG_FILE', dir.file('config'));
    vi.stubEnv('AWS_EC2_METADATA_DISABLED', 'true');
  });

  test.for([
    ['get', 'expired', 'default'],
    ['get', 'unknown', 'agent'],
    ['stat', 'expired', 'agent'],
    ['stat', 'unknown', 'default'],
  ] as const)('a %s with an %s key takes the new one of the profile %s', async ([call, old, profile]) => {
    writeProfile(profile, 'old');
    const store = await openS3(profile === 'default' ? {} : { credentials: { profile } });
    await store.put('a', BODY);
    server.accounts = [session('new'), ...(old === 'expired' ? [{ ...session('old'), expiresAtMs: 1 }] : [])];
    writeProfile(profile, 'new');
    expect(await store[call]('a')).toMatchObject(call === 'get' ? BODY : { bytes: 1 });
  });

  test('a file that this user may not read is named', async () => {
    const store = await openS3();
    await expect(store.put('a', BODY)).rejects.toMatchObject({ remedy: expect.stringContaining('Specify') });
    writeFileSync(dir.file('credentials'), '', { mode: 0 });
    using _ = withoutRoot();
    await expect(store.put('a', BODY)).rejects.toMatchObject({
      remedy: expect.stringContaining(`${dir.file('credentials')} cannot be read`),
    });
  });

  test('a file that is missing, then wrong, then empty, works once it is right', async () => {
    const store = await openS3();
    await expect(store.put('a', BODY)).rejects.toThrow('no credentials could be obtained');
    writeProfile('default', 'wrong');
    await expect(store.put('a', BODY)).rejects.toThrow('InvalidAccessKeyId');
    expect(server.seen).toHaveLength(1);
    writeFileSync(dir.file('credentials'), '');
    await clock.sleep(1_000);
    await expect(store.put('a', BODY)).rejects.toThrow('InvalidAccessKeyId');
    writeProfile('default', 'old');
    await clock.sleep(2_000);
    await store.put('a', BODY);
    expect(await store.get('a')).toEqual(BODY);
  });

  test('a store that is refused from its start does not ask its source for each request', async () => {
    const issue = ({ accessKeyId, secretAccessKey, sessionToken }: ReturnType<typeof session>): void => {
      const keys = {
        Version: 1,
        AccessKeyId: accessKeyId,
        SecretAccessKey: secretAccessKey,
        SessionToken: sessionToken,
      };
      writeFileSync(dir.file('issue'), `printf x >>${dir.file('asked')}\necho '${JSON.stringify(keys)}'`);
    };
    issue(session('wrong'));
    writeFileSync(dir.file('config'), `[default]\ncredential_process = sh ${dir.file('issue')}\n`);
    const store = await openS3({ endpoint: server.endpoint.replace('127.0.0.1', 'localhost') });
    for (let n = 0; n < 5; n++) await expect(store.put('a', BODY)).rejects.toMatchObject(REFUSED);
    expect(readFileSync(dir.file('asked'), 'utf8')).toBe('xx');
    issue(session('old'));
    await clock.sleep(1_000);
    expect(await Array.fromAsync(store.list(''))).toEqual([]);
  });
});

/** Starts a token service for Azure and Google, which numbers its tokens. */
async function startIssuer(scheme: 'http' | 'https') {
  const { caFile, certFile, keyFile } = createAuthority(dir.path, 'cloud').issue('server');
  const tls = { cert: readFileSync(certFile, 'utf8'), key: readFileSync(keyFile, 'utf8') };
  const issuer = { tls, caFile, url: '', issued: 0 };
  const server = scheme === 'http' ? createPlainServer() : createServer(tls);
  server.on('request', (request, response) => {
    const at = `${issuer.url}/tenant`;
    const answer =
      request.resume().method === 'GET'
        ? { token_endpoint: `${at}/token`, authorization_endpoint: at, issuer: `${at}/v2.0`, jwks_uri: at }
        : { access_token: `token-${++issuer.issued}`, token_type: 'Bearer', expires_in: 3600 };
    response.setHeader('content-type', 'application/json').end(JSON.stringify(answer));
  });
  await once(owned.use(server).listen(0, '127.0.0.1'), 'listening');
  issuer.url = `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`;

  const [file, federation] = [dir.file('token'), dir.file('google.json')];
  writeFileSync(file, 'the.token.of-the-pod');
  const account = { type: 'external_account', audience: 'pool', subject_token_type: 'jwt' };
  writeFileSync(federation, JSON.stringify({ ...account, token_url: issuer.url, credential_source: { file } }));
  vi.stubEnv('GOOGLE_APPLICATION_CREDENTIALS', federation);
  vi.stubEnv('AZURE_STORAGE_ACCOUNT', 'account');
  vi.stubEnv('AZURE_AUTHORITY_HOST', `${issuer.url}/`);
  vi.stubEnv('AZURE_TENANT_ID', 'tenant');
  vi.stubEnv('AZURE_CLIENT_ID', 'client');
  vi.stubEnv('AZURE_FEDERATED_TOKEN_FILE', file);
  return issuer;
}

test.for(['ABS', 'GCS'] as const)('%s replaces a refused token, but not for each request', async (provider) => {
  // Azure's library demands TLS, and Google's does not get the store's certificates.
  const issuer = await startIssuer(provider === 'ABS' ? 'https' : 'http');
  const server = owned.use(await (provider === 'ABS' ? AzureServer : GcsServer).start({ tls: issuer.tls }));
  const store = await open({ provider, bucket: 'backups', endpoint: server.endpoint, caFile: issuer.caFile });
  const effect = { kind: 'refuse', status: 401, code: 'InvalidAuthenticationInfo' } as const;
  server.faults.add({ effect });
  expect(await Array.fromAsync(store.list(''))).toEqual([]);
  expect(server.seen.map(({ headers }) => headers['authorization'])).toEqual(['Bearer token-1', 'Bearer token-2']);
  server.faults.add({ effect, times: Infinity });
  for (let n = 0; n < 3; n++) await expect(store.get('a')).rejects.toMatchObject(REFUSED);
  expect(issuer.issued).toBe(2);
});

function refusingBucket(code: 'STORE_CREDENTIALS' | 'STORE_DENIED' = 'STORE_CREDENTIALS') {
  const renewedAt: number[] = [];
  const send = vi.fn<() => Promise<never>>().mockRejectedValue(new EtcdOpsError(code, { message: 'Refused' }));
  const credentials = { refusals: ['STORE_CREDENTIALS'], renew: async () => renewedAt.push(clock.now() / 1_000) > 0 };
  const inner = { credentials, stat: send, appendUpload: send } as unknown as RemoteBucket;
  return { bucket: renewingCredentials(inner, clock), send, renewedAt };
}

test('a lasting refusal costs one renewal a minute, and a later one is served soon again', async () => {
  const { bucket, renewedAt } = refusingBucket();
  for (let second = 0; second < 404; second++) {
    if (second < 200 || second >= 400) await Promise.allSettled([bucket.stat('a', {}), bucket.stat('b', {})]);
    await clock.sleep(1_000);
  }
  expect(renewedAt).toEqual([0, 1, 3, 7, 15, 31, 63, 123, 183, 400, 401, 403]);
});

test.for([
  ['bytes', 'STORE_CREDENTIALS', { requests: 2, renewals: 1 }],
  ['a stream', 'STORE_CREDENTIALS', { requests: 1, renewals: 1 }],
  ['bytes', 'STORE_DENIED', { requests: 1, renewals: 0 }],
] as const)('an upload of %s that meets %s makes %j', async ([kind, code, expected]) => {
  const { bucket, send, renewedAt } = refusingBucket(code);
  const piece = { body: kind === 'bytes' ? BODY : new Blob([BODY]).stream(), bytes: 1 } as unknown as UploadPiece;
  await expect(bucket.appendUpload!(piece, {})).rejects.toMatchObject({ code });
  expect({ requests: send.mock.calls.length, renewals: renewedAt.length }).toEqual(expected);
});
