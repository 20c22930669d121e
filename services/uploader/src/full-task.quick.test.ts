import { EventWriter, positionKey, positions } from '@etcd-ops/bus';
import {
  decodeDelta,
  Identities,
  parseObjectKey,
  PauseRecords,
  planRestore,
  readInventory,
  type ObjectStore,
} from '@etcd-ops/core';
import { faultyStore } from '@etcd-ops/core/testing';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { missingServers, skipFor, startEtcd, type TestEtcd } from '@etcd-ops/test-kit';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { systemClock } from '@etcd-ops/service-kit';
import { addActiveWriter } from '@etcd-ops/service-kit/testing';
import { runDeltaTask } from './delta-task.ts';
import { CLUSTER, deltaTask, proxy, UploaderFixture } from './testing/uploader-fixture.ts';
import { writeEvents } from './testing/write-events.ts';
import { fullTask, runFull, spooledFiles, worldParts } from './testing/run-full.ts';

describe('full tasks', skipFor(missingServers()), () => {
  const owned = new AsyncDisposableStack();
  /** It stays at revision 6. */
  let etcd: TestEtcd;
  let cluster: EtcdCluster;

  beforeAll(async () => {
    etcd = owned.use(await startEtcd());
    for (let index = 0; index < 5; index++) await etcd.etcdctl('put', `a${index}`, 'x');
    cluster = owned.use(await EtcdCluster.connect({ endpoints: etcd.endpoints }));
  });
  afterAll(() => owned.disposeAsync());

  it('that crash leave a full without its manifest, which does not count', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { store } = fixture;
    const put: ObjectStore['put'] = (key, ...rest) =>
      key.endsWith('.db.json') ? Promise.reject(new Error('crash')) : store.put(key, ...rest);
    await expect(
      runFull({ ...worldParts(fixture), store: proxy<ObjectStore>(store, { put }) }, cluster),
    ).rejects.toThrow('crash');
    expect(await readInventory(store, CLUSTER)).toMatchObject({
      incomplete: [{ missing: 'manifest' }],
      timelines: [{ fulls: [] }],
    });
    await runFull(worldParts(fixture), cluster);
    const inventory = await readInventory(store, CLUSTER);
    expect(inventory.timelines[0]!.fulls).toHaveLength(1);
    expect(planRestore(inventory, { kind: 'latest' }).full.key).toBe(inventory.timelines[0]!.fulls[0]!.key);
    expect(await spooledFiles(fixture)).toEqual([]);
  });

  it('store no manifest if the host was frozen during the upload, and another writer has taken over', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { store, spec } = fixture;
    using now = vi.spyOn(systemClock, 'now');
    const putFile: ObjectStore['putFile'] = async (...parameters) => {
      await store.putFile(...parameters);
      now.mockImplementation(() => Date.now() + 600_000);
      await addActiveWriter(store, spec, { writer: '2'.repeat(16), clusterId: '7' });
    };
    const frozen = { ...worldParts(fixture), store: proxy<ObjectStore>(store, { putFile }) };
    await expect(runFull(frozen, cluster)).rejects.toMatchObject({ code: 'REPOSITORY_IN_USE' });
    expect(await readInventory(store, CLUSTER)).toMatchObject({ incomplete: [{ missing: 'manifest' }] });
  });

  it('add a snapshot beside another writer only if its last revision has been uploaded', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { bus, store, spec } = fixture;
    await runFull(worldParts(fixture), cluster);
    const { lastRevisionDigest: digest } = (await readInventory(store, CLUSTER)).timelines[0]!.fulls[0]!.manifest;
    const { writer } = await EventWriter.open(bus, CLUSTER);
    const start = { kind: 'start', timeline: 1, cause: 'first', clusterId: cluster.clusterId, observedMs: 1 } as const;
    await writer.publish({ ...start, revision: 5, digest: null });
    await runDeltaTask(deltaTask(1), fixture.taskOptions());
    await writer.publish({ ...start, cause: 'gap', revision: 6, digest });
    await addActiveWriter(store, spec, { writer: '2'.repeat(16), clusterId: '7' });
    await expect(runFull(worldParts(fixture), cluster)).rejects.toMatchObject({ code: 'REPOSITORY_IN_USE' });
    await runDeltaTask(deltaTask(2), fixture.taskOptions());
    await runFull(worldParts(fixture), cluster);
  });

  it('refuse a full of a cluster that does not contain the captured events', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    const { clusterId } = cluster;
    const start = { kind: 'start', timeline: 1, cause: 'first', clusterId, observedMs: 1_000 } as const;
    const attempt = (signal = new AbortController().signal) => runFull(fixture, cluster, signal);
    // Different rows for a known revision, an unknown revision, another cluster.
    for (const event of [
      { ...start, revision: 4, digest: 'ab'.repeat(32) },
      { ...start, timeline: 2, revision: 40, digest: null },
      { ...start, timeline: 3, revision: 4, digest: null, clusterId: clusterId + 1n },
    ]) {
      await writer.publish(event);
      await expect(attempt()).rejects.toMatchObject({ code: 'CLUSTER_FORKED' });
      expect(await fixture.keys()).toEqual([]);
    }
    await writer.publish({ ...start, timeline: 4, revision: 4, digest: null });
    await expect(attempt(AbortSignal.abort())).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(await fixture.keys()).toEqual([]);
    await attempt();
    expect(await fixture.keys()).toHaveLength(3);
  });

  it('refuse a full that lacks durable events, even when the stream lost its tail', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    const { clusterId } = cluster;
    const start = { kind: 'start', timeline: 1, cause: 'first', digest: null, clusterId, observedMs: 1_000 } as const;
    await writer.publish({ ...start, revision: 4 });
    const updatedAt = new Date().toISOString();
    const position = { version: 1, timeline: 1, revision: 40, digest: null, sequence: 9, updatedAt } as const;
    await positions(fixture.bus).put(positionKey(CLUSTER), position);
    await expect(runFull(fixture, cluster)).rejects.toMatchObject({ code: 'CLUSTER_FORKED' });
  });

  it('record how a timeline began even when its full came before its first delta, and never a later beginning', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    const { clusterId } = cluster;
    const start = { kind: 'start', timeline: 1, digest: null, clusterId } as const;
    const recorded = async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]!.record;
    await writer.publish({ ...start, revision: 4, cause: 'first', observedMs: 1_000 });
    await runFull(fixture, cluster);
    expect(await recorded()).toBeUndefined();
    await runDeltaTask(deltaTask(1), fixture.taskOptions());
    const began = { startedAtRevision: 4, startedAt: new Date(1_000).toISOString() };
    expect(await recorded()).toMatchObject(began);
    // Without that record, a later start of the same timeline must not count as its beginning: no earlier time would be found in it.
    await fixture.store.delete([`${CLUSTER}/t00000001/timeline.json`]);
    const gap = { ...start, revision: 40, cause: 'gap', after: 6, compacted: 30, observedMs: 90_000 } as const;
    const { sequence } = await writer.publish(gap);
    await runDeltaTask(deltaTask(sequence), fixture.taskOptions());
    expect((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value).toMatchObject({ revision: 40 });
    expect((await recorded()) ?? began).toMatchObject(began);
  });

  it('begin a new timeline themselves when a cluster without a watcher forks', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints, { snapshots: { deltaPeriodMs: 0 } });
    await runFull(fixture, cluster);
    await using after = await startEtcd();
    await after.etcdctl('put', 'b', 'y');
    await using fork = await EtcdCluster.connect({ endpoints: after.endpoints });
    for (let count = 0; count < 2; count++) await runFull(fixture, fork);
    const { timelines, retention } = await readInventory(fixture.store, CLUSTER);
    expect(retention?.pins).toMatchObject([{ record: { timeline: 1, revision: 6 } }]);
    expect(timelines.map(({ timeline, fulls }) => [timeline, fulls.map(({ revision }) => revision)])).toEqual([
      [1, [6]],
      [2, [2, 2]],
    ]);
    expect(timelines[1]!.record).toMatchObject({ cause: 'fork', previousTimeline: 1, previousRevision: 6 });
  });

  it('store the revisions of a catch-up as deltas before its full is visible, all encrypted and once', async () => {
    const { recipients } = await Identities.generate();
    await using fixture = await UploaderFixture.open(etcd.endpoints, { encryption: { recipients: [...recipients] } });
    const store = faultyStore(fixture.store);
    const task = { ...fullTask(), cause: 'catch-up', after: 3 } as const;
    for (const _delivery of [1, 2]) await runFull({ ...worldParts(fixture), store }, cluster, undefined, task);
    const written = store.calls
      .filter((call) => call.startsWith('put'))
      .map((call) => parseObjectKey(call.split(' ')[1]!));
    expect(written.filter((key) => ['delta', 'full', 'manifest'].includes(key?.kind ?? ''))).toMatchObject([
      { kind: 'delta', timeline: 1, first: 4, last: 6 },
      { kind: 'full', revision: 6 },
      { kind: 'manifest' },
    ]);
    const { fulls, deltas } = (await readInventory(store, CLUSTER)).timelines[0]!;
    for (const { key } of [...fulls, ...deltas]) expect(String(await store.get(key)), key).toMatch(/^age-encryption/);
    expect(fulls[0]!.manifest.lastRevisionDigest).toMatch(/^scrypt:/);
  });

  it('record the pause that a catch-up ends', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { store } = fixture;
    const pause = { after: 3, from: new Date(Date.now() - 60_000).toISOString() };
    await runFull(worldParts(fixture), cluster, undefined, { ...fullTask(), cause: 'catch-up', after: 3, pause });
    const { fulls, deltas } = (await readInventory(store, CLUSTER)).timelines[0]!;
    const expected = new PauseRecords();
    expected.add(4, { revision: 6, observedMs: fulls[0]!.createdAtMs }, { currentMs: Date.parse(pause.from) });
    const { leases } = await decodeDelta(await store.get(deltas[0]!.key));
    expect([fulls[0]!.manifest.pause, leases]).toEqual([pause, expected.take()]);
  });

  it.for([
    ['a new timeline', { timeline: 2, revision: 4, digest: null, cause: 'fork' }],
    ['a capture of other rows', { timeline: 1, revision: 5, digest: 'ab'.repeat(32), cause: 'gap' }],
  ] as const)('refuse a full during which %s began', async ([, begun]) => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { writer } = await EventWriter.open(fixture.bus, CLUSTER);
    const start = { kind: 'start', clusterId: cluster.clusterId, observedMs: 1_000 } as const;
    await writer.publish({ ...start, timeline: 1, revision: 3, digest: null, cause: 'first' });
    const chooseForSnapshot: EtcdCluster['chooseForSnapshot'] = async (...asked) => {
      await writer.publish({ ...start, ...begun, after: 3 });
      return await cluster.chooseForSnapshot(...asked);
    };
    await expect(runFull(fixture, proxy(cluster, { chooseForSnapshot }))).rejects.toMatchObject({
      code: 'CLUSTER_FORKED',
    });
    expect(await fixture.keys()).toEqual([]);
  });

  it('refuse a full beside the running writer of another cluster', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    await fixture.addOtherWriter();
    const before = await fixture.keys();
    await expect(runFull(fixture, cluster)).rejects.toMatchObject({ code: 'REPOSITORY_IN_USE' });
    expect(await fixture.keys()).toEqual(before);
  });

  it('that are faster than the deltas take no revision from them, also when the position is lost', async () => {
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    await runFull(fixture, cluster);
    for (const first of [2, 5]) {
      await writeEvents(fixture.bus, 3, first, cluster.clusterId);
      await runDeltaTask(deltaTask(first + 2), fixture.taskOptions({ deltaObjectBytesMax: 2 ** 20 }));
      await positions(fixture.bus).delete(positionKey(CLUSTER));
    }
    const { deltas } = (await readInventory(fixture.store, CLUSTER)).timelines[0]!;
    expect(deltas.map(({ first, last }) => `${first}-${last}`)).toEqual(['2-4', '5-7']);
  });
});
