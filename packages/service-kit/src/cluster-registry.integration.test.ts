import {
  bucketStream,
  clusterKey,
  clusterSpecs,
  clusterSpecSchema,
  CLUSTERS_BUCKET,
  connectBus,
  ensureTopology,
} from '@etcd-ops/bus';
import { eventually, findBinary, missingBinary, oldestAndNewestNats, startNats, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, it, vi } from 'vitest';
import { busSpecSource } from './bus-spec-source.ts';
import { createLogger } from './logger.ts';
import { createMetrics } from './metrics.ts';
import { createServiceContext } from './service-context.ts';

const logger = createLogger({ level: 'silent', name: 'test' });
const base = clusterSpecSchema.parse({
  version: 1,
  name: 'x',
  endpoints: ['a:1'],
  store: { provider: 'Local', bucket: '/b' },
});

describe.each(oldestAndNewestNats())('the clusters on nats-server %s', (version) => {
  it('are read again only after a change, also of a bucket that was created anew', async ({ skip }) => {
    skip(findBinary('nats-server', version) === undefined, missingBinary('nats-server', version));
    await using nats = await startNats({ version });
    await using bus = await connectBus({ url: nats.url, name: 'test' });
    await ensureTopology(bus);
    const source = busSpecSource(bus);
    const put = (name: string) => clusterSpecs(bus).put(clusterKey(name), { ...base, name });
    const names = async () => [...(await source.list()).keys()];
    await put('first');
    expect(await names()).toEqual(['first']);
    const request = vi.spyOn(bus.nc, 'request');
    expect(await names()).toEqual(['first']);
    expect(request).toHaveBeenCalledTimes(1);

    await (await bus.jsm()).streams.delete(bucketStream(CLUSTERS_BUCKET));
    await ensureTopology(bus);
    await put('second');
    expect(await names()).toEqual(['second']);
    await clusterSpecs(bus).delete(clusterKey('second'));
    expect(await names()).toEqual([]);
  });

  it('follow changes, survive an outage, and keep the last version of an unreadable spec', async ({ skip }) => {
    skip(findBinary('nats-server', version) === undefined, missingBinary('nats-server', version));
    await using dir = tempDir();
    await using nats = await startNats({ version });
    // A read that the kill interrupts must time out before the registry's next comparison, which comes after 30 s.
    await using bus = await connectBus({ url: nats.url, name: 'test', requestTimeoutMs: 10_000 });
    await ensureTopology(bus);
    const put = (name: string, endpoint: string) =>
      clusterSpecs(bus).put(clusterKey(name), { ...base, name, endpoints: [endpoint] });
    await put('my.prod', 'a:1');
    const options = {
      bus,
      logger,
      metrics: createMetrics('test'),
      stateDir: dir.file('state'),
      spoolDir: dir.file('spool'),
    };
    await using context = await createServiceContext(options);
    const { clusters } = context;
    expect(clusters.get('my.prod')?.endpoints).toEqual(['a:1']);
    await put('my.prod', 'b:1');
    await eventually(() => expect(clusters.get('my.prod')?.endpoints).toEqual(['b:1']));

    await nats.kill();
    expect(clusters.size).toBe(1);
    await nats.start();
    await bus.whenConnected();
    await put('other', 'c:1');
    await eventually(() => expect(clusters.get('other')?.endpoints).toEqual(['c:1']));

    const kv = await bus.js.views.kv(CLUSTERS_BUCKET, { bindOnly: true });
    const added = {
      ...base,
      name: 'added',
      endpoints: ['e:1'],
      addedLater: true,
      store: { ...base.store, alsoLater: 1 },
    };
    await kv.put(clusterKey('added'), JSON.stringify(added));
    await eventually(() => expect(clusters.get('added')).toEqual({ ...base, name: 'added', endpoints: ['e:1'] }));
    await kv.put(clusterKey('my.prod'), '{"version":99}');
    await put('third', 'd:1');
    await eventually(() => expect(clusters.get('third')).toBeDefined());
    expect(clusters.get('my.prod')?.endpoints).toEqual(['b:1']);
    await clusterSpecs(bus).delete(clusterKey('other'));
    await eventually(() => expect(clusters.get('other')).toBeUndefined());
    expect(await context.metrics.text()).toMatch(/etcdops_clusters_unreadable(\{[^}]*\})? 1$/m);
  });
});
