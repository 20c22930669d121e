import { createPin, EtcdOpsError } from '@etcd-ops/core';
import { faultyStore, rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { NAMESPACE_LABEL } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Moment, TaskSpec } from '../../resources/etcd-task.ts';
import { ModelCluster } from '../testing/model-cluster.ts';

const FULL_MS = Date.UTC(2025, 11, 31, 20);
const HOUR_MS = 3_600_000;
const scratch = tempDir();
const REPOSITORIES = {
  production: new TestRepository(scratch.file('production')),
  withUsers: new TestRepository(scratch.file('with-users')),
};

/** The full snapshot has revision 40. The deltas end at 45 and at 50, which deletes a key. */
beforeAll(async () => {
  const puts = Array.from({ length: 48 }, (_, index) => [{ key: `/key/${index}`, valueBytes: 1 }]);
  const rows = rowsOfHistory([...puts, [{ key: '/key/0', deleted: true }]]);
  writeModelStore(scratch.file('db'), rows.slice(0, 39));
  for (const [name, repository] of Object.entries(REPOSITORIES)) {
    const manifest = name === 'withUsers' ? { authEnabled: true, clusterId: '2' } : {};
    await repository.addFull(scratch.file('db'), { timeline: 2, createdAtMs: FULL_MS, manifest });
    await repository.addDelta(rows.slice(39, 44), { timeline: 2, lastObservedMs: FULL_MS + HOUR_MS / 2 });
    await repository.addDelta(rows.slice(44), { timeline: 2, lastObservedMs: FULL_MS + HOUR_MS });
  }
  const target = { kind: 'revision', revision: 42 } as const;
  await createPin(REPOSITORIES.production.store, {
    cluster: 'test',
    name: 'release',
    target,
    reason: 'a test',
    nowMs: Date.now(),
  });
});
afterAll(() => scratch[Symbol.asyncDispose]());

/** A restore from the repository `test`, through an EtcdStore of the task's namespace. */
class Scene extends ModelCluster {
  store = faultyStore(REPOSITORIES.production.store);
  readonly declared = { provider: 'S3', bucket: 'production', credentials: { secretName: 'reader' } };
  /** The StatefulSet's own backup, if it has one. */
  own: { name: string; bucket: string } | undefined;
  /** The answer of the restorers to each request. */
  failure: EtcdOpsError | undefined;

  constructor(backupName?: string, fields: Partial<TaskSpec['restore']> = {}) {
    super('Parallel');
    const source = { repository: 'test', store: { name: 'production' } };
    this.task.spec = { backupName, restore: { statefulSetName: 'etcd', source, ...fields } };
    if (backupName !== undefined) this.own = { name: 'etcd', bucket: 'staging' };
    this.adapt = (around) => {
      const { operator } = around;
      const { name, bucket } = this.own ?? {};
      const ofOperator = { managedBy: 'operator', labels: { [NAMESPACE_LABEL]: 'shop' } };
      const own = this.own && { ...around.cluster(), ...ofOperator, name, store: { provider: 'S3', bucket } };
      Object.assign(operator, {
        stores: { get: () => ({ metadata: { namespace: 'shop' }, spec: this.declared }) },
        backups: { list: () => [{ metadata: {} }], get: () => ({ spec: { store: { name: 'own' } } }) },
      });
      Object.assign(operator.context, {
        clusters: { get: () => own },
        secrets: { resolve: async (path: string) => path },
        openStore: async () => this.store,
        etcd: { accessOf: async () => own },
      });
      const { nc } = operator.context.ops;
      const request = nc.request.bind(nc);
      nc.request = async (subject, ...rest) => {
        if (this.failure !== undefined && !subject.endsWith('.snapshot')) throw this.failure;
        return await request(subject, ...rest);
      };
      return { ...around, cluster: () => (backupName === undefined ? expect.unreachable() : (own as never)) };
    };
  }

  /** Runs until the task is in that step or phase, or has ended. */
  async until(wanted: string) {
    for (let turn = 0; turn < 40 && !this.isOver; turn++) {
      await this.reconcile();
      const { step, phase } = this.task.status ?? {};
      if (step === wanted || phase === wanted) break;
      this.advanceOthers();
    }
    return this.task.status ?? {};
  }

  get writes(): string[] {
    return this.store.calls.filter((call) => !/^(?:get|list|stat|stream)\b/.test(call));
  }
}

test('without an EtcdBackup, a restore asks no service and writes nothing to its source', async () => {
  const scene = new Scene();
  const { plan } = await scene.until('Check');
  expect(plan?.source).toEqual({
    store: 's3://production',
    repository: 'test',
    clusterId: '1',
    newestRevision: 50,
    newestTime: '2025-12-31T21:00:00Z',
  });
  expect(plan?.summary).toMatch(/repository test in s3:..production.* 3 h.* before this plan.*no running backup/);
  expect(scene.volumes.map(({ data }) => data)).toEqual(['new', 'new', 'new']);
  expect([scene.requests, scene.writes, scene.violations]).toEqual([[], [], []]);
});

test.for([100, 10 ** 12])(
  'an etcd at revision %i is pinned in its own backups, and gets a higher one',
  async (head) => {
    const scene = new Scene('etcd');
    scene.head = head;
    const { raisedRevision, result, plan } = await scene.until('Fill');
    expect([[...scene.pins], result, plan?.warnings]).toEqual([[scene.head], { pin: 'pin' }, undefined]);
    // The source may have gone on for three hours.
    expect(raisedRevision).toBeGreaterThan(Math.max(scene.head, 10 ** 9));
    await scene.until('Check');
    expect([scene.writes, scene.violations]).toEqual([[], []]);
  },
);

test.for([
  ['production', 0, 'WRITES'],
  ['staging', 1, 'pins the current state'],
] as const)('a backup of the same name in the bucket %s gets %i pins', async ([bucket, pins, sentence]) => {
  const scene = new Scene('etcd');
  scene.own = { name: 'test', bucket };
  expect(await scene.until('Check')).toMatchObject({
    step: 'Check',
    plan: { summary: expect.stringContaining(sentence) },
  });
  expect([scene.pins.size, scene.requests.length > 0]).toEqual([pins, pins > 0]);
});

test.for<[Moment, number]>([
  [{ pin: 'release' }, 42],
  [{ revision: 47, timeline: 2 }, 47],
  [{ time: '2026-01-01T04:45:00+08:00' }, 45],
  [{ beforeDelete: '/key/0' }, 49],
  [{ beforeDeletePrefix: '/key/' }, 49],
])('the moment %j is revision %i of the source', async ([to, revision]) => {
  const scene = new Scene(undefined, { to });
  expect((await scene.until('AwaitingApproval')).plan).toMatchObject({ timeline: 2, revision });
});

const CHANGES: Record<string, (scene: Scene) => unknown> = {
  'another bucket': (scene) => (scene.declared.bucket = 'other'),
  'another cluster': (scene) => (scene.task.status!.plan!.source!.clusterId = '3'),
};

test.for(Object.keys(CHANGES))('an approval does not hold for %s', async (change) => {
  for (const step of ['AwaitingApproval', 'Save', 'Stop']) {
    const scene = new Scene();
    const { plan } = await scene.until(step);
    scene.approve();
    scene.task.metadata.resourceVersion = '2';
    CHANGES[change]!(scene);
    const status = await scene.until(step === 'Stop' ? 'Undo' : 'AwaitingApproval');
    expect(status.message).toMatch(/^The repository in restore\.source has changed/);
    expect([status.plan?.id === plan?.id, scene.set.spec.replicas]).toEqual(step === 'Stop' ? [true, 0] : [false, 3]);
  }
});

test.for<[string, () => Scene]>([
  ['The store has these folders: test.', () => new Scene(undefined, { source: { repository: 'typo' } })],
  ['The repository test has no pin typo', () => new Scene(undefined, { to: { pin: 'typo' } })],
  [
    'Set one of these users in restore.etcd.auth',
    () => Object.assign(new Scene(), { store: faultyStore(REPOSITORIES.withUsers.store) }),
  ],
  ['"backupName":"main"', () => Object.assign(new Scene(), { own: { name: 'shop_main', bucket: 'production' } })],
  [
    'EtcdBackup of the StatefulSet itself',
    () => Object.assign(new Scene('etcd'), { endpoint: 'http://a-0.a.shop.svc:2379' }),
  ],
  [
    'in restore.etcd.tls',
    () => {
      const scene = new Scene();
      scene.set.spec.template.spec.containers[0]!.args!.push('--listen-client-urls=https://0.0.0.0:2379');
      return scene;
    },
  ],
  [
    'in restore.source, as in {"repository":"shop_OLD-NAME","store":{"name":"own"}}',
    () =>
      Object.assign(new Scene('etcd', { source: undefined, to: { time: '2020-01-01T00:00:00Z' } }), {
        failure: new EtcdOpsError('TIME_NOT_RESTORABLE', { message: 'too early' }),
      }),
  ],
])('a task fails before its plan, and says: %s', async ([message, make]) => {
  expect(await make().until('AwaitingApproval')).toEqual({
    phase: 'Failed',
    message: expect.stringContaining(message),
  });
});

test('a backup that is declared after the approval keeps etcd from being replaced unsaved', async () => {
  const scene = new Scene();
  await scene.until('Probe');
  scene.own = { name: 'shop_main', bucket: 'staging' };
  expect((await scene.until('Stop')).message).toMatch(/Set that EtcdBackup in backupName.*has not stopped etcd/);
});

test.for([
  ['STORE_UNREACHABLE', undefined],
  ['NO_BACKUP', 'Check'],
] as const)('with %s in its own backups, a restore gets to the step %s', async ([code, step]) => {
  const scene = new Scene('etcd');
  scene.failure = new EtcdOpsError(code, { message: 'of the own backups' });
  expect((await scene.until('Check')).step).toBe(step);
});

test('a task waits for a private key that its Secret lacks', async () => {
  const scene = new Scene(undefined, { source: { repository: 'test', identity: { secretName: 'age', key: 'typo' } } });
  expect(await scene.until('AwaitingApproval')).toEqual({});
});

test('no plan is made for a Service that may lead to another etcd', async () => {
  const scene = new Scene(undefined, { etcd: { service: { name: 'outside', port: 2379 } } });
  expect(await scene.until('AwaitingApproval')).toEqual({});
});
