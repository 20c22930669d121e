import { expect, test } from 'vitest';
import { ModelCluster, settingOf } from '../restore/testing/model-cluster.ts';
import { MB, reportLine, runTo } from '../restore/testing/volume-lines.ts';

const FIRST = { name: 'before-restore-0000000a', bytes: 100 * MB };
const SECOND = { name: 'restore-0000000b', bytes: 20 * MB };

function clusterWithOldData(): ModelCluster {
  const cluster = new ModelCluster('Parallel');
  cluster.task.spec = { backupName: 'etcd', removeOldData: { statefulSetName: 'etcd' } };
  cluster.runOn(['a', 'b', 'c']);
  const found = [[FIRST, SECOND], [], [{ ...FIRST, isNeeded: true as const }, SECOND]];
  cluster.lineOf = (_, member) => reportLine({ freeBytes: 0 }, { oldData: found[member]! });
  return cluster;
}

const argsOf = ({ set }: ModelCluster): string[] => set.spec.template.spec.containers[0]!.args!;

test('only the approved folders of each member are removed, beside the running etcd', async () => {
  const cluster = clusterWithOldData();
  expect((await runTo(cluster, 'AwaitingApproval')).plan).toMatchObject({
    changes: [
      `delete ${FIRST.name} of etcd-0 (100 MB)`,
      `delete ${SECOND.name} of etcd-0 (20 MB)`,
      `delete ${SECOND.name} of etcd-2 (20 MB)`,
    ],
    warnings: [expect.stringContaining(`${FIRST.name} on the volume of etcd-2 is kept`)],
  });
  await cluster.reconcile();
  expect([cluster.task.status?.phase, cluster.jobs.size]).toEqual(['AwaitingApproval', 0]);
  await runTo(cluster, 'Running');
  await cluster.reconcile();
  const jobs = [...cluster.jobs.values()];
  expect(jobs.map((job) => settingOf(job, 'FOLDERS'))).toEqual([`${FIRST.name},${SECOND.name}`, SECOND.name]);
  expect(JSON.stringify(jobs[1])).toContain('"values":["c"]');
  expect((await runTo(cluster, 'Succeeded')).message).toBe('Removed 140 MB of old data from etcd-0, etcd-2.');
  expect([cluster.set.metadata.generation, cluster.jobs.size]).toEqual([1, 0]);
});

test.for(['Pending', 'AwaitingApproval'])('a task that is %s starts no Job while another one runs', async (phase) => {
  const cluster = clusterWithOldData();
  if (phase !== 'Pending') await runTo(cluster, phase);
  cluster.obstacle = 'another task runs';
  expect([(await runTo(cluster, 'Succeeded')).phase ?? 'Pending', cluster.jobs.size]).toEqual([phase, 0]);
});

test.for<[string, (cluster: ModelCluster) => unknown]>([
  ['etcd gets another directory', (cluster) => argsOf(cluster).push('--data-dir=/data/moved')],
  ['etcd is pointed at old data', (cluster) => argsOf(cluster).push(`--config-file=/data/${FIRST.name}/etcd.yaml`)],
  ['the StatefulSet is replaced', (cluster) => cluster.replaceSet()],
  ['the task is deleted', ({ task }) => (task.metadata.deletionTimestamp = 'now')],
  ['a Job fails', (cluster) => cluster.reconcile().then(() => cluster.endJob(2, 'Failed'))],
])('if %s after the approval, the task fails and leaves no Job', async ([, trouble]) => {
  const cluster = clusterWithOldData();
  await runTo(cluster, 'Running');
  await trouble(cluster);
  expect([(await runTo(cluster, 'Succeeded')).phase, cluster.jobs.size]).toEqual(['Failed', 0]);
});

test('a folder that the pods name is not planned', async () => {
  const cluster = clusterWithOldData();
  cluster.task.spec.removeOldData!.dataDir = '/data';
  argsOf(cluster).push(`--data-dir=/data/${FIRST.name}`);
  expect((await runTo(cluster, 'AwaitingApproval')).plan?.folders).toMatchObject([SECOND, SECOND]);
});

test.for([
  [reportLine({}), 'Succeeded', 'The volumes have no old data.'],
  [undefined, 'Failed', 'The old data of etcd-1 could not be listed.'],
  [reportLine({}, { oldData: [FIRST], hasData: false }), 'AwaitingApproval', 'etcd-1 has no other data'],
  [reportLine({}, { oldData: [FIRST], unlisted: 2 }), 'AwaitingApproval', 'etcd-1 has 2 more folders'],
] as const)('the task says what it knows of a volume in case %#', async ([line, phase, words]) => {
  const cluster = clusterWithOldData();
  cluster.lineOf = (_, member) => (member === 1 ? line : reportLine({}));
  expect(await runTo(cluster, 'AwaitingApproval')).toMatchObject({ phase, message: expect.stringContaining(words) });
});

test.for([
  [0, 'Succeeded'],
  [3, 'Failed'],
] as const)(
  'volumes for one pod wait for the stop of etcd, and with %i replicas after the plan, the task has %s',
  async ([replicas, phase]) => {
    const cluster = clusterWithOldData();
    cluster.claim = { spec: { accessModes: ['ReadWriteOncePod'] } };
    argsOf(cluster).push('--initial-cluster=etcd-0=http://a,etcd-1=http://b,etcd-2=http://c');
    expect([await runTo(cluster, 'AwaitingApproval'), cluster.jobs.size]).toEqual([{}, 0]);
    cluster.scale(0);
    await runTo(cluster, 'AwaitingApproval');
    cluster.scale(replicas);
    expect((await runTo(cluster, 'Succeeded')).phase).toBe(phase);
  },
);
