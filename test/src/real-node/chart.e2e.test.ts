import { eventually, skipFor } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { commandOf } from './manual-commands.ts';
import { missingRealNode } from './node-programs.ts';
import { NODE_TIMEOUT_MS, startRealNode, STORE } from './start-node.ts';

const OPTIONS = { ...skipFor(missingRealNode()), timeout: NODE_TIMEOUT_MS };
const WAIT = { timeoutMs: 600_000 };
const RESOURCES = '/apis/etcd-ops.io/v1alpha1/namespaces/shop';
const ETCDCTL = 'kubectl -n shop exec etcd-0 -- etcdctl';

interface Task {
  status: { phase: string; message?: string; plan: { id: string } };
}

test('the chart, installed by the manual, restores a StatefulSet on a real node', OPTIONS, async () => {
  await using node = await startRealNode();
  const variables = { ENDPOINT: STORE.endpoint };
  const untilTask = async (phase: string): Promise<Task> => {
    const task = await eventually(async () => {
      const found = await node.get<Task>(`${RESOURCES}/etcdtasks/restore`);
      if (![phase, 'Failed'].includes(found.status.phase)) throw new Error(JSON.stringify(found.status));
      return found;
    }, WAIT);
    expect(task.status).toMatchObject({ phase });
    return task;
  };
  const untilStored = async (value: string): Promise<number> => {
    const answer = await node.shell(`${ETCDCTL} put /orders/1001 ${value} --write-out=json`);
    const { revision } = (JSON.parse(answer) as { header: { revision: number } }).header;
    await eventually(async () => {
      const { status } = await node.get<{ status: { restorable: { toRevision: number } } }>(
        `${RESOURCES}/etcdbackups/etcd`,
      );
      if (status.restorable.toRevision < revision) throw new Error(JSON.stringify(status));
    }, WAIT);
    return revision;
  };

  try {
    await node.shell(
      `${commandOf('helm', 'kubectl create namespace')}
      kubectl label namespace etcd-ops pod-security.kubernetes.io/enforce=restricted
      (cd ${STORE.keys} && ${commandOf('helm', 'kubectl -n etcd-ops create secret')})
      ${commandOf('helm', 'helm install')}
      ${commandOf('helm', 'kubectl -n etcd-ops wait')}
      cd deploy/examples
      ${commandOf('examples', 'kubectl apply -f statefulset/etcd.yaml')}
      kubectl label namespace shop pod-security.kubernetes.io/enforce=restricted
      kubectl -n shop rollout status statefulset/etcd --timeout=10m
      ${commandOf('examples', 'kubectl -n shop wait etcdbackup/etcd --for=condition=Ready ')}`,
      { variables },
    );

    // The node listens on both ports, with its etcd and its kubelet. The chart's policies allow only the first.
    const reach = `kubectl -n etcd-ops exec deployment/watcher -- node -e "
      net.connect($PORT, '10.0.0.1', () => { console.log('open'); process.exit(); });
      setTimeout(() => { console.log('dropped'); process.exit(); }, $WAIT_MS)"`;
    expect(await node.shell(reach, { variables: { PORT: '2379', WAIT_MS: '120000' } })).toBe('open\n');
    expect(await node.shell(reach, { variables: { PORT: '10250', WAIT_MS: '2000' } })).toBe('dropped\n');

    const good = await untilStored('paid');
    const bad = await untilStored('wrong');
    await node.apply({
      apiVersion: 'etcd-ops.io/v1alpha1',
      kind: 'EtcdTask',
      metadata: { name: 'restore', namespace: 'shop' },
      spec: { backupName: 'etcd', restore: { statefulSetName: 'etcd', to: { revision: good } } },
    });
    const { plan } = (await untilTask('AwaitingApproval')).status;
    await node.shell(`kubectl -n shop annotate etcdtask/restore etcd-ops.io/approve=${plan.id}`);
    await untilTask('Succeeded');

    await node.shell('kubectl -n shop rollout status statefulset/etcd --timeout=10m');
    for (const member of [0, 1, 2]) {
      const read = `kubectl -n shop exec etcd-${member} -- etcdctl get /orders/1001 --print-value-only`;
      expect(await node.shell(read)).toBe('paid\n');
    }
    expect(await untilStored('shipped')).toBeGreaterThan(bad);
  } catch (cause) {
    throw new Error(`${String(cause)}\n${await node.describe()}`, { cause });
  }
});
