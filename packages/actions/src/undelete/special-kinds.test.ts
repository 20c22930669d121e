import { EncryptionConfig, encryptValue, type EncryptionKey } from '@etcd-ops/kubernetes/encryption';
import { readStoredObject, type JsonObject } from '@etcd-ops/kubernetes/objects';
import { describe, expect, test } from 'vitest';
import { planRollback } from '../rollback/index.ts';
import { planUndelete } from './index.ts';
import { outcomeOf, WAYS, World } from './testing/index.ts';

const DEFINITION = 'apiextensions.k8s.io/customresourcedefinitions/mills.a.io';
const [SERVICE, NODE, MILL] = ['services/specs/shop/web', 'minions/worker', 'a.io/mills/shop/one'];
const chosenPort = (nodePort: number): JsonObject => ({
  metadata: { managedFields: [{ fieldsV1: { 'f:nodePort': {} } }] },
  spec: { ports: [{ port: 80, nodePort }] },
});

describe.for(WAYS)('through %s', (way) => {
  test('a rollback reverts what people write, and leaves what controllers write', async () => {
    const [aggregated, plain] = ['clusterroles/aggregated', 'clusterroles/plain'];
    const world = new World(way, {
      [DEFINITION]: { spec: { group: 'a.io', versions: [{ name: 'v1' }] } },
      [MILL]: { status: { written: 'by people' } },
      [aggregated]: { aggregationRule: { old: true }, rules: ['old'] },
      [plain]: { rules: ['old'] },
      [SERVICE]: chosenPort(30_001),
      [NODE]: { metadata: { labels: { pool: 'old' } } },
    });
    const { objects } = world;
    const revision = await world.backUp();
    objects.patch(MILL, { status: { written: 'wrongly' } });
    for (const role of [aggregated, plain]) objects.patch(role, { rules: ['new'] });
    objects.patch(SERVICE, chosenPort(30_002));
    objects.patch(NODE, { metadata: { labels: { pool: 'new' } } });
    objects.create({ 'minions/added': {} });
    const outcome = outcomeOf(await world.rollback({ prefix: '/registry/', revision, withoutPin: true }));
    expect(outcome).toMatchObject({
      [MILL]: 'revert',
      [plain]: 'revert',
      [SERVICE]: 'revert',
      [NODE]: 'infrastructure',
    });
    const fields = [
      [MILL, 'status.written'],
      [aggregated, 'rules'],
      [NODE, 'metadata.labels.pool'],
      ['minions/added', 'kind'],
    ] as const;
    expect(fields.map(([path, field]) => objects.field(path, field))).toEqual(['by people', ['new'], 'new', 'Node']);
  });

  test('a node that has registered again gets its old labels only on request, and keeps what describes its machine', async () => {
    const node = (zone: string, labels = {}): JsonObject => ({
      metadata: { labels: { 'topology.kubernetes.io/zone': zone, ...labels } },
      spec: { providerID: zone },
    });
    const world = new World(way, { [NODE]: node('old', { pool: 'gpu' }) });
    const request = { kind: ['node'], revision: await world.backUp() };
    world.objects.create({ [NODE]: node('new') });
    expect(outcomeOf(await world.undelete(request))).toEqual({ [NODE]: 'recreated !' });
    await world.undelete({ ...request, overwrite: true });
    expect(world.objects.get(NODE)).toMatchObject(node('new', { pool: 'gpu' }));
  });

  test('an encrypted Secret returns with its content, but is neither read nor deleted unseen without the keys', async () => {
    const key: EncryptionKey = { provider: 'aesgcm', name: 'key1', secret: Buffer.alloc(32, 1) };
    const encryption = new EncryptionConfig([[{ resources: ['secrets'], transformers: [key] }]]);
    const [world, path] = [
      new World(way, { 'configmaps/shop/sh.helm.release.v1.web.v1': { metadata: { labels: { app: 'web' } } } }),
      '/registry/secrets/shop/login',
    ];
    const metadata = { name: 'login', namespace: 'shop', uid: 'login', labels: { app: 'web' } };
    const plain = JSON.stringify({ apiVersion: 'v1', kind: 'Secret', metadata, data: { password: 'old' } });
    const before = await world.backUp();
    world.etcd.write({ key: path, value: encryptValue(key, Buffer.from(path), Buffer.from(plain)) });
    const request = { namespace: ['shop'], revision: await world.backUp() };
    if (way === 'etcd') {
      const { result } = await planRollback({ ...request, revision: before }, world.rollbackContext);
      expect(result.confirm).toEqual(['encrypted']);
      const release = await planRollback({ ...request, revision: before, release: 'web' }, world.rollbackContext);
      expect(outcomeOf(release.result)).toEqual({ 'secrets/shop/login': 'encrypted !' });
      expect(outcomeOf(await world.undelete({ keys: [path], revision: request.revision, toPrefix: '/copy' }))).toEqual({
        'secrets/shop/login': 'encrypted !',
      });
    }
    world.etcd.set({ [path]: undefined });
    await world.backUp();
    const reason = way === 'etcd' ? 'encryption-key !' : 'encrypted !';
    expect(outcomeOf(await world.undelete(request))).toEqual({ 'secrets/shop/login': reason });
    await expect(world.undelete({ ...request, selector: 'app=web' })).rejects.toThrow('labels of encrypted objects');

    world.encryption = encryption;
    const runs = [() => world.undelete({ namespace: ['shop'], selector: 'app=web' }), () => world.rollback(request)];
    for (const run of runs) {
      expect(outcomeOf(await run())).toEqual({ 'secrets/shop/login': 'create' });
      const { value } = world.etcd.get(path)!;
      expect(String(way === 'etcd' ? encryption.open(Buffer.from(path), value) : value)).toContain('"password":"old"');
      world.etcd.set({ [path]: undefined });
    }
  });
});

test('an encrypted object that may have gone with its owner is named, and is not written', async () => {
  const [owner, sealed] = ['deployments/shop/web', 'secrets/shop/sealed'];
  const world = new World('etcd', { [owner]: {} });
  world.etcd.set({ [`/registry/${sealed}`]: 'k8s:enc:aescbc:v1:key1:bytes' });
  await world.backUp();
  world.objects.delete(owner);
  world.etcd.set({ [`/registry/${sealed}`]: undefined });
  await world.backUp();
  expect(outcomeOf(await world.undelete({ kind: ['deploy/web'] }))).toEqual({
    [owner]: 'create',
    [sealed]: 'owner-unknown !',
  });
});

test('no snapshot is taken anew through an API server, under the name of one that is gone', async () => {
  const snapshot = 'snapshot.storage.k8s.io/volumesnapshots/shop/monday';
  const world = new World('api-server');
  const status = { boundVolumeSnapshotContentName: 'a' };
  world.objects.store(snapshot, {
    apiVersion: 'snapshot.storage.k8s.io/v1',
    kind: 'VolumeSnapshot',
    metadata: { uid: 'old' },
    status,
  });
  const revision = await world.backUp();
  world.objects.delete(snapshot);
  const { result } = await planUndelete({ namespace: ['shop'], revision }, world.undeleteContext);
  expect(outcomeOf(result)).toEqual({ [snapshot]: 'snapshot !' });
});

test.for(['undelete', 'rollback'] as const)('an %s in etcd reserves the node ports of a Service', async (action) => {
  const world = new World('etcd', { [SERVICE]: chosenPort(30_001) });
  const [key, table] = [
    '/registry/ranges/servicenodeports',
    'k8s\0\n\u0015\n\u0002v1\u0012\u000FRangeAllocation\u0012\r\u0012\v30000-32767',
  ];
  const revision = await world.backUp();
  world.objects.delete(SERVICE);
  world.etcd.set({ [key]: table });
  await world[action]({ namespace: ['shop'], revision });
  expect(readStoredObject(world.etcd.get(key)!.value)).toMatchObject({
    object: { data: Buffer.of(0b10).toString('base64') },
  });
});

test('of two API servers in one etcd, only the chosen one is written, and the other is named', async () => {
  const world = new World('etcd', { 'secrets/shop/a': {} });
  const { etcd } = world;
  etcd.set(
    Object.fromEntries(
      Object.entries(etcd.values('/registry/')).map(([key, value]) => [key.replace('/registry', '/tenant'), value]),
    ),
  );
  const request = { namespace: ['shop'], revision: await world.backUp() };
  etcd.set({
    '/registry/secrets/shop/a': undefined,
    '/tenant/secrets/shop/a': undefined,
    '/tenant/namespaces/shop': undefined,
  });
  await world.backUp();
  const { result } = await planUndelete(request, world.undeleteContext);
  expect([outcomeOf(result), result.otherRegistries]).toEqual([
    { 'secrets/shop/a': 'create' },
    [{ prefix: '/tenant', deleted: ['shop'] }],
  ]);
  const outcome = outcomeOf(await world.rollback({ ...request, registryPrefix: ['/tenant'] }));
  expect(outcome).toEqual({ '/tenant/namespaces/shop': 'create', '/tenant/secrets/shop/a': 'create' });
});
