import {
  callApi,
  ensureTopology,
  HISTORY_STREAM,
  jobAnswerSchema,
  restoreAnswerSchema,
  statusAnswerSchema,
  TASKS_STREAM,
  taskDurable,
} from '@etcd-ops/bus';
import { inspectDataDir } from '@etcd-ops/core';
import { eventually, freePorts, initialClusterOf, startEtcd, type GuardedProcess } from '@etcd-ops/test-kit';
import { existsSync } from 'node:fs';
import { expect, it } from 'vitest';
import { spawnRestorer } from './testing/spawn-restorer.ts';
import { CLUSTER, need, storeFull, RestorerFixture } from './testing/restorer-fixture.ts';

it('a restore whose restorer was killed before reporting it is reported by the next one, even after an etcd has booted from it', async (ctx) => {
  need(ctx, 'etcd', 'nats-server');
  await using source = await startEtcd();
  for (let index = 0; index < 5; index++) await source.etcdctl('put', `k${index}`, `v${index}`);
  await using fixture = await RestorerFixture.openWithoutRestorer(source.endpoints);
  const { bus, root } = fixture;
  await storeFull(fixture, source);
  await using processes = new AsyncDisposableStack();
  const startRestorer = async (): Promise<GuardedProcess> => {
    // The result stands even if no further attempt is allowed.
    const restorer = await spawnRestorer(fixture, { ETCD_OPS_RESTORE_ATTEMPTS_MAX: '1' });
    processes.defer(() => restorer.kill());
    return restorer;
  };
  const [clientPort, peerPort] = await freePorts(2);
  const plan = { name: 'm1', clientPort: clientPort!, peerPort: peerPort!, dataDir: `${root}/m1` };
  const request = {
    cluster: CLUSTER,
    dataDirs: [{ member: 'm1', dataDir: plan.dataDir }],
    initialCluster: initialClusterOf([plan]),
    token: 'restored',
  };

  const first = await startRestorer();
  await eventually(() => callApi(bus, 'status', {}, { answer: statusAnswerSchema }).catch(() => false));
  // Without the history stream, the end cannot be reported; the work itself does not need it.
  await (await bus.jsm()).streams.delete(HISTORY_STREAM);
  const { id } = await callApi(bus, 'restore', request, { answer: restoreAnswerSchema });
  await eventually(() => existsSync(`${plan.dataDir}/member/snap/db`));
  await first.kill();
  await ensureTopology(bus);
  // The queue redelivers the task half a minute after the last sign of the first restorer, or on request.
  const { state: queue } = await (await bus.jsm()).streams.info(TASKS_STREAM);
  bus.nc.publish(`$JS.ACK.${TASKS_STREAM}.${taskDurable('restore', 'any')}.1.${queue.last_seq}.1.0.0`, '-NAK');
  await using restored = await startEtcd({ members: [plan], token: 'restored', version: source.version });
  await restored.etcdctl('put', 'since', 'then');

  await startRestorer();
  const job = await eventually(async () => {
    const answer = await callApi(bus, 'job', { id }, { answer: jobAnswerSchema });
    return ['done', 'failed'].includes(answer.state) && answer;
  });
  expect(job).toMatchObject({
    state: 'done',
    summary: { requestId: id, timeline: 1, revision: 6, deltas: 0, dataDirs: [plan.dataDir], warnings: [] },
  });
  expect(await restored.etcdctl('get', '', '--from-key', '--keys-only')).toMatch(/k0\s+k1\s+k2\s+k3\s+k4\s+since\s*$/);
  // The receipt marks the directory as this restore's, for later checks.
  await restored.kill();
  expect(await inspectDataDir({ dataDir: plan.dataDir })).toMatchObject({ kind: 'healthy' });
});
