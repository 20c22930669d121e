import { execFile } from 'node:child_process';
import { generateKeyPairSync, verify } from 'node:crypto';
import { once } from 'node:events';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import { createServer as createNetServer, type AddressInfo } from 'node:net';
import { text } from 'node:stream/consumers';
import { AzureServer, createAuthority, GcsServer, programMain, tempDir, type TempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';

const POD_TOKEN = 'the.token.of-the-pod';
const ISSUED = 'the-token-for-the-store';

describe('identities, with the libraries as they are bundled', () => {
  let scratch: TempDir;
  let caFile: string;
  let azure: AzureServer;
  let gcs: GcsServer;
  /** Stands for Microsoft Entra and for Google's Security Token Service. */
  let issuer: Server;
  let issuerUrl: string;
  let asked: URLSearchParams[];
  /** It is the proxy for every other host, so nothing leaves this machine, and an attempt shows. */
  const deadEnd = createNetServer((socket) => {
    strays++;
    socket.destroy();
  });
  let strays = 0;

  beforeAll(async () => {
    scratch = tempDir();
    const files = createAuthority(scratch.path, 'cloud').issue('server');
    ({ caFile } = files);
    const tls = { cert: readFileSync(files.certFile, 'utf8'), key: readFileSync(files.keyFile, 'utf8') };
    [azure, gcs] = [await AzureServer.start({ tls }), await GcsServer.start({ tls })];
    issuer = createServer(tls, (request, response) => {
      void text(request).then((body) => {
        const [status, document] = issuerAnswer(request.method, new URLSearchParams(body));
        response.writeHead(status, { 'content-type': 'application/json' }).end(JSON.stringify(document));
      });
    });
    await Promise.all([issuer, deadEnd].map((server) => once(server.listen(0, '127.0.0.1'), 'listening')));
    issuerUrl = `https://127.0.0.1:${(issuer.address() as AddressInfo).port}`;
    writeFileSync(scratch.file('token'), POD_TOKEN);
    writeFileSync(scratch.file('expired'), 'an.expired.token');
  });
  beforeEach(() => {
    asked = [];
    azure.seen.length = gcs.seen.length = 0;
  });
  afterAll(async () => {
    for (const server of [issuer, deadEnd]) server.close();
    await Promise.all([azure.close(), gcs.close(), scratch.remove()]);
  });

  function issuerAnswer(method: string | undefined, form: URLSearchParams): [number, object] {
    const tenant = `${issuerUrl}/tenant`;
    if (method === 'GET') {
      const endpoints = {
        token_endpoint: `${tenant}/oauth2/v2.0/token`,
        authorization_endpoint: `${tenant}/authorize`,
      };
      return [200, { ...endpoints, issuer: `${tenant}/v2.0`, jwks_uri: `${tenant}/keys` }];
    }
    asked.push(form);
    if ((form.get('client_assertion') ?? form.get('subject_token')) !== POD_TOKEN) {
      return [400, { error: 'invalid_grant', error_description: 'The assertion has expired.' }];
    }
    return [200, { access_token: ISSUED, token_type: 'Bearer', expires_in: 3600 }];
  }

  /** Lists an empty repository, with only these environment variables set. */
  async function list(args: string[], variables: Record<string, string>): Promise<string> {
    const proxy = `http://127.0.0.1:${(deadEnd.address() as AddressInfo).port}`;
    const env = {
      ...variables,
      HOME: scratch.path,
      HTTP_PROXY: proxy,
      HTTPS_PROXY: proxy,
      NO_PROXY: '127.0.0.1',
      NODE_EXTRA_CA_CERTS: caFile,
      ETCD_OPS_DISK_RESERVE_BYTES: process.env['ETCD_OPS_DISK_RESERVE_BYTES'],
      ETCD_OPS_TEST_TIMEOUT_FACTOR: process.env['ETCD_OPS_TEST_TIMEOUT_FACTOR'],
      ETCD_OPS_SYSTEM_ROOT: process.env['ETCD_OPS_SYSTEM_ROOT'],
      NODE_COMPILE_CACHE: process.env['NODE_COMPILE_CACHE'],
      AZURE_TOKEN_CREDENTIALS: 'EnvironmentCredential',
      METADATA_SERVER_DETECTION: 'none',
    };
    const stderr = await new Promise<string>((resolve) => {
      execFile(process.execPath, [programMain(), 'list', '--cluster-name=prod', ...args], { env }, (_, __, errors) =>
        resolve(errors),
      );
    });
    expect(strays).toBe(0);
    for (const secret of [POD_TOKEN, ISSUED, 'an.expired.token']) expect(stderr).not.toContain(secret);
    return stderr;
  }
  const authorizations = (server: AzureServer | GcsServer): (string | undefined)[] => [
    ...new Set(server.seen.map(({ headers }) => headers['authorization'])),
  ];
  const listAzure = async (token: string): Promise<string> =>
    await list(['--bucket=az://backups', '--store-account=account', `--store-endpoint=${azure.endpoint}`], {
      AZURE_AUTHORITY_HOST: `${issuerUrl}/`,
      AZURE_TENANT_ID: 'tenant',
      AZURE_CLIENT_ID: 'client',
      AZURE_FEDERATED_TOKEN_FILE: scratch.file(token),
      AZURE_STORAGE_KEY: btoa('a key that comes second'),
    });
  const listGcs = async (folder: string, files: Record<string, object>): Promise<string> => {
    mkdirSync(scratch.file(folder));
    for (const [name, content] of Object.entries(files)) {
      writeFileSync(scratch.file(folder, name), JSON.stringify(content));
    }
    writeFileSync(scratch.file(folder, 'storageAPIEndpoint'), `${gcs.endpoint}/storage/v1/\n`);
    const where = ['--storage-provider=GCS', '--store-container=backups', `--store-endpoint=${gcs.endpoint}`];
    return await list(where, { GOOGLE_APPLICATION_CREDENTIALS: scratch.file(folder, Object.keys(files)[0]!) });
  };
  const federation = (token: string): object => ({
    type: 'external_account',
    audience: '//iam.googleapis.com/projects/1/locations/global/workloadIdentityPools/pool/providers/cluster',
    subject_token_type: 'urn:ietf:params:oauth:token-type:jwt',
    token_url: `${issuerUrl}/v1/token`,
    credential_source: { file: scratch.file(token) },
  });

  /** After NO_BACKUP, the command opens the store again to look for older versions, and for other clusters. */
  const OPENINGS = 2;

  test('Azure: the token of the pod is exchanged once for each opening, and comes before a key', async () => {
    expect(await listAzure('token')).toContain('NO_BACKUP');
    expect(authorizations(azure)).toEqual([`Bearer ${ISSUED}`]);
    expect(asked.map((form) => [form.get('client_id'), form.get('scope')])).toEqual(
      Array.from({ length: OPENINGS }, () => ['client', 'https://storage.azure.com/.default']),
    );
  });

  test('Google: the token of the pod is exchanged once for each opening', async () => {
    expect(await listGcs('federated', { credentialsConfig: federation('token') })).toContain('NO_BACKUP');
    expect(authorizations(gcs)).toEqual([`Bearer ${ISSUED}`]);
    expect(asked).toHaveLength(OPENINGS);
    expect(gcs.seen.length).toBeGreaterThan(OPENINGS);
  });

  test('a token that is refused is reported with the reason, and the store is not asked', async () => {
    for (const stderr of [
      await listAzure('expired'),
      await listGcs('old', { credentialsConfig: federation('expired') }),
    ]) {
      expect(stderr).toMatch(/assertion has expired[^]*STORE_CREDENTIALS/);
    }
    expect([...azure.seen, ...gcs.seen]).toEqual([]);
  });

  test("Google: a service account's key signs its token itself", async () => {
    const { privateKey, publicKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
    const email = 'backups@project.iam.gserviceaccount.com';
    const key = {
      type: 'service_account',
      client_email: email,
      private_key: privateKey.export({ type: 'pkcs8', format: 'pem' }),
    };
    expect(await listGcs('key', { 'serviceaccount.json': key })).toContain('NO_BACKUP');
    const [head = '', claims = '', signature = ''] = authorizations(gcs)[0]!.replace('Bearer ', '').split('.');
    expect(verify('sha256', Buffer.from(`${head}.${claims}`), publicKey, Buffer.from(signature, 'base64url'))).toBe(
      true,
    );
    expect(JSON.parse(Buffer.from(claims, 'base64url').toString())).toMatchObject({
      iss: email,
      scope: 'https://www.googleapis.com/auth/cloud-platform',
    });
  });
});
