import type { ClusterReport } from '@etcd-ops/bus';
import { encodeWriter, LocalStore, writerKey } from '@etcd-ops/core';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { LeaseReadings } from './lease-readings.ts';

function reportAt(timeMs: number): ClusterReport {
  const at = new Date(timeMs).toISOString();
  return {
    cluster: 'prod',
    durable: { at, timeline: 1, revision: 5 },
    last: { full: { at, ok: true } },
    schedules: { timezone: 'UTC', full: '@daily', deltaPeriodMs: 10_000, gcPeriodMs: 60_000 },
    failures: [],
  };
}

async function openReadings(path: string) {
  const store = new LocalStore(path);
  const at = new Date().toISOString();
  const own = {
    cluster: 'prod',
    writer: 'a'.repeat(16),
    host: 'a',
    state: 'writes',
    since: at,
    ttlMs: 180_000,
  } as const;
  const seen = { endpoints: [], members: [], clusterId: '1', timeline: 1, headRevision: 5, seenAt: at };
  await store.put(writerKey(own), encodeWriter({ version: 1, kind: 'writer', ...own, ...seen }));
  const openStore = vi.fn<() => Promise<LocalStore>>(async () => store);
  // NATS is away, which only leaves the time of the registration unknown.
  const context = { bus: {}, clusters: { get: () => ({}) }, openStore } as unknown as ServiceContext;
  return { readings: new LeaseReadings(context), openStore };
}

test('the lease is read only for backups that seem behind, and once for each renewal', async () => {
  await using scratch = tempDir();
  const { readings, openStore } = await openReadings(scratch.path);
  const leaseOf = async (ageMs: number) => (await readings.addTo([reportAt(Date.now() - ageMs)], Date.now()))[0]!.lease;
  expect([await leaseOf(0), openStore.mock.calls.length]).toEqual([undefined, 0]);
  await expect.poll(() => leaseOf(120_000)).toMatchObject({ seen: [{ revision: 5 }] });
  await leaseOf(120_000);
  expect(openStore).toHaveBeenCalledOnce();
});

test('a report that only a step of the clock has aged gets no lease', async () => {
  await using scratch = tempDir();
  const { readings, openStore } = await openReadings(scratch.path);
  const report = reportAt(Date.now());
  expect(await readings.addTo([report], Date.now() + 600_000)).toEqual([report]);
  expect(openStore).not.toHaveBeenCalled();
});
