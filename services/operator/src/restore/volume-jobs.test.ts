import { expect, test } from 'vitest';
import { MEMBERS, ModelCluster } from './testing/model-cluster.ts';

/** Returns the pod of each step's Job for the second member. */
async function podsOfJobs(cluster: ModelCluster): Promise<Record<string, object>> {
  const pods: Record<string, object> = {};
  for (let turn = 0; turn < 30 && cluster.task.status?.step !== 'Check'; turn++) {
    await cluster.reconcile();
    for (const [name, { spec }] of cluster.jobs) {
      if (name.endsWith('-1')) pods[name.split('-').at(-2)!] = spec.template.spec;
    }
    cluster.advanceOthers();
  }
  return pods;
}

function settings(values: Record<string, string>): unknown {
  return expect.arrayContaining(
    Object.entries(values).map(([name, value]) => ({ name: `ETCD_OPS_JOB_${name}`, value })),
  );
}

test('each Job has the directories of its member on their volumes, and only the rights that it needs', async () => {
  const cluster = new ModelCluster('Parallel');
  const { spec } = cluster.set;
  const etcd = spec.template.spec.containers[0]!;
  etcd.args!.push('--data-dir=/data/own', '--wal-dir=/log/wal', '--initial-cluster-token=shop');
  etcd.volumeMounts!.push({ name: 'log', mountPath: '/log', subPath: 'part' });
  etcd.securityContext = { runAsUser: 1001 };
  spec.volumeClaimTemplates!.push({ metadata: { name: 'log' } });

  const { probe, fill, swap } = await podsOfJobs(cluster);
  const claims = ['data', 'log'].map((name) => ({ persistentVolumeClaim: { claimName: `${name}-etcd-1` } }));
  const container = {
    env: settings({ DATA_DIR: '/volumes/data/own', WAL_DIR: '/volumes/wal/wal' }),
    volumeMounts: expect.arrayContaining([{ name: 'wal', mountPath: '/volumes/wal', subPath: 'part' }]),
    securityContext: { runAsUser: 1001, privileged: false, capabilities: { drop: ['ALL'] } },
  };
  const common = { automountServiceAccountToken: false, containers: [container] };
  const [empty, access] = [{ emptyDir: {} }, { secret: { secretName: 'etcd-ops-restore-task' } }];
  expect(probe).toMatchObject({ ...common, volumes: [empty, empty, access, empty] });
  expect(fill).toMatchObject({ ...common, volumes: [...claims, access, empty] });
  expect(swap).toMatchObject({ ...common, volumes: [...claims, empty] });
  const members = MEMBERS.map((member) => `etcd-${member}=http://etcd-${member}.etcd:2380`).join();
  expect(fill).toMatchObject({ containers: [{ env: settings({ INITIAL_CLUSTER: members, CLUSTER_TOKEN: 'shop' }) }] });
});
