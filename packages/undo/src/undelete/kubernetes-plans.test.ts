import { describe, expect, test } from 'vitest';
import { readStoredObject, type JsonObject } from '@etcd-ops/kubernetes/objects';
import { planManifests } from './plan-manifests.ts';
import { reserveNodePorts } from './reserve-node-ports.ts';
import type { TargetStore } from './target-store.ts';
import { savedKeysOf, planAgainst, storeOf, type Objects } from './testing/plan-against.ts';
import { writeSteps } from './write-steps.ts';

const SHOP = { 'namespaces/shop': { kind: 'Namespace' } };
const [WEB, CLAIM, DISK] = ['deployments/shop/web', 'persistentvolumeclaims/shop/data', 'persistentvolumes/disk'];
const DEFINITION = 'apiextensions.k8s.io/customresourcedefinitions/ipaddresses.a.io';
const parsed = (value: Buffer): unknown => JSON.parse(value.toString());
const ownedByWeb = {
  ownerReferences: [{ apiVersion: 'apps/v1', kind: 'Deployment', name: 'web', uid: `uid of ${WEB}`, controller: true }],
};
const claim = { kind: 'PersistentVolumeClaim', spec: { volumeName: 'disk' } };
const volumeOf = (policy: string, uid = `uid of ${CLAIM}`): JsonObject => ({
  kind: 'PersistentVolume',
  spec: { persistentVolumeReclaimPolicy: policy, claimRef: { namespace: 'shop', name: 'data', uid } },
  status: { phase: 'Released' },
});
const definition = {
  apiVersion: 'apiextensions.k8s.io/v1beta1',
  kind: 'CustomResourceDefinition',
  spec: {
    group: 'a.io',
    version: 'v1',
    versions: [{ name: 'v1' }],
    validation: { openAPIV3Schema: { type: 'object' } },
  },
};
const serviceOf = (protocol: string): JsonObject => ({
  kind: 'Service',
  spec: { ports: [{ nodePort: 30_009, protocol }] },
});

describe('an object that was created anew', () => {
  const old = { kind: 'Deployment', metadata: { labels: { a: 'b' } }, spec: { replicas: 3 }, status: { replicas: 3 } };
  const fresh = { ...old, metadata: { uid: 'new', generation: 4 }, spec: { replicas: 1 }, status: { replicas: 1 } };

  test('keeps its identity and status, and gets the old content on request', async () => {
    expect((await planAgainst({ [WEB]: old }, { ...SHOP, [WEB]: fresh })).outcome).toEqual({ [WEB]: 'recreated' });
    const plan = await planAgainst({ [WEB]: old }, { ...SHOP, [WEB]: fresh }, { overwrite: true });
    const metadata = { name: 'web', uid: 'new', generation: 5, labels: { a: 'b' } };
    expect(parsed(plan.written(WEB))).toEqual({ ...old, apiVersion: 'v1', metadata, status: fresh.status });
    expect((await planAgainst({ [WEB]: old }, { ...SHOP, [WEB]: plan.written(WEB) })).present).toHaveLength(1);
  });

  test('stays if it is a claim, or if an immutable field differs', async () => {
    const live = {
      ...SHOP,
      [WEB]: { ...fresh, spec: { selector: { matchLabels: { a: 'c' } } } },
      [CLAIM]: { ...claim, metadata: { uid: 'new' }, spec: { volumeName: 'other' } },
      [DISK]: volumeOf('Retain'),
    };
    const plan = await planAgainst({ [WEB]: old, [CLAIM]: claim }, live, { overwrite: true });
    expect(plan.outcome).toEqual({ [WEB]: 'identity spec.selector', [CLAIM]: 'volume' });
    expect(plan.claims).toMatchObject([{ volume: 'disk', data: 'kept' }]);
  });
});

test.for<[string, Objects]>([
  ['kept', { [DISK]: volumeOf('Retain') }],
  ['deleting', { [DISK]: volumeOf('Delete') }],
  ['taken', { [DISK]: volumeOf('Retain', 'another') }],
  ['unknown', { [DISK]: Buffer.from('k8s:enc:aescbc:v1:key1:x') }],
  ['gone', {}],
])('the data of a claim can be %s', async ([data, volumes]) => {
  const plan = await planAgainst(
    { [CLAIM]: claim, [DISK]: volumeOf('Retain') },
    { ...SHOP, ...volumes },
    { selected: /shop/ },
  );
  expect([plan.outcome, plan.claims.map((one) => one.data)]).toEqual([{ [CLAIM]: 'create 0' }, [data]]);
});

test('a definition brings its resources along, and they never return without it', async () => {
  const resource = { apiVersion: 'a.io/v1', kind: 'Address' };
  const saved = {
    [DEFINITION]: definition,
    'a.io/ipaddresses/shop/a': resource,
    'a.io/ipaddresses/closed/b': resource,
  };
  expect((await planAgainst(saved, SHOP, { selected: /customresourcedefinitions/ })).outcome).toEqual({
    [DEFINITION]: 'create 0',
    'a.io/ipaddresses/shop/a': 'create 1',
    'a.io/ipaddresses/closed/b': 'no-namespace closed',
  });
  expect((await planAgainst(saved, SHOP, { selected: /shop/, accept: ['api-version'] })).outcome).toEqual({
    'a.io/ipaddresses/shop/a': 'no-definition ipaddresses.a.io',
  });
});

test('no resource returns while its definition is being deleted', async () => {
  const live = { ...SHOP, [DEFINITION]: { ...definition, metadata: { deletionTimestamp: '2026-11-20T06:00:00Z' } } };
  const { outcome } = await planAgainst(
    { 'a.io/ipaddresses/shop/a': { apiVersion: 'a.io/v1', kind: 'IPAddress' } },
    live,
  );
  expect(outcome).toEqual({ 'a.io/ipaddresses/shop/a': 'terminating ipaddresses.a.io' });
});

test('a stored version passes when a later one is served', async () => {
  const outcomeOf = async (stored: string, served: string): Promise<string | undefined> => {
    const saved = {
      'resourceclaimtemplates/shop/a': { apiVersion: `resource.k8s.io/${stored}`, kind: 'ResourceClaimTemplate' },
    };
    const live = { ...SHOP, [`apiregistration.k8s.io/apiservices/${served}.resource.k8s.io`]: {} };
    return (await planAgainst(saved, live)).leftOut[0]?.reason;
  };
  expect(await outcomeOf('v1beta2', 'v1')).toBeUndefined();
  expect([await outcomeOf('v1alpha3', 'v1'), await outcomeOf('v1', 'v1beta2')]).toEqual(['api-version', 'api-version']);
});

test('the history of a workload returns before it, to be adopted; that of an existing one stays out', async () => {
  const [web, history] = [{ [WEB]: { kind: 'Deployment' } }, 'replicasets/shop/web-1'];
  const saved = { ...web, [history]: { kind: 'ReplicaSet', metadata: ownedByWeb } };
  const plan = await planAgainst(saved, SHOP);
  expect(plan.outcome).toEqual({ [history]: 'create 0', [WEB]: 'create 1' });
  expect(parsed(plan.written(history))).not.toHaveProperty('metadata.ownerReferences');
  expect((await planAgainst(saved, { ...SHOP, ...web })).outcome).toEqual({ [history]: 'generated' });
});

test('nothing returns into a namespace that cannot return', async () => {
  const saved = {
    'namespaces/shop': { kind: 'Namespace', metadata: ownedByWeb },
    'configmaps/shop/a': { kind: 'ConfigMap' },
  };
  expect((await planAgainst(saved, {})).outcome).toEqual({
    'namespaces/shop': 'no-owner Deployment web',
    'configmaps/shop/a': 'no-namespace shop',
  });
});

test('missing cluster-wide parts of a Helm release return with it', async () => {
  const annotations = { 'meta.helm.sh/release-name': 'news', 'meta.helm.sh/release-namespace': 'shop' };
  const saved = {
    'secrets/shop/sh.helm.release.v1.news.v1': { kind: 'Secret' },
    'clusterroles/news': { kind: 'ClusterRole', metadata: { annotations } },
    'clusterroles/other': { kind: 'ClusterRole' },
    'clusterroles/edited': { kind: 'ClusterRole', metadata: { annotations } },
  };
  const live = { ...SHOP, 'clusterroles/edited': { kind: 'ClusterRole', rules: [] } };
  expect((await planAgainst(saved, live, { selected: /shop/, overwrite: true })).outcome).toEqual({
    'secrets/shop/sh.helm.release.v1.news.v1': 'create 0',
    'clusterroles/news': 'create 0',
  });
});

describe('node ports', () => {
  const saved = { 'services/specs/shop/web': serviceOf('TCP') };

  test('collide by number', async () => {
    const plan = await planAgainst(saved, { ...SHOP, 'services/specs/till/dns': serviceOf('UDP') });
    expect(plan.outcome).toEqual({ 'services/specs/shop/web': 'address 30009 by till/dns' });
  });

  test('may be those of a Service that is new and encrypted', async () => {
    const live = {
      ...SHOP,
      'services/specs/till/a': { kind: 'Service' },
      'services/specs/till/b': Buffer.from('k8s:enc:aescbc:v1:key1:a'),
    };
    expect((await planAgainst(saved, live)).outcome).toEqual({ 'services/specs/shop/web': 'address-unknown' });
  });

  test("are added to the API server's table", async () => {
    const field = (number: number, bytes: string): string => String.fromCodePoint(number * 8 + 2, bytes.length) + bytes;
    const type = field(1, field(1, 'v1') + field(2, 'RangeAllocation'));
    const table = Buffer.from(`k8s\0${type}${field(2, field(2, '30000-32767') + field(3, '\u0001'))}`, 'latin1');
    const store = storeOf({ 'ranges/servicenodeports': table });
    await reserveNodePorts((await planAgainst(saved, SHOP)).steps, { store, registryPrefixes: ['/registry'] });
    const [marked] = (await store.read([Buffer.from('/registry/ranges/servicenodeports')])).values();
    const data = Buffer.of(0b10, 0b1).toString('base64');
    expect(readStoredObject(marked!.value)).toMatchObject({ object: { range: '30000-32767', data } });
  });
});

describe('manifests', () => {
  const manifestsOf = async (saved: Objects, selected = /./) => {
    const { manifests, omitted, caveats } = planManifests(await savedKeysOf(saved, { selected }), { generated: false });
    return { manifests, notes: [...omitted, ...caveats].map(({ object, reason }) => `${object?.name} ${reason}`) };
  };

  test('run no finished job again, carry no token, and name what they omit', async () => {
    const { manifests, notes } = await manifestsOf({
      'jobs/shop/migrate': { kind: 'Job', status: { conditions: [{ type: 'Complete', status: 'True' }] } },
      'pods/shop/web-1': { kind: 'Pod', metadata: ownedByWeb },
      'secrets/shop/closed': Buffer.from('k8s:enc:aescbc:v1:key1:x'),
      'secrets/shop/token': { kind: 'Secret', type: 'kubernetes.io/service-account-token', data: { token: 'eA==' } },
    });
    expect(notes).toEqual(['closed encrypted', 'migrate finished', 'web-1 generated', 'token token']);
    expect(manifests).toEqual([
      { apiVersion: 'v1', kind: 'Secret', type: 'kubernetes.io/service-account-token', metadata: { name: 'token' } },
    ]);
  });

  test('leave the account default to Kubernetes, unless somebody has changed it', async () => {
    const { manifests, notes } = await manifestsOf({
      'serviceaccounts/shop/app': { kind: 'ServiceAccount' },
      'serviceaccounts/shop/default': { kind: 'ServiceAccount' },
      'serviceaccounts/till/default': { kind: 'ServiceAccount', imagePullSecrets: [{ name: 'registry' }] },
    });
    expect(notes).toEqual(['default generated']);
    expect(manifests).toMatchObject([{ imagePullSecrets: [{ name: 'registry' }] }, { metadata: { name: 'app' } }]);
  });

  test('free a retained volume for its claim, and do not wait for a deleted one', async () => {
    const retained = await manifestsOf({ [CLAIM]: claim, [DISK]: volumeOf('Retain') }, /shop/);
    expect(retained.manifests).toMatchObject([{ spec: { claimRef: { name: 'data', uid: '' } } }, claim]);
    expect(await manifestsOf({ [CLAIM]: claim, [DISK]: volumeOf('Delete') }, /shop/)).toEqual({
      manifests: [{ apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: 'data' }, spec: {} }],
      notes: ['data volume-deleted'],
    });
    expect((await manifestsOf({ [CLAIM]: claim })).notes).toEqual(['data volume-deleted']);
  });

  test('hold a definition in the version that is served', async () => {
    const [manifest] = (await manifestsOf({ [DEFINITION]: definition })).manifests;
    expect([manifest?.['apiVersion'], manifest?.['spec']]).toEqual([
      'apiextensions.k8s.io/v1',
      { group: 'a.io', versions: [{ name: 'v1', schema: definition.spec.validation }] },
    ]);
  });
});

test('a volume whose claim is going is kept, and a pending deletion ends only on request', async () => {
  const bound = { kind: 'PersistentVolumeClaim', spec: { volumeName: 'disk' } };
  const claimRef = { namespace: 'shop', name: 'data', uid: `uid of ${CLAIM}` };
  const disk = { kind: 'PersistentVolume', spec: { claimRef, persistentVolumeReclaimPolicy: 'Delete' } };
  const saved = { 'namespaces/shop': {}, [CLAIM]: bound, [DISK]: disk };
  const live = { ...saved, [CLAIM]: { ...bound, metadata: { deletionTimestamp: '2026-11-20T06:00:00Z' } } };
  expect(await planAgainst(saved, saved)).toMatchObject({ volumes: [], pendingDeletions: [] });
  expect(await planAgainst(saved, live)).toMatchObject({
    volumes: [{ key: `/registry/${DISK}`, policy: 'Delete', state: 'endangered' }],
    pendingDeletions: [{ action: 'leave' }],
    claims: [{ data: 'deleting' }],
  });
  expect(await planAgainst(saved, live, { cancelDeletion: true })).toMatchObject({
    pendingDeletions: [{ action: 'cancel' }],
    leftOut: [],
  });
  expect((await planAgainst(saved, {})).written(DISK).toString()).toContain('"persistentVolumeReclaimPolicy":"Retain"');
});

test('a Service that was created anew with another address is not present', async () => {
  const service = (uid: string, clusterIP: string) => ({
    'namespaces/shop': {},
    'services/specs/shop/web': { kind: 'Service', metadata: { uid }, spec: { clusterIP } },
  });
  const { outcome } = await planAgainst(service('old', '10.96.0.7'), service('new', '10.96.0.9'));
  expect(outcome).toEqual({ 'services/specs/shop/web': 'identity 10.96.0.7 -> 10.96.0.9' });
});

test('a claim that is back without its volume is still lost', async () => {
  const lost = { ...SHOP, [CLAIM]: { ...claim, status: { phase: 'Bound' } } };
  expect((await planAgainst(lost, lost)).claims).toMatchObject([{ data: 'gone' }]);
  expect((await planAgainst(lost, { ...lost, [DISK]: volumeOf('Retain') })).claims).toEqual([]);
});

test('a finished Job that was replaced or has expired stays out, with what it owned', async () => {
  const status = { conditions: [{ type: 'Complete', status: 'True' }] };
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Job', name: 'once', uid: 'uid of jobs/shop/once' }];
  const saved = {
    'jobs/shop/hook': { kind: 'Job', spec: { parallelism: 1 }, status },
    'jobs/shop/once': { kind: 'Job', spec: { ttlSecondsAfterFinished: 9 }, status },
    'configmaps/shop/input': { kind: 'ConfigMap', metadata: { ownerReferences } },
  };
  const live = { ...SHOP, 'jobs/shop/hook': { kind: 'Job', metadata: { uid: 'new' }, spec: { parallelism: 2 } } };
  expect((await planAgainst(saved, live)).outcome).toEqual({
    'jobs/shop/hook': 'finished',
    'jobs/shop/once': 'finished',
    'configmaps/shop/input': 'finished Job once',
  });
});

test('a custom resource that a webhook converts goes back to its old version, if its content has changed', async () => {
  const spec = { group: 'b.io', versions: [{ name: 'v1beta1' }, { name: 'v1' }], conversion: { strategy: 'Webhook' } };
  const state = (resource: JsonObject, storedVersions = ['v1beta1', 'v1']) => ({
    'apiextensions.k8s.io/customresourcedefinitions/dbs.b.io': {
      kind: 'CustomResourceDefinition',
      spec,
      status: { storedVersions },
    },
    'b.io/dbs/orders': { kind: 'Db', ...resource },
  });
  const old = { apiVersion: 'b.io/v1beta1', metadata: { generation: 1 }, spec: { size: 1 } };
  const converted = { apiVersion: 'b.io/v1', metadata: { generation: 1 }, spec: { replicas: 1 } };
  const fresh = { ...converted, metadata: { uid: 'new', generation: 1 } };
  const planFor = (live: Objects) => planAgainst(state(old), live, { overwrite: true, selected: /orders/ });
  expect((await planFor(state(converted))).outcome).toEqual({});
  expect(parsed((await planFor(state(fresh))).written('b.io/dbs/orders'))).toMatchObject({
    ...old,
    metadata: { uid: 'new', generation: 2 },
  });
  expect((await planFor(state(fresh, ['v1']))).outcome).toEqual({ 'b.io/dbs/orders': 'identity apiVersion' });
});

test('a custom resource takes its old content in the new storage version', async () => {
  const spec = { group: 'b.io', versions: [{ name: 'v1beta1' }, { name: 'v1' }] };
  const state = (uid: string, version: string, size: number) => ({
    'apiextensions.k8s.io/customresourcedefinitions/dbs.b.io': { kind: 'CustomResourceDefinition', spec },
    'b.io/dbs/orders': { apiVersion: `b.io/${version}`, kind: 'Db', metadata: { uid }, spec: { size } },
  });
  const plan = await planAgainst(state('old', 'v1beta1', 1), state('new', 'v1', 2), {
    overwrite: true,
    selected: /orders/,
  });
  expect(JSON.parse(plan.written('b.io/dbs/orders').toString())).toMatchObject({
    apiVersion: 'b.io/v1',
    spec: { size: 1 },
  });
});

test.each([
  { content: { metadata: {} }, outcome: 'create 0' },
  { content: { metadata: { deletionTimestamp: '2026-11-20T06:00:00Z' } }, outcome: 'snapshot' },
  { content: undefined, outcome: 'snapshot' },
])('a VolumeSnapshot returns only to a content that stays: $content', async ({ content, outcome }) => {
  const group = 'snapshot.storage.k8s.io';
  const [path, apiVersion] = [`${group}/volumesnapshots/shop/monday`, `${group}/v1`];
  const saved = { [path]: { apiVersion, kind: 'VolumeSnapshot', status: { boundVolumeSnapshotContentName: 'a' } } };
  const plan = await planAgainst(saved, {
    ...SHOP,
    [`apiextensions.k8s.io/customresourcedefinitions/volumesnapshots.${group}`]: {
      ...definition,
      spec: { group, versions: [{ name: 'v1' }] },
    },
    ...(content && {
      [`${group}/volumesnapshotcontents/a`]: { apiVersion, kind: 'VolumeSnapshotContent', ...content },
    }),
  });
  expect(plan.outcome).toEqual({ [path]: outcome });
  expect(planManifests(await savedKeysOf(saved), { generated: false }).omitted).toMatchObject([{ reason: 'snapshot' }]);
});

test.each([
  { policy: 'Delete', metadata: {}, volumes: [{ policy: 'Delete', state: 'endangered' }] },
  { policy: 'Delete', metadata: { deletionTimestamp: '2026-11-20T06:00:00Z' }, volumes: [{ wasReleased: true }] },
  { policy: 'Retain', metadata: {}, volumes: [] },
])('the content of a deleted VolumeSnapshot is kept like a volume: $policy, $metadata', async (given) => {
  const group = 'snapshot.storage.k8s.io';
  const [path, apiVersion] = [`${group}/volumesnapshots/shop/monday`, `${group}/v1`];
  const volumeSnapshotRef = { namespace: 'shop', name: 'monday', uid: `uid of ${path}` };
  const content = { apiVersion, kind: 'VolumeSnapshotContent', metadata: given.metadata };
  const { volumes } = await planAgainst(
    { [path]: { apiVersion, kind: 'VolumeSnapshot', status: { boundVolumeSnapshotContentName: 'a' } } },
    {
      ...SHOP,
      [`${group}/volumesnapshotcontents/a`]: { ...content, spec: { deletionPolicy: given.policy, volumeSnapshotRef } },
    },
  );
  expect(volumes).toMatchObject(given.volumes);
});

test('no namespace is written in another transaction than its default service account', async () => {
  const saved = Array.from(
    { length: 30 },
    (_, index) =>
      [
        [`namespaces/n${index}`, { kind: 'Namespace' }],
        [`serviceaccounts/n${index}/default`, { kind: 'ServiceAccount' }],
        [`configmaps/n${index}/kube-root-ca.crt`, { kind: 'ConfigMap' }],
      ] as const,
  );
  const { steps } = await planAgainst(Object.fromEntries(saved.flat()), {});
  const batches: string[][] = [];
  const putAll: TargetStore['putAll'] = async (puts) => (
    batches.push(puts.map(({ key }) => String(key).split('/')[3]!)),
    'done'
  );
  await writeSteps(steps, { store: { ...storeOf({}), putAll }, ttlOf: () => 60 });
  expect(batches.length).toBeGreaterThan(1);
  expect(batches.flatMap((names) => [...new Set(names)])).toHaveLength(30);
});
