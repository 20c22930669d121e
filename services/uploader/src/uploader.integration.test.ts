import { dispatchTask, ensureEventStream, positionKey, positions, removeEventStream, streamFacts } from '@etcd-ops/bus';
import { listProofs, readInventory, type ObjectStore } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { HARD_LOAD_FLAGS, hardLoad } from '@etcd-ops/etcd-client/testing';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { describe, expect, it } from 'vitest';
import { runDeltaTask } from './delta-task.ts';
import { CLUSTER, deltaTask, EVENT_BYTES, need, proxy, versions, UploaderFixture } from './testing/uploader-fixture.ts';
import { fullTask, runFull, spooledFiles } from './testing/run-full.ts';
import { liveHash, restoredHash } from './testing/restored-hash.ts';

describe.each(versions.length === 0 ? ['none'] : versions)('uploader on etcd %s', (version) => {
  it('stores fulls and deltas under a hard load that restore to the state of the cluster', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version, extraFlags: HARD_LOAD_FLAGS });
    await etcd.etcdctl('put', 'first', 'value');
    await using fixture = await UploaderFixture.open(etcd.endpoints, { snapshots: { deltaBytesMax: 400_000 } });
    await using _uploader = await fixture.startUploader();
    let watcher = await fixture.spawnWatcher();
    const load = (seed: number) =>
      hardLoad({
        endpoints: etcd.endpoints,
        seed,
        operations: 200,
        valueBytesMax: 100_000,
        txnOpsMax: 2_000,
        without: ['compact'],
      });
    try {
      await eventually(async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]?.fulls.length === 1);
      await load(1);
      const loading = load(2);
      // The task of the first full snapshot may still be running.
      await eventually(async () => (await dispatchTask(fixture.bus, fullTask())) === 'accepted');
      await loading;
      await watcher.kill();
      const while_away = load(3);
      watcher = await fixture.spawnWatcher();
      await while_away;
      const witness = await liveHash(etcd);
      await eventually(async () => (await fixture.capturedRevision()) >= witness.revision);
      await fixture.flush(witness.revision);
      // Between its file and its manifest, the second full would count as incomplete.
      await eventually(async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]!.fulls.length >= 2);
      const inventory = await readInventory(fixture.store, CLUSTER);
      expect(inventory).toMatchObject({ foreign: [], incomplete: [], damaged: [] });
      expect(inventory.timelines).toHaveLength(1);
      // Cuts by size happened without a request.
      expect(inventory.timelines[0]!.deltas.length).toBeGreaterThan(1);
      expect(await restoredHash(fixture, witness)).toBe(witness.hash);
      // A later full snapshot is compared with the deltas, row by row. The previous snapshot may still be running.
      await eventually(async () => (await dispatchTask(fixture.bus, fullTask())) === 'accepted');
      const edges = async () => await listProofs(fixture.store, CLUSTER);
      await eventually(async () => (await edges()).some(({ revision }) => revision >= witness.revision));
      expect((await edges()).map(({ proof, verdict }) => `${proof} ${verdict}`)).toContain('edge ok');
      expect((await edges()).every(({ verdict }) => verdict === 'ok')).toBe(true);
      await eventually(async () => (await spooledFiles(fixture)).length === 0);
    } finally {
      await watcher.kill();
    }
  });

  it('stores deltas while a full is running', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const reached = Promise.withResolvers<void>();
    const gate = Promise.withResolvers<void>();
    const { store } = fixture;
    const putFile: ObjectStore['putFile'] = async (...args) => {
      reached.resolve();
      await gate.promise;
      await store.putFile(...args);
    };
    const slow = proxy<ObjectStore>(store, { putFile });
    await using _uploader = await fixture.startUploader({}, { openStore: () => Promise.resolve(slow) });
    const watcher = await fixture.spawnWatcher();
    try {
      await reached.promise;
      for (let index = 0; index < 3; index++) await etcd.etcdctl('put', `a${index}`, 'x');
      await eventually(async () => (await fixture.capturedRevision()) === 4);
      await fixture.flush(4);
      const [during] = (await readInventory(store, CLUSTER)).timelines;
      expect([during!.fulls.length, during!.deltas.at(-1)!.last]).toEqual([0, 4]);
      gate.resolve();
      await eventually(async () => (await readInventory(store, CLUSTER)).timelines[0]!.fulls.length === 1);
      const witness = await liveHash(etcd);
      expect(await restoredHash(fixture, witness)).toBe(witness.hash);
    } finally {
      gate.resolve();
      await watcher.kill();
    }
  });

  it('lets a watcher continue from the repository when the bus lost everything', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    await using _uploader = await fixture.startUploader();
    let watcher = await fixture.spawnWatcher();
    try {
      await eventually(async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]?.fulls.length === 1);
      for (let index = 0; index < 10; index++) await etcd.etcdctl('put', `a${index}`, 'x');
      await eventually(async () => (await fixture.capturedRevision()) === 11);
      await fixture.flush(11);
      await watcher.kill();
      await removeEventStream(fixture.bus, CLUSTER);
      await ensureEventStream(fixture.bus, CLUSTER, { bytesMax: EVENT_BYTES });
      await positions(fixture.bus).delete(positionKey(CLUSTER));
      for (let index = 0; index < 10; index++) await etcd.etcdctl('put', `b${index}`, 'x');
      watcher = await fixture.spawnWatcher();
      await eventually(async () => (await fixture.capturedRevision()) === 21);
      await fixture.flush(21);
      const witness = await liveHash(etcd);
      const inventory = await readInventory(fixture.store, CLUSTER);
      expect(inventory.timelines).toHaveLength(1);
      expect(inventory.timelines[0]!.fulls).toHaveLength(1);
      expect(await restoredHash(fixture, witness)).toBe(witness.hash);
    } finally {
      await watcher.kill();
    }
  });

  it('creates deltas of captured events even when a full was faster than the first of them', async (ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    const watcher = await fixture.spawnWatcher();
    await eventually(async () => (await fixture.capturedRevision()) >= 1);
    for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `a${index}`, 'x');
    await eventually(async () => (await fixture.capturedRevision()) >= 6);
    await watcher.stop();
    await runFull(fixture, cluster);
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    await runDeltaTask(deltaTask(lastSequence), fixture.taskOptions());
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({ revision: 6 });
    const deltas = async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]!.deltas;
    expect((await deltas()).map(({ first, last }) => [first, last])).toEqual([[2, 6]]);
    // A full snapshot is ahead of the deltas, and NATS has lost the upload position. The events after the deltas are still uploaded.
    await positions(fixture.bus).delete(positionKey(CLUSTER));
    const again = await fixture.spawnWatcher();
    for (let index = 0; index < 3; index++) await etcd.etcdctl('put', `b${index}`, 'x');
    await eventually(async () => (await fixture.capturedRevision()) >= 9);
    await again.stop();
    await runFull(fixture, cluster);
    await runDeltaTask(deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence), fixture.taskOptions());
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({ revision: 9 });
    expect((await deltas()).at(-1)).toMatchObject({ first: 7, last: 9 });
  });

  it.for(['gzip', 'zlib', 'zstd'] as const)('stores a full with %s that restores', async (codec, ctx) => {
    need(ctx, 'etcd');
    need(ctx, 'nats-server');
    await using etcd = await startEtcd({ version });
    for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `a${index}`, 'x'.repeat(1_000));
    await using fixture = await UploaderFixture.open(etcd.endpoints, { snapshots: { codec } });
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    await runFull(fixture, cluster);
    const witness = await liveHash(etcd);
    const [full] = (await readInventory(fixture.store, CLUSTER)).timelines[0]!.fulls;
    expect(full!.bytes).toBeLessThan(full!.manifest.plainBytes);
    expect(await restoredHash(fixture, witness)).toBe(witness.hash);
  });
});
