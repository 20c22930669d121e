import { expect, test } from 'vitest';
import { TASKS } from '../resources/etcd-task.ts';
import { VOLUME_FULL } from '../volume-job/volume-report.ts';
import { ModelCluster } from './testing/model-cluster.ts';
import { MB, reportLine, runTo } from './testing/volume-lines.ts';

const START = 128 * MB + 16 * 2 ** 20;
const NEED = 100 * MB + START;

function clusterWith(storage: string | undefined, nodes = 'abc'): ModelCluster {
  const cluster = new ModelCluster('Parallel');
  cluster.database = { bytes: 100 * MB };
  cluster.claim = { status: { capacity: { storage } } };
  cluster.runOn(nodes.split(''));
  return cluster;
}

test.for<[string | undefined, ModelCluster['database'], RegExp, warnings: number]>([
  ['330Mi', { bytes: 100 * MB }, /Each volume needs 245 MB of free space .* capacity is 346 MB/, 0],
  ['1181116006400m', { bytes: 500 * MB, unpackedBytes: 700 * MB }, /needs 1.2 GB .* is 1.2 GB/, 3],
  [undefined, { bytes: 100 * MB }, /needs 245 MB .* is unknown/, 0],
  ['1Mi', undefined, /needs an unknown amount .* is 1.0 MB/, 0],
])('the plan shows the need beside the capacity %s', async ([storage, database, sentence, warnings]) => {
  const { plan } = await runTo(Object.assign(clusterWith(storage), { database }), 'AwaitingApproval');
  expect(plan?.summary).toMatch(sentence);
  expect(plan?.warnings ?? []).toHaveLength(warnings);
});

test('a log on a claim of its own has its need there', async () => {
  const cluster = clusterWith('1G');
  const { template, volumeClaimTemplates } = cluster.set.spec;
  template.spec.containers[0]!.args!.push('--wal-dir=/log');
  template.spec.containers[0]!.volumeMounts!.push({ name: 'log', mountPath: '/log' });
  volumeClaimTemplates!.push({ metadata: { name: 'log' } });
  expect((await runTo(cluster, 'AwaitingApproval')).plan?.volumes?.slice(0, 2)).toEqual([
    { claim: 'data-etcd-0', neededBytes: NEED - 128 * MB, capacityBytes: 1_000 * MB },
    { claim: 'log-etcd-0', neededBytes: 128 * MB, capacityBytes: 1_000 * MB },
  ]);
});

test.for<[string, storage: string, nodes: string, leastBytes: number, releasedBytes: number]>([
  ['volumes of their own', '1G', 'abc', NEED, 0],
  ['volumes on which the stop frees a file', '1G', 'abc', NEED - 64 * MB, 64 * MB],
  ['disks that are larger than their claims', '1Mi', 'abc', NEED, 0],
  ['volumes of their own on one node', '1G', 'aaa', NEED, 0],
  ['a disk that two of them share', '1Mi', 'aab', 2 * NEED, 0],
])('members with %s are stopped only if the restore fits', async ([, storage, nodes, leastBytes, releasedBytes]) => {
  const [fitting, short] = [leastBytes, leastBytes - 1].map((freeBytes) => {
    const lineOf = (step: string) => (step === 'measure' ? reportLine({ freeBytes, releasedBytes }) : undefined);
    return Object.assign(clusterWith(storage, nodes), { lineOf });
  });
  expect((await runTo(fitting!, 'Check')).step).toBe('Check');
  const { message } = await runTo(short!, 'Check');
  expect(message).toMatch(/not enough disk space on data-etcd-0.*edit pvc.*has not stopped etcd/);
  expect(message).not.toContain('removeOldData');
  expect([short!.set.metadata.generation, short!.jobs.size, fitting!.jobs.size]).toEqual([1, 0, 0]);
});

test('a refusal offers to remove the old data of that volume, with the options of the restore', async () => {
  const cluster = clusterWith('1G');
  const jobs = { podLabels: { egress: 'open' } };
  cluster.task.spec.restore!.jobs = jobs;
  const oldData = [{ name: 'before-restore-0123abcd', bytes: 300 * MB }];
  cluster.lineOf = (_, member) => reportLine({ freeBytes: member === 2 ? MB : NEED }, { oldData });
  const { message = '' } = await runTo(cluster, 'Failed');
  expect(message).toMatch(/on data-etcd-2: .* need 245 MB, and 1.0 MB would be free.* remove the 300 MB/);
  const { spec } = JSON.parse(/'(\{.*\})'/.exec(message)![1]!) as { spec: object };
  expect(TASKS.spec.parse(spec)).toEqual({ backupName: 'etcd', removeOldData: { statefulSetName: 'etcd', jobs } });
});

test('a volume is measured on the node of its member, without the right to write', async () => {
  const cluster = clusterWith('1G');
  await runTo(cluster, 'Save');
  await cluster.reconcile();
  const { spec } = [...cluster.jobs.values()][1]!.spec.template;
  expect(spec.volumes[0]).toMatchObject({ persistentVolumeClaim: { claimName: 'data-etcd-1', readOnly: true } });
  expect(JSON.stringify(spec)).toContain('"key":"metadata.name","operator":"In","values":["b"]');
});

test.for<[string, seconds: number, (cluster: ModelCluster) => unknown]>([
  ['no member runs', 0, ({ pods }) => pods.forEach((pod) => (pod.status = { phase: 'Pending' }))],
  ['the volumes admit one pod', 0, (cluster) => (cluster.claim = { spec: { accessModes: ['ReadWriteOncePod'] } })],
  ['the Jobs are refused', 0, (cluster) => (cluster.obstacle = 'Jobs are refused')],
  ['the Jobs are held up', 31, ({ warnings }) => warnings.push('exceeded quota')],
  ['the Jobs never end', 121, () => undefined],
])('if %s, the restore goes on unmeasured after %i seconds', async ([, seconds, trouble]) => {
  const cluster = clusterWith('1G');
  await runTo(cluster, 'Save');
  trouble(cluster);
  let waited = -1;
  for (; cluster.task.status?.step === 'Save' && waited < 200; waited++, cluster.nowMs += 1_000) {
    await cluster.reconcile();
  }
  expect([cluster.task.status?.step, waited]).toEqual(['Stop', seconds]);
});

test.for([reportLine({}), 'Done.', '{"directories":'])('the report %s refuses nothing', async (line) => {
  const { step, result } = await runTo(Object.assign(clusterWith('1G'), { lineOf: () => line }), 'Check');
  expect([step, result?.freeBytes]).toEqual(['Check', undefined]);
});

test.for([
  [3 * START, 'new', 0],
  [3 * START - 1, 'old', undefined],
] as const)(
  'with %i bytes left after the last fill of a shared disk, etcd gets the %s data',
  async ([last, data, left]) => {
    const cluster = clusterWith('1Mi', 'aaa');
    cluster.lineOf = (step, member) =>
      step === 'fill' ? reportLine({ freeBytes: [900 * MB, last, START][member] }, { atMs: member % 2 }) : undefined;
    expect((await runTo(cluster, 'Check')).result?.freeBytes).toBe(left);
    expect(cluster.volumes).toMatchObject([0, 1, 2].map(() => ({ data, isFilled: data === 'new' })));
  },
);

/** Returns a cluster with a filled volume, one that is too full, and one that is still being filled. */
async function afterFullVolume() {
  const cluster = clusterWith('1G');
  await runTo(cluster, 'Fill');
  await cluster.reconcile();
  const [, full, slow] = cluster.jobs.values();
  cluster.endJob(0, 'Complete');
  cluster.setJobPod(full!, 'Failed', `DISK_FAILED: ${VOLUME_FULL}: the new data has filled the volume`);
  cluster.setJobPod(slow!, 'Running');
  await cluster.reconcile();
  await cluster.reconcile();
  expect([cluster.task.status?.step, cluster.jobs.size, cluster.set.spec.replicas]).toEqual(['Undo', 0, 0]);
  return { cluster, slow: slow! };
}

test('a full volume gets no second attempt, and the old etcd starts without any new data beside it', async () => {
  const { cluster, slow } = await afterFullVolume();
  cluster.setJobPod(slow, 'Failed');
  const { failure } = await runTo(cluster, 'Failed');
  expect(failure).toMatch(/not enough room.*edit pvc data-etcd-1.*removeOldData.*create this task again\.$/);
  expect([cluster.volumes.some(({ isFilled }) => isFilled), cluster.pods.size, cluster.jobs.size]).toEqual([
    false,
    3,
    0,
  ]);
});

test.for([undefined, 'Jobs are refused'] as const)(
  'new data that may be left does not keep the old etcd down (%s)',
  async (obstacle) => {
    const { cluster, slow } = await afterFullVolume();
    if (obstacle !== undefined) cluster.setJobPod(slow, 'Failed');
    cluster.obstacle = obstacle;
    expect((await runTo(cluster, 'Failed')).message).toContain('may still have the folder restore-');
    expect(cluster.pods.size).toBe(3);
  },
);

test('after three minutes of errors, the old etcd starts without another Job', async () => {
  const { cluster } = await afterFullVolume();
  cluster.nowMs += 181_000;
  await cluster.reconcile();
  expect(cluster.jobs.size).toBe(0);
  await cluster.reconcile();
  expect([cluster.set.spec.replicas, cluster.task.status?.failure]).toEqual([
    3,
    expect.stringContaining('may still have'),
  ]);
});
