import { clusterKey, clusterSpecs, clusterSpecSchema, ensureTopology } from '@etcd-ops/bus';
import { connectTo, registerDaemon } from '@etcd-ops/daemon';
import { startNats, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { clustersOfFleet } from './ask-fleet.ts';

test('a daemon has its cluster before it has registered it in NATS, but not after its removal', async () => {
  await using dir = tempDir();
  await using server = await startNats();
  const [stateDir, nats] = [dir.file('state'), { url: server.url }];
  await using bus = await connectTo(nats);
  await ensureTopology(bus);
  const store = { provider: 'Local', bucket: dir.path };
  const spec = clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: ['etcd.invalid:2379'], store });
  registerDaemon({ stateDir, nats, clusters: [spec] }, {});
  const names = async () => (await clustersOfFleet({ stateDir })).map(({ name }) => name);

  expect(await names()).toEqual(['prod']);
  await clusterSpecs(bus).put(clusterKey('prod'), spec);
  await clusterSpecs(bus).delete(clusterKey('prod'));
  expect(await names()).toEqual([]);
});
