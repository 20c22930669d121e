import { clusterKey, CLUSTERS_BUCKET, type Bus } from '@etcd-ops/bus';
import { expect, test } from 'vitest';
import { busSpecSource } from './bus-spec-source.ts';
import { ClusterRegistry } from './cluster-registry.ts';
import { createLogger } from './logger.ts';

test('a cluster is removed when the leader lacks it, and not when a lagging replica does', async () => {
  const spec = { version: 1, endpoints: ['a:1'], store: { provider: 'Local', bucket: '/b' } };
  const leader = new Map<string, object>(
    ['my.prod', 'removed', 'unreadable'].map((name) => [clusterKey(name), { ...spec, name }]),
  );
  let replica = leader;
  const kv = {
    keys: async () => replica.keys(),
    get: async (key: string) =>
      leader.has(key) ? { key, operation: 'PUT', revision: 1, string: () => JSON.stringify(leader.get(key)) } : null,
  };
  const info = async () => ({
    config: { num_replicas: 3 },
    cluster: { leader: 'n1' },
    // Each write changes the state of the stream.
    state: {
      last_seq: JSON.stringify([...leader]).length,
      subjects: Object.fromEntries([...leader.keys()].map((key) => [`$KV.${CLUSTERS_BUCKET}.${key}`, 1])),
    },
  });
  const jsm = async () => ({ streams: { info } });
  const bus = { requestTimeoutMs: 2_000, jsm, js: { views: { kv: async () => kv } } } as unknown as Bus;
  const logger = createLogger({ level: 'silent', name: 'test' });
  const registry = new ClusterRegistry({ source: busSpecSource(bus), logger });
  await registry.refresh();
  leader.set(clusterKey('unreadable'), { version: 99 });
  await registry.refresh();
  expect(registry.size).toBe(3);

  replica = new Map();
  leader.delete(clusterKey('removed'));
  await registry.refresh();
  expect(registry.all().map(({ name }) => name)).toEqual(['my.prod', 'unreadable']);
});
