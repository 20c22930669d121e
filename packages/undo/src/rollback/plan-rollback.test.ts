import { describe, expect, test } from 'vitest';
import { EncryptionConfig, encryptValue } from '@etcd-ops/kubernetes/encryption';
import type { JsonObject } from '@etcd-ops/kubernetes/objects';
import { compressed, frameOf } from '@etcd-ops/kubernetes/testing';
import { collectKeys } from '../undelete/collect-keys.ts';
import { OPTIONS, ownedBy } from '../undelete/testing/saved-objects.ts';
import { bytesOf, momentOf, storeOf, type Objects } from '../undelete/testing/plan-against.ts';
import { planRollback, type RollbackInput } from './plan-rollback.ts';
import { rebaseStep } from './rebase-step.ts';

const SHOP = { 'namespaces/shop': { kind: 'Namespace' } };
const NOW_MS = Date.UTC(2026, 10, 20, 6);
const pathOf = (key: Buffer): string => key.toString().replace('/registry/', '');

async function planOf(
  saved: Objects,
  live: Objects,
  { selected = /./, ...given }: Partial<RollbackInput['options']> & { selected?: RegExp } = {},
) {
  const [moment, store] = [momentOf({ ...SHOP, ...saved }), storeOf({ ...SHOP, ...live })];
  const isSelected = (key: string): boolean => selected.test(key) && !key.includes('/apiservices/');
  const plan = await planRollback({
    saved: await collectKeys(
      moment,
      { ranges: [{}], isSelected, registryPrefixes: ['/registry'] },
      { keepsDeleting: true },
    ),
    selected: await store.read((await store.names(Buffer.alloc(0))).filter((key) => isSelected(key.toString()))),
    moment,
    store,
    options: { ...OPTIONS, keep: [], isNamed: false, ...given },
    nowMs: NOW_MS,
  });
  const outcome = Object.fromEntries([
    ...plan.removals.map(({ key, guard, goesWith }) => [
      pathOf(key),
      ['delete', guard, goesWith && `with ${pathOf(goesWith)}`].filter(Boolean).join(' '),
    ]),
    ...plan.steps.filter(({ action }) => action !== 'delete').map(({ key, action }) => [pathOf(key), action]),
    ...plan.leftOut.map(({ key, reason }) => [pathOf(key), reason]),
  ]) as Record<string, string>;
  const stepOf = (path: string) => plan.steps.find(({ key }) => pathOf(key) === path)!;
  return { ...plan, outcome, stepOf, written: (path: string) => JSON.parse(String(stepOf(path).value)) as JsonObject };
}

const widgetOf = (size: number, metadata: JsonObject, status: JsonObject): JsonObject => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata,
  spec: { size },
  status,
});
const WEB = 'deployments/shop/web';

test('a revert is an update: the generation rises, and status and finalizers stay', async () => {
  const plan = await planOf(
    { [WEB]: widgetOf(1, { generation: 2 }, { ready: 1 }) },
    { [WEB]: widgetOf(2, { generation: 5, finalizers: ['a.io/b'] }, { ready: 0 }) },
  );
  expect(plan.written(WEB)).toMatchObject(widgetOf(1, { generation: 6, finalizers: ['a.io/b'] }, { ready: 0 }));
});

test('compressed objects are reverted and deleted, but one of an unknown algorithm may have finalizers', async () => {
  const [NEW, LATER] = ['deployments/shop/new', 'deployments/shop/later'];
  const sized = (size: number, path = WEB): Buffer => compressed(bytesOf(path, widgetOf(size, {}, {})));
  const live = { [WEB]: sized(2), [NEW]: sized(1, NEW), [LATER]: frameOf(2, Buffer.of(1)) };
  const plan = await planOf({ [WEB]: sized(1) }, live);
  expect(plan.outcome).toEqual({ [WEB]: 'revert', [NEW]: 'delete', [LATER]: 'api-version' });
  expect(plan.written(WEB)).toMatchObject({ spec: { size: 1 } });
});

test('another status or finalizer is no difference', async () => {
  expect(
    (
      await planOf(
        { [WEB]: widgetOf(1, {}, { ready: 1 }) },
        { [WEB]: widgetOf(1, { finalizers: ['a.io/b'] }, { ready: 0 }) },
      )
    ).outcome,
  ).toEqual({});
});

describe('a write after the plan', () => {
  const rebased = async (today: JsonObject) => {
    const plan = await planOf({ [WEB]: widgetOf(1, {}, { ready: 1 }) }, { [WEB]: widgetOf(2, {}, { ready: 0 }) });
    return rebaseStep(plan.stepOf(WEB), { value: bytesOf(WEB, today), modRevision: 20, lease: 0n }, { nowMs: NOW_MS });
  };

  test('of the status is kept, and the revert goes on', async () => {
    const step = (await rebased(widgetOf(2, {}, { ready: 7 }))) as { value: Buffer };
    expect(step).toMatchObject({ expectedModRevision: 20 });
    expect(JSON.parse(String(step.value))).toMatchObject({ spec: { size: 1 }, status: { ready: 7 } });
  });

  test.each([
    ['content', widgetOf(3, {}, {})],
    ['labels', widgetOf(2, { labels: { a: 'b' } }, {})],
    ['uid', widgetOf(2, { uid: 'new' }, {})],
    ['owners', widgetOf(2, ownedBy('Mill', 'a.io/mills/shop/new'), {})],
    ['deletionTimestamp', widgetOf(2, { deletionTimestamp: '2026-11-20T06:00:00Z' }, {})],
  ])('of the %s is never overwritten', async (_field, today) => {
    expect(await rebased(today)).toBeUndefined();
  });
});

describe('objects that were created since', () => {
  test('are marked where finalizers or a kubelet must run, and removed otherwise', async () => {
    const plan = await planOf(
      {},
      {
        'configmaps/shop/plain': { kind: 'ConfigMap' },
        'configmaps/shop/held': { kind: 'ConfigMap', metadata: { finalizers: ['a.io/b'] } },
        'pods/shop/running': { kind: 'Pod', spec: { nodeName: 'n1', terminationGracePeriodSeconds: 60 } },
      },
    );
    expect(plan.stepOf('configmaps/shop/plain').value).toBeUndefined();
    expect(plan.written('configmaps/shop/held')['metadata']).toMatchObject({
      deletionTimestamp: '2026-11-20T06:00:00Z',
      finalizers: ['a.io/b'],
    });
    expect(plan.written('pods/shop/running')['metadata']).toMatchObject({
      deletionTimestamp: '2026-11-20T06:01:00Z',
      deletionGracePeriodSeconds: 60,
    });
  });

  test('go in an order in which no controller creates a claim again', async () => {
    const live = {
      'persistentvolumeclaims/shop/default': { kind: 'PersistentVolumeClaim' },
      'statefulsets/shop/db': { apiVersion: 'apps/v1', kind: 'StatefulSet' },
    };
    expect((await planOf({}, live)).steps.map(({ key }) => pathOf(key))).toEqual(Object.keys(live).toReversed());
  });

  test('stay encrypted when they are marked', async () => {
    const path = 'secrets/shop/held';
    const [key, secret] = [
      Buffer.from(`/registry/${path}`),
      { provider: 'aesgcm', name: 'key1', secret: Buffer.alloc(32) } as const,
    ];
    const encryption = new EncryptionConfig([[{ resources: ['secrets'], transformers: [secret] }]]);
    const sealed = encryptValue(secret, key, bytesOf(path, { kind: 'Secret', metadata: { finalizers: ['a.io/b'] } }));
    const value = (await planOf({}, { [path]: sealed }, { encryption })).stepOf(path).value!;
    expect([String(value).startsWith('k8s:enc:'), String(encryption.open(key, value))]).toEqual([
      true,
      expect.stringContaining('deletionTimestamp'),
    ]);
  });

  test("stay by Helm's resource policy in the rollback of a release", async () => {
    const metadata = { annotations: { 'helm.sh/resource-policy': 'keep' } };
    const live = {
      'configmaps/shop/kept': { kind: 'ConfigMap', metadata },
      'configmaps/shop/new': { kind: 'ConfigMap' },
    };
    const outcomesOf = async (isRelease: boolean) => {
      const { outcome } = await planOf({}, live, { isRelease });
      return Object.keys(live).map((path) => outcome[path]);
    };
    expect([await outcomesOf(true), await outcomesOf(false)]).toEqual([
      ['kept', 'delete'],
      ['delete', 'delete'],
    ]);
  });

  test('include those whose deletion had begun at the moment, and go with their namespace', async () => {
    const ending = { kind: 'ConfigMap', metadata: { deletionTimestamp: '2026-11-20T05:00:00Z' } };
    const live = {
      'configmaps/shop/ended': { kind: 'ConfigMap' },
      'namespaces/new': { kind: 'Namespace' },
      'configmaps/new/inside': { kind: 'ConfigMap' },
    };
    const { outcome, steps } = await planOf({ 'configmaps/shop/ended': ending }, live);
    expect(outcome).toEqual({
      'configmaps/shop/ended': 'delete',
      'namespaces/new': 'delete namespaces',
      'configmaps/new/inside': 'delete with namespaces/new',
    });
    expect(steps).toHaveLength(2);
  });

  test('stay if they describe machines, belong to controllers, or hide their finalizers', async () => {
    const sealed = Buffer.from('k8s:enc:aescbc:v1:key1:xxxx');
    const { outcome } = await planOf(
      {},
      {
        'minions/n1': { kind: 'Node' },
        'namespaces/kube-system': { kind: 'Namespace' },
        'ranges/serviceips': { kind: 'RangeAllocation' },
        'pods/shop/web-1': { kind: 'Pod', metadata: ownedBy('ReplicaSet', 'replicasets/shop/web') },
        'persistentvolumeclaims/shop/data': sealed,
        'secrets/shop/new': sealed,
      },
    );
    expect(outcome).toEqual({
      'minions/n1': 'infrastructure',
      'namespaces/kube-system': 'protected',
      'ranges/serviceips': 'allocation',
      'pods/shop/web-1': 'generated',
      'persistentvolumeclaims/shop/data': 'encrypted',
      'secrets/shop/new': 'delete encrypted',
    });
  });

  test('are expected back only if a controller makes them', async () => {
    const live = {
      'configmaps/shop/own': { kind: 'ConfigMap' },
      'serviceaccounts/shop/default': { kind: 'ServiceAccount' },
    };
    const { removals } = await planOf({}, live, { generated: true });
    expect(Object.fromEntries(removals.map(({ key, isGenerated }) => [pathOf(key), isGenerated]))).toEqual({
      'configmaps/shop/own': false,
      'serviceaccounts/shop/default': true,
    });
  });

  test('give up what they have adopted before they go', async () => {
    const plan = await planOf(
      { 'secrets/shop/old': { kind: 'Secret' } },
      {
        'secrets/shop/old': { kind: 'Secret', metadata: ownedBy('ConfigMap', 'configmaps/shop/new') },
        'configmaps/shop/new': { kind: 'ConfigMap' },
      },
    );
    expect(plan.written('secrets/shop/old')['metadata']).not.toHaveProperty('ownerReferences');
    expect(plan.steps.map(({ action, stage }) => `${action} ${stage}`)).toEqual(['revert 0', 'delete 1']);
  });
});

describe('a claim that goes with something else', () => {
  const owned = {
    'configmaps/shop/top': { kind: 'ConfigMap' },
    'secrets/shop/middle': { kind: 'Secret', metadata: ownedBy('ConfigMap', 'configmaps/shop/top') },
    'persistentvolumeclaims/shop/data': {
      kind: 'PersistentVolumeClaim',
      metadata: ownedBy('Secret', 'secrets/shop/middle'),
    },
  };
  const inNamespace = {
    'namespaces/new': { kind: 'Namespace', spec: { finalizers: ['kubernetes'] } },
    'persistentvolumeclaims/new/data': { kind: 'PersistentVolumeClaim' },
  };

  test('needs its confirmation although it is not selected', async () => {
    expect((await planOf({}, owned, { selected: /top/ })).outcome).toEqual({
      'configmaps/shop/top': 'delete',
      'persistentvolumeclaims/shop/data': 'delete claims with configmaps/shop/top',
    });
    expect((await planOf({}, inNamespace, { selected: /namespaces/ })).outcome).toEqual({
      'namespaces/new': 'delete namespaces',
      'persistentvolumeclaims/new/data': 'delete claims with namespaces/new',
    });
  });

  const CLAIM = 'persistentvolumeclaims/shop/data';
  const ownerOf = (apiVersion: string, kind: string, path: string) => ({
    apiVersion,
    kind,
    name: path.split('/').at(-1)!,
    uid: `uid of ${path}`,
  });
  const mill = ownerOf('a.io/v1', 'Mill', 'a.io/mills/shop/new');
  const stays = ownerOf('v1', 'Secret', 'secrets/shop/stays');

  test.for<[string, JsonObject[], isDeleted: boolean]>([
    ['a custom resource that goes', [mill], true],
    ['an earlier one of that name', [{ ...mill, uid: 'earlier' }], false],
    ['also one that stays', [mill, stays], false],
    ['also one that is gone', [ownerOf('v1', 'Secret', 'secrets/shop/gone'), mill], true],
  ])('is found by its owners: %s', async ([, ownerReferences, isDeleted]) => {
    const live = {
      'apiextensions.k8s.io/customresourcedefinitions/mills.a.io': { kind: 'CustomResourceDefinition' },
      'a.io/mills/shop/new': { apiVersion: 'a.io/v1', kind: 'Mill' },
      'secrets/shop/stays': { kind: 'Secret' },
      [CLAIM]: { kind: 'PersistentVolumeClaim', metadata: { ownerReferences } },
    };
    expect(CLAIM in (await planOf({}, live, { selected: /shop\/new/ })).outcome).toBe(isDeleted);
  });

  test.each([owned, inNamespace])('keeps that, too, if it is kept', async (live) => {
    expect(await planOf({}, live, { keep: ['claims'] })).toMatchObject({ steps: [], removals: [] });
  });
});

test('fields that cannot go back keep an object as it is', async () => {
  const definition = (versions: string[]): JsonObject => ({
    kind: 'CustomResourceDefinition',
    spec: { versions: versions.map((name) => ({ name })) },
    status: { storedVersions: versions },
  });
  const objectsOf = (isLater: boolean): Objects => ({
    'pods/shop/a': { kind: 'Pod', metadata: { labels: { isLater } }, spec: isLater ? { nodeName: 'n1' } : {} },
    'persistentvolumeclaims/shop/grown': { kind: 'PersistentVolumeClaim', spec: { size: isLater ? 2 : 1 } },
    'persistentvolumeclaims/shop/labelled': { kind: 'PersistentVolumeClaim', metadata: { labels: { isLater } } },
    'persistentvolumeclaims/shop/anew': {
      kind: 'PersistentVolumeClaim',
      metadata: { uid: String(isLater), labels: { isLater } },
    },
    'apiextensions.k8s.io/customresourcedefinitions/as.a.io': definition(isLater ? ['v1', 'v2'] : ['v1']),
  });
  expect((await planOf(objectsOf(false), objectsOf(true))).outcome).toEqual({
    'pods/shop/a': 'immutable',
    'persistentvolumeclaims/shop/grown': 'volume',
    'persistentvolumeclaims/shop/labelled': 'revert',
    'persistentvolumeclaims/shop/anew': 'volume',
    'apiextensions.k8s.io/customresourcedefinitions/as.a.io': 'immutable',
  });
});

test('what cannot be read is neither reverted nor deleted', async () => {
  const sealed = (text: string): Buffer => Buffer.from(`k8s:enc:aescbc:v1:key1:${text}`);
  const unknownKind = Buffer.from('k8s\0\n\n\n\u0002v9\u0012\u0004Mill\u0012\0');
  const live = { [WEB]: sealed('new'), 'deployments/shop/new': sealed('new'), 'mills/shop/new': unknownKind };
  expect((await planOf({ [WEB]: sealed('old') }, live)).outcome).toEqual({
    [WEB]: 'encrypted',
    'deployments/shop/new': 'encrypted',
    'mills/shop/new': 'api-version',
  });
});

test('compact_rev_key and the keys of etcd-ops are never written', async () => {
  const today = { value: Buffer.from('new'), modRevision: 9, lease: 0n };
  const old = (key: string) => ({ key: Buffer.from(key), value: Buffer.from('old'), modRevision: 7, lease: 0n });
  const { steps, leftOut } = await planRollback({
    saved: [old('compact_rev_key'), old('/etcd-ops/mirror/a/checkpoint'), old('/app')],
    selected: new Map(['compact_rev_key', '/etcd-ops/mirror/b/checkpoint', '/app'].map((key) => [key, today])),
    moment: momentOf({}),
    store: storeOf({}),
    options: { ...OPTIONS, keep: [], isNamed: true },
    nowMs: NOW_MS,
  });
  expect(steps.map(({ key }) => String(key))).toEqual(['/app']);
  expect(leftOut.map(({ reason }) => reason)).toEqual(['protected', 'protected', 'protected']);
});

describe('a StatefulSet that deletes the claims of surplus replicas', () => {
  const [SET, CLAIM] = ['statefulsets/shop/db', 'persistentvolumeclaims/shop/data-db-0'];
  const state = (replicas: number, metadata: JsonObject = {}): Objects => ({
    [SET]: {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      spec: {
        replicas,
        volumeClaimTemplates: [{ metadata: { name: 'data' } }],
        persistentVolumeClaimRetentionPolicy: { whenScaled: 'Delete' },
      },
    },
    [CLAIM]: { kind: 'PersistentVolumeClaim', metadata, spec: { volumeName: 'disk' } },
    'persistentvolumes/disk': {
      kind: 'PersistentVolume',
      spec: {
        persistentVolumeReclaimPolicy: 'Delete',
        claimRef: { namespace: 'shop', name: 'data-db-0', uid: `uid of ${CLAIM}` },
      },
    },
  });
  const selected = /statefulsets/;

  test('takes its claim away from the stopping pod when it is scaled up again', async () => {
    const plan = await planOf(state(1), state(0, ownedBy('Pod', 'pods/shop/db-0')), { selected });
    expect(plan.volumes).toMatchObject([{ state: 'endangered' }]);
    expect(plan.written(CLAIM)['metadata']).not.toHaveProperty('ownerReferences');
    expect(plan.stepOf(CLAIM).stage).toBe(plan.stepOf(SET).stage);
  });

  test('is scaled down only with a confirmation for its claims', async () => {
    expect((await planOf(state(0), state(1), { selected })).outcome).toEqual({
      [SET]: 'revert',
      [CLAIM]: `delete claims with ${SET}`,
    });
    expect((await planOf(state(0), state(1), { selected, keep: ['claims'] })).outcome).toEqual({ [SET]: 'kept' });
  });
});

test('a node that has registered again gets its labels and taints, and keeps what describes its machine', async () => {
  const node = (uid: string, labels: JsonObject, taints: string[]): Objects => ({
    'minions/n2': {
      kind: 'Node',
      metadata: { uid, labels: { 'kubernetes.io/arch': uid, ...labels } },
      spec: { podCIDR: uid, taints: taints.map((key) => ({ key, effect: 'NoSchedule' })) },
    },
  });
  const plan = await planOf(
    node('old', { pool: 'gpu' }, ['gpu', 'node.kubernetes.io/unreachable']),
    node('new', {}, []),
    { isNamed: true },
  );
  expect(plan.written('minions/n2')).toMatchObject(node('new', { pool: 'gpu' }, ['gpu'])['minions/n2']!);
});
