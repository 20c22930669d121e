import { missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { ModelCluster } from './testing/model-cluster.ts';

test('a restore fails if etcd comes back without the raised revision', skipFor(missingServers()), async () => {
  await using etcd = await startEtcd();
  const cluster = new ModelCluster('Parallel');
  cluster.routes.set(cluster.endpoint, etcd.endpoint);
  for (let turn = 0; turn < 30 && !cluster.isOver; turn++) {
    await cluster.reconcile();
    cluster.advanceOthers();
  }
  expect(cluster.task.status).toMatchObject({
    phase: 'Failed',
    message: expect.stringMatching(
      /did not start from the restored data.*To undo the restore, create a restore with to: \{ pin/,
    ),
  });
});
