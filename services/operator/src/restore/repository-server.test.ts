import { mkdirSync, writeFileSync } from 'node:fs';
import { LocalStore, type ObjectStore } from '@etcd-ops/core';
import { NAMESPACE_LABEL } from '@etcd-ops/service-kit';
import { freePorts, tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Operator } from '../operator.ts';
import { openServedStore } from '../volume-job/served-store.ts';
import { serveRepositories } from './repository-server.ts';

const OWN = 'shop_etcd/full';
const OF_OTHERS = ['shop_etcd2/full', 'bank_etcd/full', 'shop_old/full'];
/** The status of each task of the namespace `shop`, whose token is its name. */
const TASKS: Record<string, object> = {
  probing: { phase: 'Running', step: 'Probe' },
  filling: { phase: 'Running', step: 'Fill' },
  swapping: { phase: 'Running', step: 'Swap' },
  failed: { phase: 'Failed', step: 'Fill' },
  undeclared: { phase: 'Running', step: 'Fill' },
  renamed: { phase: 'Running', step: 'Fill', plan: { source: { store: 's3://backups' } } },
  foreign: { phase: 'Running', step: 'Fill', plan: { source: { store: 's3://backups' } } },
  moved: { phase: 'Running', step: 'Fill', plan: { source: { store: 's3://approved' } } },
};
/** The repositories in the shared store that tasks name as their sources. */
const SOURCES: Record<string, string> = { renamed: 'shop_old', foreign: 'bank_etcd', moved: 'shop_old' };
const SHARED = {
  metadata: { namespace: 'ops' },
  spec: { provider: 'S3', bucket: 'backups', credentials: { podIdentity: true }, allowedNamespaces: ['*'] },
};

const owned = new AsyncDisposableStack();
const scratch = owned.use(tempDir());
let served: { url: string; certificate: string };

function objectAt(path: string): object | undefined {
  if (path.endsWith('/ops/etcdstores/default')) return SHARED;
  const [, name = ''] = /\/namespaces\/shop\/\w+\/(?:etcd-ops-restore-)?(\w+)$/.exec(path) ?? [];
  if (TASKS[name] === undefined) return undefined;
  if (path.includes('/secrets/')) return { metadata: {}, data: { token: btoa(name) } };
  const backupName = name === 'undeclared' ? 'etcd2' : 'etcd';
  const restore = { source: SOURCES[name] && { repository: SOURCES[name] } };
  return { metadata: { name, namespace: 'shop', uid: name }, spec: { backupName, restore }, status: TASKS[name] };
}

beforeAll(async () => {
  const store = new LocalStore(scratch.file('backups'));
  for (const key of [OWN, ...OF_OTHERS]) await store.put(key, Buffer.from(key));
  const [operatorPort] = await freePorts(1);
  // The second cluster comes from a file, and only has the name that an EtcdBackup would give it.
  const clusters = new Map([
    ['shop_etcd', { name: 'shop_etcd', store: {}, managedBy: 'operator', labels: { [NAMESPACE_LABEL]: 'shop' } }],
    ['shop_etcd2', { name: 'shop_etcd2' }],
  ]);
  const operator = {
    api: { get: async (path: string) => objectAt(path), create: async () => undefined },
    context: { clusters, openStore: async () => store },
    settings: { operatorPort, httpHost: '127.0.0.1', operatorNamespace: 'ops' },
    signal: new AbortController().signal,
  } as unknown as Operator;
  const { certificate } = owned.use(await serveRepositories(operator));
  served = { url: `https://127.0.0.1:${operatorPort}`, certificate };
});
afterAll(() => owned.disposeAsync());

async function storeOfJob(task: string, token: string): Promise<ObjectStore> {
  mkdirSync(scratch.file(token), { recursive: true });
  writeFileSync(scratch.file(token, 'token'), token);
  writeFileSync(scratch.file(token, 'ca.crt'), served.certificate);
  const store = await openServedStore(`${served.url}/${task}`, scratch.file(token), 'probe');
  owned.defer(async () => await store.close?.());
  return store;
}

async function keysOf(listing: AsyncIterable<{ key: string }>): Promise<string[]> {
  const keys: string[] = [];
  for await (const { key } of listing) keys.push(key);
  return keys;
}

test.for(['probing', 'filling'])('a Job of a task that is %s reads its repository', async (name) => {
  const store = await storeOfJob(`shop/${name}`, name);
  expect(await keysOf(store.list('shop_etcd/'))).toEqual([OWN]);
  expect(await keysOf(store.list('shop_etcd/', { after: OWN }))).toEqual([]);
  expect(String(await store.get(OWN, { offset: 5, length: 4 }))).toBe('etcd');
  expect(String(await store.get(OWN, { offset: -4 }))).toBe('full');
  await expect(store.get('shop_etcd/missing')).rejects.toMatchObject({ code: 'STORE_NOT_FOUND' });
});

test('a Job reads the source of its task', async () => {
  const store = await storeOfJob('shop/renamed', 'renamed');
  expect(await keysOf(store.list('shop_old/'))).toEqual(['shop_old/full']);
});

test.for([
  ['shop/renamed', 'renamed', OWN],
  ['shop/foreign', 'foreign', 'bank_etcd/full'],
  ['shop/moved', 'moved', 'shop_old/full'],
  ...[...OF_OTHERS, 'shop_etcd/../bank_etcd/full', 'shop_etcd', ''].map((key) => ['shop/filling', 'filling', key]),
  ['shop/filling', 'probing', OWN],
  ['bank/filling', 'filling', OWN],
  ['shop/swapping', 'swapping', OWN],
  ['shop/failed', 'failed', OWN],
  ['shop/undeclared', 'undeclared', 'shop_etcd2/full'],
])('the task %s with the token of %s does not get %j', async ([task, token, key]) => {
  const store = await storeOfJob(task!, token!);
  for (const read of [() => store.get(key!), () => store.stat(key!), () => keysOf(store.list(key!))]) {
    await expect(read()).rejects.toMatchObject({ code: 'STORE_CREDENTIALS' });
  }
});
