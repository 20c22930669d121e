import { clusterSpecSchema, connectBus, ensureTopology, startPrivateServer } from '@etcd-ops/bus';
import { createLogger } from '@etcd-ops/service-kit';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { runOnce } from './run-once.ts';

test(
  'a daemon that ends while its snapshot is awaited is named as the cause',
  skipFor(missingServers()),
  async ({ signal }) => {
    await using dir = tempDir();
    await using etcd = await startEtcd();
    const stateDir = dir.file('state');
    const server = await startPrivateServer({ stateDir });
    await using stopping = new AsyncDisposableStack();
    stopping.defer(() => server.stop());
    await using bus = await connectBus({ url: server.url, token: server.token, name: 'test' });
    await ensureTopology(bus);
    const requests = bus.nc.subscribe('etcdops.snapshot', { max: 1 });
    await bus.nc.flush();
    const store = { provider: 'Local', bucket: dir.file('store') };
    const cluster = clusterSpecSchema.parse({ version: 1, name: 'prod', endpoints: etcd.endpoints, store });
    const logger = createLogger({ level: 'silent', name: 'test' });
    const progress = { update: () => {}, clear: () => {} };
    const failure = runOnce({ stateDir, cluster, nats: undefined, logger, progress, signal }).catch(
      (error: unknown) => error,
    );
    for await (const request of requests) request.respond(JSON.stringify({ id: 'task', outcome: 'accepted' }));
    await bus.nc.flush();
    await server.stop();
    expect(await failure).toMatchObject({
      code: 'BUS_UNREACHABLE',
      message: expect.stringContaining('stopped, restarted or became a standby'),
    });
  },
);
