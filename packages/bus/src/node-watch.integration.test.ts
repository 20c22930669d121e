import { eventually, natsClusterOrSkip, useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { connectBus } from './connection.ts';
import { NodeWatch } from './node-watch.ts';
import { ensureTopology } from './topology.ts';

useRealTimeouts();

test('a killed node is found, and no other', { timeout: 240_000 }, async (context) => {
  await using cluster = await natsClusterOrSkip(context);
  await using bus = await connectBus({ url: cluster.urls.slice(0, 2), name: 'test' });
  await ensureTopology(bus, { replicas: 3 });
  const watch = new NodeWatch();
  const finds = (nodes: object[]) =>
    eventually(
      async () => {
        await watch.look({ bus, ops: bus }, ['without-stream']);
        expect(watch.degraded).toMatchObject(nodes);
        return true;
      },
      { timeoutMs: 90_000 },
    );
  expect(watch.degraded).toBeUndefined();
  await finds([]);
  await cluster.servers[2]!.kill();
  await finds([{ node: 'n3', isDown: true }]);
});
