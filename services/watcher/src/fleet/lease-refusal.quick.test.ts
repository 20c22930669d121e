import { mkdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { clusterKey, fleetId, owners } from '@etcd-ops/bus';
import { encodeWriter, KEY_VERSIONS_MAX, readWriter, writerKey } from '@etcd-ops/core';
import { addActiveWriter } from '@etcd-ops/service-kit/testing';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { CLUSTER, WatcherFixture } from '../testing/watcher-fixture.ts';

describe('a lease that the store refuses', skipFor(missingServers()), () => {
  test.for([10_000, 0])('is reported with the reason, at a delta period of %i ms', async (deltaPeriodMs) => {
    await using etcd = await startEtcd();
    await using fixture = await WatcherFixture.open(etcd, { snapshots: { deltaPeriodMs } });
    const { bus, store, spec } = fixture;
    const own = { cluster: CLUSTER, writer: await fleetId(bus) };
    await addActiveWriter(store, spec, { writer: own.writer, clusterId: '1' });
    const { record } = (await readWriter(store, own))!;
    // The record is due to move, and no file can replace the directory at its next key.
    const position = { generation: 0, versions: KEY_VERSIONS_MAX };
    await store.put(writerKey(record), encodeWriter({ ...record, position }));
    const obstacle = join(spec.store.bucket, writerKey({ ...own, position: { generation: 1, versions: 0 } }));
    mkdirSync(join(obstacle, 'content'), { recursive: true });

    await using _watcher = await fixture.startWatcher({ writerRenewMs: 1_000 });
    const refusal = await eventually(
      async () => (await owners(bus).get(clusterKey(CLUSTER)))?.value.leaseRefusal ?? false,
    );
    expect(refusal.reason.message).toContain('writer');
    rmSync(obstacle, { recursive: true });
    await eventually(async () => (await readWriter(store, own))?.record.position?.generation === 1);
  });
});
