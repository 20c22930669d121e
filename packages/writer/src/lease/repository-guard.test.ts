import { clusterSpecSchema, fleetId, type Bus } from '@etcd-ops/bus';
import { listWriters, LocalStore, readWriters, systemClock } from '@etcd-ops/core';
import { RepositoryLease } from './repository-lease.ts';
import { createLogger } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { guardFull, type FullAgainstHistory, type GuardedFull } from './repository-guard.ts';

const CLUSTER = 'prod';
const RIVAL = '1'.repeat(16);

/** As far as the id of a fleet needs it. */
function busOf(created: string): Bus {
  const jsm = async () => ({ streams: { info: async () => ({ created, state: { last_seq: 1 } }) } });
  return { disconnects: 0, jsm } as unknown as Bus;
}

test('without deltas, a second writer stores only what the history has, until rows prove that both back up one cluster', async () => {
  await using dir = tempDir();
  const store = new LocalStore(dir.path);
  const bus = busOf('2026-01-01T00:00:00Z');
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: CLUSTER,
    endpoints: ['http://10.0.0.2:2379'],
    store: { provider: 'Local', bucket: dir.path },
    snapshots: { deltaPeriodMs: 0 },
  });
  const options: GuardedFull = {
    spec,
    bus,
    store,
    clock: systemClock,
    clusterId: 0xabcn,
    logger: createLogger({ level: 'silent', name: 'test' }),
    signal: new AbortController().signal,
  };
  const rival = new RepositoryLease({
    store,
    facts: () => ({
      cluster: CLUSTER,
      writer: RIVAL,
      host: 'other',
      endpoints: ['http://10.0.0.1:2379'],
      clusterId: 'abc',
      timeline: 1,
      seenAt: new Date().toISOString(),
    }),
    ttlMs: () => 180_000,
    clock: systemClock,
  });
  await rival.take('other-history');
  const full = (revision: number, anchored: number): FullAgainstHistory => ({
    timeline: 1,
    revision,
    compared: true,
    isWatched: false,
    anchor: { revision: anchored },
  });
  const writers = async (): Promise<string[]> =>
    (await readWriters(store, CLUSTER, await listWriters(store, CLUSTER))).map(({ writer }) => writer).toSorted();

  await expect(guardFull(full(12, 10), options)).rejects.toMatchObject({ code: 'REPOSITORY_IN_USE' });
  await guardFull(full(10, 10), options);
  expect(await writers()).toEqual([RIVAL]);
  // Nothing new was stored since: a clone would have all these rows as well.
  await expect(guardFull(full(13, 12), options)).rejects.toMatchObject({ code: 'REPOSITORY_IN_USE' });
  await guardFull(full(14, 13), options);
  expect(await writers()).toEqual([RIVAL, await fleetId(bus)].toSorted());
});
