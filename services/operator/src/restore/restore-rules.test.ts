import fc from 'fast-check';
import { expect, test } from 'vitest';
import { MEMBERS, ModelCluster } from './testing/model-cluster.ts';

const STEPS = ['Probe', 'Save', 'Stop', 'Fill', 'Swap', 'Start'];
const TURNS_MAX = 1_500;
const MINUTE_MS = 60_000;

/** The data that the volumes must have in the end; undefined if the order of later events decides. */
type Outcome = 'old' | 'new' | undefined;

const isBeforeSwap = (step: string): boolean => STEPS.indexOf(step) < STEPS.indexOf('Swap');

const TROUBLES: Readonly<Record<string, (cluster: ModelCluster, step: string, member: number) => Outcome>> = {
  'a Job fails': (cluster, _, member) => {
    const failed = cluster.endJob(member, 'Failed');
    // An operator that is cut off after it has removed the probes makes them again, and then they pass.
    if (failed === 'probe') return undefined;
    return failed === 'fill' ? 'old' : 'new';
  },
  'the task is deleted': (cluster, step) => {
    cluster.task.metadata.deletionTimestamp = 'now';
    return isBeforeSwap(step) ? 'old' : 'new';
  },
  'something scales the StatefulSet up': (cluster, step, member) => {
    cluster.scale(MEMBERS.length);
    if (member > 0) cluster.runController();
    // A member that ends slowly outlives the number of replicas.
    if (member > 1 && (step === 'Fill' || step === 'Swap')) cluster.scale(0);
    return step !== 'Fill' ? 'new' : member > 1 ? undefined : 'old';
  },
  'the StatefulSet is replaced': (cluster, step) => {
    if (isBeforeSwap(step)) cluster.replaceSet();
    return step === 'Stop' || step === 'Fill' ? 'old' : 'new';
  },
  'all stands still for 20 minutes': (cluster, step) => {
    cluster.nowMs += 20 * MINUTE_MS;
    return step === 'Stop' ? undefined : 'new';
  },
};

/** Lets one part make progress. The operator runs most often, and loses its connection in a third of its runs. */
async function turn(cluster: ModelCluster, die: number): Promise<void> {
  const [part, rest] = [die % 8, Math.floor(die / 8)];
  // The model has no etcd that could answer a restore that is given up.
  if (
    cluster.task.status?.step === 'Undo' &&
    cluster.task.status.message?.endsWith('start again with their old data.') === true
  ) {
    cluster.nowMs += MINUTE_MS;
  }
  if (part < 3) await cluster.reconcile(part === 0 ? rest : Infinity);
  else if (part < 4) cluster.runController();
  else if (part < 5) cluster.approve();
  else if (part < 6) cluster.endPod(rest % MEMBERS.length);
  else cluster.endJob(rest % MEMBERS.length, 'Complete');
}

const dice = fc.noBias(fc.infiniteStream(fc.nat(8 * 15 - 1)));
const shuffled = (): Iterator<number, undefined> => fc.sample(dice, 1)[0]!;
const policies = fc.constantFrom('Parallel', 'OrderedReady');

async function runUntil(
  cluster: ModelCluster,
  order: Iterator<number, undefined>,
  isDone: () => boolean,
): Promise<void> {
  for (let turns = 0; turns < TURNS_MAX && !isDone(); turns++) await turn(cluster, order.next().value!);
  expect(cluster.violations).toEqual([]);
  expect(isDone(), JSON.stringify(cluster.task.status?.message)).toBe(true);
}

test.for(Object.keys(TROUBLES).flatMap((name) => STEPS.map((step) => [name, step] as const)))(
  'if %s during %s, no step begins early, and all members end with the same data',
  async ([name, step]) => {
    const property = fc.asyncProperty(policies, dice, fc.nat(12), fc.nat(2), async (policy, order, later, member) => {
      const cluster = new ModelCluster(policy);
      const current = (): string | undefined => cluster.task.status?.step;
      await runUntil(cluster, order, () => current() === step);
      for (let turns = 0; turns < later && current() === step; turns++) {
        await turn(cluster, order.next().value as number);
      }
      const outcome = current() === 'Check' ? 'new' : TROUBLES[name]!(cluster, current()!, member);
      await runUntil(cluster, order, () => cluster.isOver || current() === 'Check');
      const data = current() === 'Check' ? 'new' : 'old';
      expect([outcome ?? data, ...cluster.volumes.map((volume) => volume.data)]).toEqual([data, data, data, data]);
      expect(cluster.jobs.size).toBe(0);
      const isLeft = data === 'old' && cluster.volumes.some(({ isFilled }) => isFilled);
      if (isLeft) expect(cluster.task.status?.message).toContain('may still have the folder restore-');
      if (cluster.set.metadata.uid !== cluster.task.status?.plan?.statefulSetUid) return;
      expect(cluster.set.spec.replicas).toBe(MEMBERS.length);
      if (name !== 'all stands still for 20 minutes') expect(cluster.pods.size).toBe(MEMBERS.length);
    });
    await fc.assert(property, { numRuns: 8 });
  },
);

test.for([
  ['Stop', 10, 'Undo'],
  ['Start', 1, 'Check'],
  ['Check', 30, 'Failed'],
] as const)('a %s without progress is given %i minutes, and leads to %s', async ([step, minutes, next]) => {
  const cluster = new ModelCluster('Parallel');
  const state = (): string | undefined => cluster.task.status?.[cluster.isOver ? 'phase' : 'step'];
  await runUntil(cluster, shuffled(), () => state() === step);
  for (const [passedMs, expected] of [
    [minutes * MINUTE_MS - 1_000, step],
    [2_000, next],
  ] as const) {
    cluster.nowMs += passedMs;
    await cluster.reconcile();
    expect(state()).toBe(expected);
  }
});

const OTHER_ETCD = 'http://etcd-0.etcd.bank.svc:2379';

/** Returns a cluster whose task has reached a phase or a step. */
async function clusterAt(state: string, prepare?: (cluster: ModelCluster) => void): Promise<ModelCluster> {
  const cluster = new ModelCluster('OrderedReady');
  prepare?.(cluster);
  await runUntil(cluster, shuffled(), () =>
    [cluster.task.status?.phase ?? 'Pending', cluster.task.status?.step].some((one) => one === state),
  );
  return cluster;
}

test.for<[Partial<Pick<ModelCluster, 'endpoint' | 'obstacle'>>, from: string, phase: string]>([
  [{ endpoint: OTHER_ETCD }, 'Pending', 'Failed'],
  [{ endpoint: OTHER_ETCD }, 'Probe', 'Failed'],
  [{ obstacle: 'a claim is missing' }, 'Pending', 'Pending'],
  [{ obstacle: 'the key is missing' }, 'Pending', 'Pending'],
  [{ obstacle: 'the keys exceed the quota' }, 'Pending', 'Failed'],
  [{ obstacle: 'no pin is stored' }, 'Pending', 'Running'],
  [{ obstacle: 'another task runs' }, 'Pending', 'AwaitingApproval'],
  [{ obstacle: 'pods are refused' }, 'Pending', 'Failed'],
  [{ obstacle: 'the StatefulSet is gone' }, 'Probe', 'Running'],
])('with %j from %s on, etcd is not stopped, and the task is %s', async ([change, from, phase]) => {
  const cluster = Object.assign(await clusterAt(from), change);
  let turns = 0;
  await runUntil(cluster, shuffled(), () => ++turns > 200);
  expect([cluster.task.status?.phase ?? 'Pending', cluster.set.spec.replicas]).toEqual([phase, MEMBERS.length]);
});

test('a probe that fails ends the task before etcd is stopped', async () => {
  const cluster = await clusterAt('Probe');
  await cluster.reconcile();
  expect(cluster.endJob(1, 'Failed')).toBe('probe');
  await cluster.reconcile();
  expect([cluster.task.status?.phase, cluster.set.spec.replicas]).toEqual(['Failed', MEMBERS.length]);
});

test('no volume is filled while the last state cannot be pinned', async () => {
  const cluster = await clusterAt('Stop');
  cluster.obstacle = 'no pin is stored';
  let turns = 0;
  await runUntil(cluster, shuffled(), () => ++turns > 200);
  expect([cluster.task.status?.step, cluster.pods.size]).toEqual(['Stop', 0]);
});

test.for(['Probe', 'Save'])('a data directory that changes during %s needs another approval', async (step) => {
  const cluster = await clusterAt(step);
  cluster.moveData();
  await runUntil(cluster, shuffled(), () => cluster.task.status?.step === 'Check');
  expect(cluster.task.status?.plan?.members?.[0]?.data.path).toBe('/data/moved');
});

test('another etcd is restored on request, without a pin of a state that is not its own', async () => {
  const { volumes } = await clusterAt('Check', (cluster) => {
    cluster.endpoint = OTHER_ETCD;
    cluster.task.spec.restore!.allowOtherCluster = true;
  });
  expect(volumes.map(({ data }) => data)).toEqual(['new', 'new', 'new']);
});

test.for([
  ['was stopped before the task', 0, 0],
  ['is scaled to another size meanwhile', MEMBERS.length, 5],
] as const)('a restore that is given up leaves a StatefulSet alone that %s', async ([, before, after]) => {
  const cluster = await clusterAt('Fill', (fresh) => {
    fresh.task.spec.restore!.replicas = MEMBERS.length;
    fresh.scale(before);
  });
  cluster.scale(after);
  cluster.task.metadata.creationTimestamp = new Date(cluster.nowMs - MINUTE_MS).toISOString();
  cluster.task.spec.activeDeadlineSeconds = 60;
  await runUntil(cluster, shuffled(), () => cluster.isOver);
  expect([cluster.task.status?.failure, cluster.set.spec.replicas]).toEqual([
    expect.stringContaining('activeDeadlineSeconds'),
    after,
  ]);
});

test.for([
  ['Stop', 'the members were not checked'],
  ['Fill', 'the members were not checked'],
  ['Swap', 'Some of its volumes may hold the restored data'],
  ['Start', 'Its volumes hold the restored data'],
])('a StatefulSet that is deleted during %s ends the task with: %s', async ([step, state]) => {
  const cluster = await clusterAt(step!);
  cluster.obstacle = 'the StatefulSet is gone';
  await runUntil(cluster, shuffled(), () => cluster.isOver);
  expect(cluster.task.status).toMatchObject({ phase: 'Failed', message: expect.stringContaining(state!) });
});

test('a pod of another owner is not deleted, and the task ends although the members do not return', async () => {
  const cluster = new ModelCluster('OrderedReady');
  const { metadata } = cluster.pods.get('etcd-1')!;
  metadata.ownerReferences![0]!.uid = 'another';
  await runUntil(cluster, shuffled(), () => cluster.pods.size === 1);
  expect(metadata.deletionTimestamp).toBeUndefined();
  for (const minutes of [11, 2]) {
    cluster.nowMs += minutes * MINUTE_MS;
    await cluster.reconcile();
  }
  expect(cluster.task.status).toMatchObject({ phase: 'Failed', failure: 'These pods did not stop: etcd-1.' });
});

test('an approval of another plan starts nothing', async () => {
  const cluster = new ModelCluster('Parallel');
  await cluster.reconcile();
  cluster.approve();
  cluster.task.status!.plan!.id += '0';
  await cluster.reconcile();
  expect(cluster.task.status?.phase).toBe('AwaitingApproval');
});

const LOSS = { timeline: 1, revision: 2, newest: 2 };

test.for([
  { name: 'the lost state while the loss is open', openLoss: LOSS, timeline: 1, warnings: ['set to.timeline to 2.'] },
  { name: 'the newest state otherwise', openLoss: undefined, timeline: 2, warnings: [] },
])('a task that names no point in time is planned for $name', async ({ openLoss, timeline, warnings }) => {
  const cluster = new ModelCluster('Parallel');
  delete cluster.task.spec.restore!.to;
  cluster.openLoss = openLoss;
  await cluster.reconcile();
  const { plan } = cluster.task.status!;
  expect([plan?.timeline, plan?.warnings ?? []]).toEqual([
    timeline,
    warnings.map((one) => expect.stringContaining(one)),
  ]);
});

test.for([
  { name: 'two clusters dispute the repository', openLoss: { ...LOSS, rival: 'clone' }, to: undefined },
  { name: 'the task asks for the newest state after a loss', openLoss: LOSS, to: {} },
])('no timeline is chosen if $name', async ({ openLoss, to }) => {
  const cluster = new ModelCluster('Parallel');
  Object.assign(cluster.task.spec.restore!, { to });
  cluster.openLoss = openLoss;
  await expect(cluster.reconcile()).rejects.toMatchObject({ code: 'LOSS_OPEN' });
});

test('a time whose state is unknown is planned only with allowOlder', async () => {
  const cluster = new ModelCluster('Parallel');
  cluster.task.spec.restore!.to = { time: '2025-12-31T00:00:00Z' };
  await expect(cluster.reconcile()).rejects.toMatchObject({ code: 'TIME_UNCERTAIN', retriable: false });
  cluster.task.spec.restore!.allowOlder = true;
  await cluster.reconcile();
  expect(cluster.task.status!.plan).toBeDefined();
});

test('a backup that another cluster keeps out of its repository restores without pins, and its plan says so', async () => {
  const cluster = new ModelCluster('Parallel');
  cluster.isRefused = true;
  for (let round = 0; round < 40 && cluster.task.status?.step !== 'Fill'; round++) {
    await cluster.reconcile();
    cluster.advanceOthers();
  }
  const { step, result, plan } = cluster.task.status!;
  expect([step, result?.['pin'], plan?.warnings]).toEqual([
    'Fill',
    undefined,
    [expect.stringContaining('cannot pin (keep) the current state')],
  ]);
});

test('the chosen one of two histories reaches the Jobs that fill the volumes', async () => {
  const cluster = new ModelCluster('Parallel');
  cluster.hasDiverged = true;
  cluster.task.spec.restore!.to = { pin: 'rev55@52-61-1799428151253' };
  for (let round = 0; round < 40 && cluster.task.status?.step !== 'Fill'; round++) {
    await cluster.reconcile();
    cluster.advanceOthers();
  }
  await cluster.reconcile();
  expect(cluster.task.status!.step).toBe('Fill');
  expect(JSON.stringify([...cluster.jobs.values()])).toContain('rev55@52-61-1799428151253');
});
