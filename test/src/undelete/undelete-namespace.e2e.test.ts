import { setTimeout as delay } from 'node:timers/promises';
import { eventually, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runCliOk, startCli } from '../fixture/index.ts';
import { namespaceObjects, OVENS } from '../kubernetes/namespace-objects.ts';
import {
  findApiServer,
  NO_API_SERVER,
  startKubernetes,
  type KubernetesObject,
  type TestKubernetes,
} from '../kubernetes/start-kubernetes.ts';

const PATIENCE = { timeoutMs: 240_000 };
/** Time for the garbage collector and the other controllers to show that they leave everything unchanged. */
const COLLECTOR_MS = 10_000;
const SHOP = '/api/v1/namespaces/shop';
/** Two replicas of the deployment and one of the stateful set. */
const PODS = 3;

/** Returns an object without the fields that controllers write. */
function lasting({ status: _status, ...object }: KubernetesObject): unknown {
  const { resourceVersion: _revision, managedFields: _fields, generation: _generation, ...metadata } = object.metadata;
  return { ...object, metadata };
}

async function snapshotOf({ call }: TestKubernetes, paths: readonly string[]): Promise<Map<string, unknown>> {
  return new Map(await Promise.all(paths.map(async (path) => [path, lasting(await call('GET', path))] as const)));
}

async function namesOf({ call }: TestKubernetes, collection: string): Promise<string[]> {
  const items = (await call('GET', `${SHOP}/${collection}`))['items'] as KubernetesObject[];
  return items.map(({ metadata }) => metadata.name);
}

test('a deleted namespace comes back under live controllers', async (context) => {
  if (findApiServer() === undefined) context.skip(NO_API_SERVER);
  await using scratch = tempDir();
  await using kubernetes = await startKubernetes();
  const { call, etcd } = kubernetes;
  const repository = ['--bucket', scratch.file('bak'), '--cluster-name', 'prod', '--endpoints', etcd.endpoint];
  const backUp = (): Promise<unknown> => runCliOk(['snapshot', '--once', ...repository]);
  await call('POST', OVENS.collection, OVENS.object);
  await call('POST', '/api/v1/namespaces', { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'shop' } });
  const objects = namespaceObjects('shop');
  // Retry, because the API server starts serving a custom resource only shortly after its definition is created.
  for (const { collection, object } of objects) await eventually(() => call('POST', collection, object), PATIENCE);
  const oven = await call('GET', `${objects.at(-1)!.collection}/web`);
  const owner = { apiVersion: oven.apiVersion, kind: 'Oven', name: 'web', uid: oven.metadata.uid, controller: true };
  const metadata = { name: 'recipe', ownerReferences: [owner], finalizers: ['example.io/kept'] };
  await call('POST', `${SHOP}/configmaps`, { apiVersion: 'v1', kind: 'ConfigMap', metadata });
  const paths = [
    SHOP,
    ...objects.map(({ collection, object }) => `${collection}/${object.metadata.name}`),
    ...['configmaps/recipe', 'configmaps/kube-root-ca.crt', 'serviceaccounts/default'].map((one) => `${SHOP}/${one}`),
  ];
  const hasPods = async (): Promise<boolean> => (await namesOf(kubernetes, 'pods')).length === PODS;
  await eventually(hasPods, PATIENCE);
  // The controller writes this annotation after it has made the ReplicaSet, and another one makes the root certificate.
  const deployment = '/apis/apps/v1/namespaces/shop/deployments/web';
  await eventually(async () => 'annotations' in (await call('GET', deployment)).metadata, PATIENCE);
  const before = await eventually(() => snapshotOf(kubernetes, paths), PATIENCE);
  const seen = kubernetes.watch(`${SHOP}/configmaps`);
  await backUp();

  await call('DELETE', SHOP);
  // The finalizer holds the namespace: it is backed up, and met by undelete, while it is Terminating.
  await eventually(async () => (await namesOf(kubernetes, 'configmaps')).join() === 'recipe', PATIENCE);
  await backUp();
  await using undeleting = startCli([
    'undelete',
    '--namespace',
    'shop',
    '--yes',
    ...repository,
    '-o',
    'json',
    '--progress',
    'plain',
  ]);
  await undeleting.printed('configmaps/recipe -n shop blocks the deletion with the finalizer');
  const blocked = await call('GET', `${SHOP}/configmaps/recipe`);
  await call('PUT', `${SHOP}/configmaps/recipe`, { ...blocked, metadata: { ...blocked.metadata, finalizers: [] } });
  const { exitCode, stdout, stderr } = await undeleting.result;
  expect(exitCode, stderr).toBe(0);
  expect(JSON.parse(stdout)).toMatchObject({ changedMeanwhile: [] });

  expect(await snapshotOf(kubernetes, paths)).toEqual(before);
  await eventually(hasPods, PATIENCE);
  await delay(COLLECTOR_MS);
  expect(await snapshotOf(kubernetes, paths)).toEqual(before);

  // A client that watched all the time saw the very same objects go and return.
  const lives = Map.groupBy(seen, ({ object }) => object.metadata.name);
  expect([...lives.keys()]).toContain('recipe');
  for (const [name, events] of lives) {
    const uids = new Set(events.map(({ object }) => object.metadata.uid));
    const types = events.map(({ type }) => type).filter((type) => type !== 'MODIFIED');
    expect([types, uids.size], name).toEqual([['ADDED', 'DELETED', 'ADDED'], 1]);
  }
});
