import { openAlarms } from '@etcd-ops/actions/undelete';
import { clusterSpecSchema, type ClusterReport } from '@etcd-ops/bus';
import { createPin } from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { EtcdKeys } from '@etcd-ops/etcd-client';
import { missingServers, skipFor, startEtcd, tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { InheritedAlarms } from './inherited-alarms.ts';

const KEYS = ['/app/a', '/app/b'];
const value = Buffer.from('v');

describe('a deletion alarm from before the watcher started', skipFor(missingServers()), () => {
  test('ends when all of its keys exist again', async ({ signal }) => {
    await using dir = tempDir();
    await using etcd = await startEtcd();
    using keys = new EtcdKeys({ endpoints: etcd.endpoints }, { signal });
    const put = (key: string) => keys.write([], [{ key: Buffer.from(key), value, lease: 0n }]);
    // The backups have the keys at revision 2, and their deletion at revision 3.
    const rows = rowsOfHistory([
      KEYS.map((key) => ({ key, value })),
      KEYS.map((key) => ({ key, deleted: true as const })),
    ]);
    for (const key of ['/2', '/3']) await put(key);
    const repository = new TestRepository(dir.file('store'));
    const [{ store }, nowMs] = [repository, Date.now()];
    const clusterId = (await keys.readTogether([])).clusterId.toString(16);
    writeModelStore(dir.file('full'), rows.slice(0, 2));
    await repository.addFull(dir.file('full'), { createdAtMs: nowMs - 2_000, manifest: { clusterId } });
    await repository.addDelta(rows.slice(2), { lastObservedMs: nowMs - 1_000 });
    const target = { kind: 'revision', revision: 2, timeline: 1 } as const;
    await createPin(store, {
      cluster: 'test',
      target,
      reason: 'alarm',
      deletion: '3-0000',
      nowMs,
      untilMs: nowMs + 3_600_000,
    });
    const location = { provider: 'Local', bucket: dir.file('store') };
    const spec = clusterSpecSchema.parse({ version: 1, name: 'test', endpoints: etcd.endpoints, store: location });
    const alarms = new InheritedAlarms();
    const review = async (watchedMs: number): Promise<boolean> => {
      const report = { watchedSince: new Date(watchedMs).toISOString(), capture: { watching: true } } as ClusterReport;
      const inventory = await repository.inventory();
      return await alarms.review({ spec, report, store, inventory, identities: async () => undefined, signal });
    };

    expect(await review(nowMs + 1)).toBe(false);
    await put(KEYS[0]!);
    expect(await review(nowMs + 1)).toBe(false);
    await put(KEYS[1]!);
    // The uploader follows the alarms that were raised since the watcher started.
    expect(await review(nowMs - 1)).toBe(false);
    expect(await review(nowMs + 1)).toBe(true);
    expect(openAlarms({ inventory: await repository.inventory() })).toEqual([]);
  });
});
