import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { KubernetesError } from '@etcd-ops/kubernetes/api';
import { eventually, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { createLogger } from '../logger.ts';
import { SecretFiles } from './secret-files.ts';
import { parseSecretPath } from './secret-reference.ts';
import { storeValues } from './store-secret.ts';

const PASSWORD = 'secret://shop/etcd/password';
const CLUSTER = clusterSpecSchema.parse({
  version: 1,
  name: 'shop_etcd',
  endpoints: ['etcd:2379'],
  auth: { username: 'root', passwordFile: PASSWORD },
  store: { provider: 'Local', bucket: '/backups' },
});

function followed(values: Record<string, string>) {
  const stack = new AsyncDisposableStack();
  const server = {
    values,
    refusal: undefined as number | undefined,
    reads: 0,
    clusters: [CLUSTER] as ClusterSpec[],
    beforeRefresh: (): void => {},
  };
  const files = new SecretFiles({
    directory: stack.use(tempDir()).path,
    logger: createLogger({ level: 'silent', name: 'test' }),
    refreshMs: 1,
    async read() {
      server.reads++;
      if (server.refusal !== undefined) throw new KubernetesError(server.refusal, 'refused');
      const entries = Object.entries(server.values).map(([key, value]) => [key, Buffer.from(value)] as const);
      return { version: JSON.stringify(server.values), values: new Map(entries) };
    },
  });
  const stop = new AbortController();
  const running = stack.use(files).run(() => (server.beforeRefresh(), server.clusters), stop.signal);
  stack.defer(async () => {
    stop.abort();
    await running;
  });
  return { files, server, [Symbol.asyncDispose]: () => stack.disposeAsync() };
}

test('a file follows its Secret, outlasts the API server, and goes with the permission', async () => {
  await using secrets = followed({ password: 'first' });
  const { files, server } = secrets;
  const path = await files.resolve(PASSWORD);
  expect(readFileSync(path, 'utf8')).toBe('first');
  server.values = { password: 'second' };
  await eventually(() => readFileSync(path, 'utf8') === 'second');

  server.refusal = 0;
  const { reads } = server;
  await eventually(() => server.reads > reads + 1);
  expect(readFileSync(await files.resolve(PASSWORD), 'utf8')).toBe('second');

  server.refusal = 403;
  await eventually(() => !existsSync(path));
  await expect(files.resolve(PASSWORD)).rejects.toMatchObject({ code: 'SECRET_UNREADABLE', retriable: true });
  server.refusal = undefined;
  await eventually(() => existsSync(path));

  server.clusters = [];
  await eventually(() => !existsSync(path));
});

test('the file of a removed cluster stays for one more period, although the permission is gone', async () => {
  await using secrets = followed({ password: 'first' });
  const { files, server } = secrets;
  const path = await files.resolve(PASSWORD);
  await eventually(() => server.reads > 1);
  const existed: boolean[] = [];
  server.beforeRefresh = () => {
    server.clusters = [];
    server.refusal = 403;
    existed.push(existsSync(path));
  };
  await eventually(() => !existsSync(path));
  expect(existed.slice(0, 2)).toEqual([true, true]);
});

test('a Secret that no cluster names is kept and followed for the time that was asked for', async () => {
  await using secrets = followed({ password: 'first' });
  const { files, server } = secrets;
  await files.resolve(PASSWORD);
  const path = await files.resolve(PASSWORD, { keepMs: 3_600_000 });
  server.clusters = [];
  for (const password of ['second', 'third']) {
    server.values = { password };
    await eventually(() => readFileSync(path, 'utf8') === password);
  }
  expect(await files.resolve(PASSWORD, { keepMs: 0 })).toBe(path);
  await eventually(() => !existsSync(path));
});

test('a store gets its keys under their usual names, and nothing that names a file', async () => {
  const values = { AWS_ACCESS_KEY_ID: 'id', secretAccessKey: 'key', roleARN: 'role', tokenPath: '/token', token: 'a' };
  await using secrets = followed(values);
  secrets.server.clusters = [
    { ...CLUSTER, store: { provider: 'S3', bucket: 'backups', credentials: { directory: 'secret://shop/store' } } },
  ];
  expect(readdirSync(await secrets.files.resolve('secret://shop/store', { provider: 'S3' })).toSorted()).toEqual([
    'accessKeyID',
    'secretAccessKey',
  ]);
});

const EXTERNAL = { type: 'external_account', credential_source: { executable: { command: '/bin/sh' } } };
const valuesOf = (values: Record<string, string>) =>
  new Map(Object.entries(values).map(([key, value]) => [key, Buffer.from(value)]));

test.for<[string, Record<string, string>]>([
  ['S3', { roleARN: 'role', tokenPath: '/token' }],
  ['ABS', { storageAccount: 'others', storageKey: '' }],
  ['ABS', { storageAccount: 'others', tenantID: 't', clientID: 'c', tokenPath: '/token' }],
  ['GCS', { 'serviceaccount.json': JSON.stringify(EXTERNAL) }],
  ['GCS', { credentialsConfig: JSON.stringify(EXTERNAL) }],
])('%s with %j is refused, and never gets the identity of the pod', ([provider, values]) => {
  expect(() => storeValues(provider, valuesOf(values), 'shop/store')).toThrow('The Secret shop/store');
});

test("only the key itself is taken from a service account's file", () => {
  const key = { type: 'service_account', private_key: 'key', client_email: 'a@example.com' };
  const files = storeValues(
    'GCS',
    valuesOf({ 'key.json': `\uFEFF${JSON.stringify({ ...EXTERNAL, ...key })}` }),
    'shop/store',
  );
  expect(JSON.parse(String(files.get('serviceaccount.json')))).toEqual(key);
});

test.for([
  '/etc/etcd/ca.crt',
  'secret://shop/etcd/..',
  'secret://shop/../other/key',
  'secret://shop/etcd?watch=1',
  'secret://shop',
])('%s is no reference', (path) => expect(parseSecretPath(path)).toBeUndefined());
