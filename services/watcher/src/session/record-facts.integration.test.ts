import { readClusterFacts, readInventory } from '@etcd-ops/core';
import { distinctEtcdVersions, eventually, startEtcd } from '@etcd-ops/test-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CLUSTER, put, WatcherFixture } from '../testing/watcher-fixture.ts';

// The oldest version has its quota only in its metrics.
test.each(distinctEtcdVersions().slice(0, 1))('records the facts of etcd %s up to the stop', async (version) => {
  // A stopping watcher waits only 1.5 s for its last sample and record, and a sync of the disk may take longer.
  const timeout = AbortSignal.timeout.bind(AbortSignal);
  const patient = vi.spyOn(AbortSignal, 'timeout').mockImplementation((ms) => timeout(Math.max(ms, 30_000)));
  onTestFinished(() => patient.mockRestore());
  await using etcd = await startEtcd({ version, extraFlags: ['--quota-backend-bytes=40000000'] });
  await using fixture = await WatcherFixture.open(etcd);
  {
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
    await put(etcd, 5);
    await eventually(async () => (await fixture.capturedRevision()) === 6);
    await etcd.etcdctl('compact', '4');
  }
  const inventory = await readInventory(fixture.store, CLUSTER);
  const facts = await readClusterFacts(fixture.store, inventory, { timeline: 1, revision: 6 });
  expect(facts).toMatchObject({ compactRevision: 4, compactRevisionMax: 4, quotaBytes: 40_000_000 });
  expect(facts.dbSizeBytes).toBeGreaterThan(0);
});
