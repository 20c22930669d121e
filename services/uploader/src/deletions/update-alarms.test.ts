import type { AlarmSettings, DeletionAlarm } from '@etcd-ops/bus';
import { LocalStore, readInventory } from '@etcd-ops/core';
import { tempDir } from '@etcd-ops/test-kit';
import { findDeletionById } from '@etcd-ops/undo/deletions';
import { expect, onTestFinished, test } from 'vitest';
import { SimulatedCluster } from '../testing/simulated-cluster.ts';

const GOING = { deletionTimestamp: '2026-11-20T06:00:00Z' };
const [CLAIM, VOLUME, POD] = ['persistentvolumeclaims/shop/data-db-0', 'persistentvolumes/shop', 'pods/shop/db-0'];

/** A Kubernetes with a database in `shop`. Paths are below /registry, and `put` changes only the given fields. */
class Scene {
  readonly cluster: SimulatedCluster;
  readonly store: LocalStore;
  readonly #objects = new Map<string, { metadata: object; spec: object }>();

  constructor(settings: Partial<AlarmSettings> = {}) {
    const scratch = tempDir();
    onTestFinished(async () => await scratch[Symbol.asyncDispose]());
    this.store = new LocalStore(scratch.file('store'));
    this.cluster = new SimulatedCluster({ ...settings, store: this.store });
    this.cluster.raisesAlarms = true;
    for (const path of ['namespaces/shop', 'secrets/shop/key', 'minions/a', 'deployments/kube-system/dns']) {
      this.put(path);
    }
    this.put('minions/b', { labels: { pool: 'gpu' } });
    this.put(
      VOLUME,
      {},
      { persistentVolumeReclaimPolicy: 'Delete', claimRef: { namespace: 'shop', name: 'data-db-0' } },
    );
    this.put(CLAIM, {}, { volumeName: 'shop' });
    this.put(POD, {}, { volumes: [{ persistentVolumeClaim: { claimName: 'data-db-0' } }] });
  }

  put(path: string, metadata: object = {}, spec: object = {}): void {
    const fresh = {
      uid: path,
      name: path.split('/').at(-1),
      creationTimestamp: new Date(this.cluster.nowMs).toISOString(),
    };
    const known = this.#objects.get(path) ?? { metadata: fresh, spec: {} };
    const object = { metadata: { ...known.metadata, ...metadata }, spec: { ...known.spec, ...spec } };
    this.#objects.set(path, object);
    this.cluster.write({
      key: `/registry/${path}`,
      value: JSON.stringify({ apiVersion: 'v1', kind: 'Any', ...object }),
    });
  }

  /** Writes objects that are encrypted at rest. */
  hide(...paths: string[]): void {
    for (const path of paths) this.cluster.write({ key: `/registry/${path}`, value: 'k8s:enc:aescbc:v1:key1:xxxx' });
  }

  remove(...paths: string[]): void {
    for (const path of paths) {
      this.#objects.delete(path);
      this.cluster.delete(`/registry/${path}`);
    }
  }

  passingNamespace(name: string): void {
    this.put(`namespaces/${name}`);
    this.put(`namespaces/${name}`, GOING);
    this.remove(`namespaces/${name}`);
  }

  /** Lets time pass, and returns the open alarms. */
  async alarms(ms = 20_000): Promise<DeletionAlarm[]> {
    await this.cluster.pass(ms);
    return this.cluster.watch!.alarms.flatMap(({ alarm }) => (alarm.backAt === undefined ? alarm : []));
  }
}

type Act = (scene: Scene) => void;
const nothing: Act = () => undefined;
const deleteClaim: Act = (scene) => scene.put(CLAIM, GOING);

test.each<[string, Act, Act, string[] | undefined]>([
  ['a mounted claim', nothing, deleteClaim, ['persistentvolumeclaims/data-db-0 -n shop']],
  ['a bound volume', nothing, (scene) => scene.put(VOLUME, GOING), [VOLUME]],
  ['all nodes', nothing, (scene) => scene.remove('minions/a', 'minions/b'), ['nodes/a', 'nodes/b']],
  [
    'a workload of kube-system',
    nothing,
    (scene) => scene.remove('deployments/kube-system/dns'),
    ['deployments/dns -n kube-system'],
  ],
  ['one node of two', nothing, (scene) => scene.remove('minions/a'), undefined],
  ['a young claim that nothing mounts', (scene) => scene.remove(POD), deleteClaim, undefined],
  [
    'a claim whose volume is retained',
    (scene) => scene.put(VOLUME, {}, { persistentVolumeReclaimPolicy: 'Retain' }),
    deleteClaim,
    undefined,
  ],
  [
    'the claim of an ephemeral volume',
    (scene) => scene.put(CLAIM, { ownerReferences: [{ kind: 'Pod', name: 'data', uid: 'p', controller: true }] }),
    deleteClaim,
    undefined,
  ],
])('the deletion of %s is weighed', async (_name, prepare, act, objects) => {
  const scene = new Scene();
  prepare(scene);
  await scene.alarms();
  act(scene);
  expect(await scene.alarms()).toMatchObject(objects === undefined ? [] : [{ objects }]);
});

const [WEB, WORKER, SERVICE] = ['deployments/shop/web', 'deployments/shop/worker', 'services/specs/shop/web'];
const KUSTOMIZATION = 'kustomize.toolkit.fluxcd.io/kustomizations/flux-system/shop';

test.each<[string, string[][], boolean]>([
  ['a workload with its Service', [[WEB, SERVICE]], true],
  ['the same in two deltas', [[SERVICE], [WEB]], true],
  ['the last workloads of a namespace', [[WEB, WORKER]], true],
  ['a Kustomization', [[KUSTOMIZATION]], true],
  ['one workload of two', [[WORKER]], false],
  ['a Service', [[SERVICE]], false],
])('the removal of %s may take an application', async (_name, deltas, isAlarm) => {
  const scene = new Scene();
  for (const path of [WEB, WORKER, SERVICE, KUSTOMIZATION]) scene.put(path);
  // The next delta ends half a second later.
  await scene.alarms(19_500);
  for (const paths of deltas) {
    scene.remove(...paths);
    await scene.alarms(1_000);
  }
  expect(await scene.alarms()).toHaveLength(Number(isAlarm));
  for (const path of deltas.flat()) scene.put(path);
  expect(await scene.alarms()).toEqual([]);
});

test('an application that is replaced at once raises no alarm', async () => {
  const scene = new Scene();
  for (const path of [WEB, SERVICE]) scene.put(path);
  await scene.alarms();
  scene.remove(WEB, SERVICE);
  for (const path of [WEB, SERVICE]) scene.put(path);
  await scene.alarms();
  expect(scene.cluster.watch!.alarms).toEqual([]);
});

const [APPLICATION, PREVIEW] = ['argoproj.io/applications/argocd/shop', 'argoproj.io/applications/previews/shop'];
const [OPERATED, ENDPOINT] = ['example.com/shops/shop/main', 'cilium.io/ciliumendpoints/shop/web-a'];

test.each<[string, string[], boolean]>([
  ['a Kustomization', [KUSTOMIZATION], true],
  ['an Application', [APPLICATION], true],
  ['a workload with its Service', [WEB, SERVICE], true],
  ['the last workloads of a namespace', [WEB, WORKER], true],
  ['workloads after a resource that is too young to own them', [ENDPOINT, WEB, WORKER], true],
  ['workloads before an older resource', [WEB, WORKER, OPERATED], true],
  ['workloads after a resource that may own them', [OPERATED, WEB, WORKER, SERVICE], false],
  ['an Application beside an ApplicationSet', [PREVIEW], false],
  ['one workload of two', [WORKER], false],
  ['a Service', [SERVICE], false],
])('with encryption, the removal of %s may take an application', async (_name, removed, isAlarm) => {
  const scene = new Scene();
  scene.hide('argoproj.io/applicationsets/previews/all', APPLICATION, PREVIEW, KUSTOMIZATION);
  scene.hide(OPERATED, WEB, WORKER, SERVICE, ENDPOINT);
  await scene.alarms();
  scene.remove(...removed);
  expect(await scene.alarms()).toHaveLength(Number(isAlarm));
  scene.hide(...removed);
  expect(await scene.alarms()).toEqual([]);
});

test.each(['is replaced at once', 'goes while etcd does not answer'])(
  'an encrypted application that %s raises no alarm',
  async (how) => {
    const scene = new Scene();
    scene.hide(KUSTOMIZATION, WEB, SERVICE);
    await scene.alarms();
    scene.remove(KUSTOMIZATION, WEB, SERVICE);
    if (how === 'is replaced at once') scene.hide(KUSTOMIZATION, WEB, SERVICE);
    else scene.cluster.isReachable = false;
    await scene.alarms();
    expect(scene.cluster.watch!.alarms).toEqual([]);
  },
);

test.each([
  { ageMinutes: 30, alarms: [{ name: 'team-1', series: { count: 3, ignore: 'team-*' } }] },
  { ageMinutes: 70, alarms: [{ name: 'team-1' }, { name: 'team-2' }, { name: 'team-3' }] },
])('encrypted namespaces share an alarm only while they are young ($ageMinutes min)', async (given) => {
  const scene = new Scene();
  const namespaces = [1, 2, 3].map((number) => `namespaces/team-${number}`);
  await scene.alarms();
  scene.hide(...namespaces);
  for (let minute = 0; minute < given.ageMinutes; minute += 10) {
    scene.put('minions/a');
    await scene.alarms(600_000);
  }
  for (const path of namespaces) {
    scene.remove(path);
    await scene.alarms();
  }
  expect(await scene.alarms()).toMatchObject(given.alarms);
});

test('each encrypted namespace with a claim gets its own alarm, however young it is', async () => {
  const scene = new Scene();
  const names = ['team-1', 'team-2', 'team-3'];
  const pathsOf = (name: string): string[] => [`persistentvolumeclaims/${name}/data`, `namespaces/${name}`];
  await scene.alarms();
  for (const name of names) {
    scene.hide(...pathsOf(name).toReversed());
    await scene.alarms();
    scene.remove(...pathsOf(name));
    await scene.alarms();
  }
  const alarms = await scene.alarms();
  expect(alarms).toHaveLength(names.length);
  expect(alarms.filter(({ series }) => series !== undefined)).toEqual([]);
});

test('young encrypted workloads of a namespace share an alarm from the third on', async () => {
  const scene = new Scene();
  await scene.alarms();
  for (let run = 0; run < 5; run++) {
    scene.hide(`deployments/tests/run-${run}`);
    await scene.alarms();
    scene.remove(`deployments/tests/run-${run}`);
    await scene.alarms();
  }
  expect(await scene.alarms()).toMatchObject([{}, { series: { count: 4, ignore: 'tests' } }]);
});

const SCRATCH = ['persistentvolumeclaims/shop/db-0-scratch', 'persistentvolumes/scratch'];

test.each<[string, string[], object[]]>([
  ['a claim', [POD, CLAIM], [{ objects: ['persistentvolumeclaims/data-db-0 -n shop'], unreadClaims: 1, weight: 2 }]],
  ['a volume under its claim', [VOLUME], [{ objects: [VOLUME], weight: 2 }]],
  ['an ephemeral volume', [POD, ...SCRATCH], []],
])('with encryption, the key names tell that %s went', async (_name, removed, alarms) => {
  const scene = new Scene();
  scene.hide(CLAIM, VOLUME, ...SCRATCH);
  await scene.alarms();
  for (const path of removed) {
    scene.remove(path);
    await scene.alarms();
  }
  expect(await scene.alarms()).toMatchObject(alarms);
});

test('an encrypted claim of the same name may have an empty disk, so it ends no alarm', async () => {
  const scene = new Scene();
  scene.hide(CLAIM, VOLUME);
  await scene.alarms();
  scene.remove(CLAIM);
  await scene.alarms();
  scene.hide(CLAIM);
  expect(await scene.alarms()).toMatchObject([{ unreadClaims: 1 }]);
});

test('a pending deletion raises one alarm, which follows its volume and ends when it is cancelled', async () => {
  const scene = new Scene();
  await scene.alarms();
  deleteClaim(scene);
  expect((await scene.alarms())[0]!.volumes).toEqual([{ name: 'shop', claim: 'shop/data-db-0', policy: 'Delete' }]);
  scene.put(CLAIM, { labels: { written: 'again' } });
  scene.put(VOLUME, {}, { persistentVolumeReclaimPolicy: 'Retain' });
  const [alarm, ...others] = await scene.alarms();
  expect([alarm!.volumes![0]!.now, others]).toEqual(['safe', []]);
  scene.put(CLAIM, { deletionTimestamp: undefined });
  expect(await scene.alarms()).toEqual([]);
  const inventory = await readInventory(scene.store, 'prod');
  const found = await findDeletionById(scene.store, inventory, alarm!.id, {});
  expect(found!.deletion.removals).toMatchObject([{ recreated: scene.cluster.revision }]);
});

test('a scaling that dooms a disk is undone by a rollback to the revision before it', async () => {
  const scene = new Scene();
  scene.put('statefulsets/shop/db', {}, { replicas: 1, volumeClaimTemplates: [{ metadata: { name: 'data' } }] });
  const { revision } = scene.cluster;
  for (const generation of [2, 3]) scene.put('statefulsets/shop/db', { generation }, { replicas: 0 });
  scene.put(CLAIM, { ownerReferences: [{ kind: 'Pod', name: 'db-0', uid: POD, controller: true }] });
  expect((await scene.alarms())[0]!.command.join(' ')).toContain(
    `rollback --namespace shop --kind statefulsets/db --revision ${revision} `,
  );
  scene.put(CLAIM, { ownerReferences: [] });
  expect(await scene.alarms()).toEqual([]);
});

test('the alarm of a recreated namespace lasts until its Secret and its disk are back', async () => {
  const scene = new Scene();
  await scene.alarms();
  scene.put('namespaces/shop', GOING);
  await scene.alarms();
  scene.put(VOLUME, {}, { persistentVolumeReclaimPolicy: 'Retain' });
  scene.remove(POD, CLAIM, 'secrets/shop/key', 'namespaces/shop');
  scene.put('namespaces/shop');
  scene.put(CLAIM, {}, { volumeName: 'empty' });
  expect(await scene.alarms()).toMatchObject([{ missing: 2, volumes: [{ now: 'replaced' }] }]);
  scene.put('secrets/shop/key');
  expect(await scene.alarms()).toMatchObject([{ missing: 1 }]);
  scene.put(CLAIM, {}, { volumeName: 'shop' });
  expect(await scene.alarms()).toEqual([]);
});

test('the alarm of nodes lasts until they have their labels', async () => {
  const scene = new Scene();
  await scene.alarms();
  scene.remove('minions/a', 'minions/b');
  for (const node of ['minions/a', 'minions/b']) scene.put(node);
  expect(await scene.alarms()).toMatchObject([{ missing: 1 }]);
  scene.put('minions/b', { labels: { pool: 'gpu' } });
  expect(await scene.alarms()).toEqual([]);
});

test.each([
  { ignore: [], ofPipeline: [{ name: 'ci-0', series: { count: 12, ignore: 'ci-*' } }] },
  { ignore: ['ci-*'], ofPipeline: [] },
])(
  'namespaces of a pipeline share an alarm and hide no other, with $ignore ignored',
  async ({ ignore, ofPipeline }) => {
    const scene = new Scene({ ignore, alarmsPerHourMax: 1 });
    for (let run = 0; run < 12; run++) {
      await scene.alarms();
      scene.passingNamespace(`ci-${run}`);
    }
    scene.passingNamespace('payments');
    await scene.alarms();
    scene.passingNamespace('uncounted');
    await scene.alarms();
    scene.put('namespaces/shop', GOING);
    expect(await scene.alarms()).toMatchObject([...ofPipeline, { name: 'payments' }, { name: 'shop' }]);
  },
);

test('an alarm is named after its weightiest part', async () => {
  const scene = new Scene();
  await scene.alarms();
  scene.passingNamespace('ci-1');
  scene.put('namespaces/shop', GOING);
  expect(await scene.alarms()).toMatchObject([{ name: 'shop', moreDeletions: 1 }]);
});
