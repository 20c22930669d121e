import {
  clusterKey,
  clusterSpecs,
  dispatchTask,
  fleetId,
  lastDone,
  lastDoneKey,
  owners,
  positionKey,
  positions,
  streamFacts,
  type DeltaTask,
  type FullTask,
  type LastDone,
} from '@etcd-ops/bus';
import {
  clusterRecordKey,
  decodeClusterRecord,
  endWriter,
  EtcdOpsError,
  readInventory,
  systemClock,
  type Clock,
} from '@etcd-ops/core';
import { EtcdCluster, EtcdMember } from '@etcd-ops/etcd-client';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { rmSync } from 'node:fs';
import { faultyStore } from '@etcd-ops/core/testing';
import { serveMemberPages } from '@etcd-ops/etcd-client/testing';
import { addActiveWriter } from '@etcd-ops/service-kit/testing';
import { UploadGuard } from '@etcd-ops/writer';
import { describe, expect, it, vi } from 'vitest';
import { runDeltaTask } from './delta-task.ts';
import { drainRemovedClusters } from './removed-clusters.ts';
import { fullTask, spooledFiles } from './testing/run-full.ts';
import { CLUSTER, deltaTask, proxy, UploaderFixture } from './testing/uploader-fixture.ts';
import { writeEvents } from './testing/write-events.ts';

async function run({ bus }: UploaderFixture, task: FullTask | DeltaTask): Promise<LastDone> {
  // The task before it leaves the queue only after its record is written.
  await eventually(async () => (await dispatchTask(bus, task)) === 'accepted');
  return await eventually(async () => {
    const done = (await lastDone(bus).get(lastDoneKey(task.kind, CLUSTER)))?.value;
    return done?.taskId === task.id && done;
  });
}

describe('the uploader', skipFor(missingServers()), () => {
  it('keeps late changes back while another writer has taken over, and uploads them once it has ended', async () => {
    await using fixture = await UploaderFixture.open(['http://127.0.0.1:1']);
    await using _uploader = await fixture.startUploader({ taskAttemptsMax: 1 });
    const { bus, store, spec } = fixture;
    const successor = { cluster: CLUSTER, writer: '2'.repeat(16), clusterId: '7' };
    await writeEvents(bus, 1);
    await run(fixture, deltaTask(2));
    const before = await fixture.deltas();
    await addActiveWriter(store, spec, { writer: successor.writer, clusterId: successor.clusterId });
    await writeEvents(bus, 1, 12);
    expect((await run(fixture, deltaTask(3))).summary).toMatchObject({ failure: { code: 'REPOSITORY_IN_USE' } });
    expect(await fixture.deltas()).toEqual(before);
    await endWriter(store, successor);
    expect((await run(fixture, deltaTask(3))).summary).toMatchObject({ revision: 12 });
  });

  it('looks for a takeover within a long delta period, unless the watcher has just been capturing', async () => {
    await using fixture = await UploaderFixture.open(['http://127.0.0.1:1']);
    const { bus, store, spec } = fixture;
    const clock = { ...systemClock, now: () => 60_000 };
    const { signal } = fixture.taskOptions();
    const guard = { uploads: new UploadGuard({ spec, bus, store, clock, signal }), lateAfterMs: 3_600_000 };
    const upload = () => runDeltaTask(deltaTask(2), fixture.taskOptions({ guard }));
    const report = async (watching: boolean, atMs: number): Promise<void> => {
      const at = new Date(atMs).toISOString();
      await owners(bus).put(clusterKey(CLUSTER), { version: 1, watcher: 'w', since: at, capture: { at, watching } });
    };
    await writeEvents(bus, 1);
    await addActiveWriter(store, spec, { writer: '2'.repeat(16), clusterId: '7' });
    for (const prepare of [() => undefined, () => report(false, 59_000), () => report(true, 30_000)]) {
      await prepare();
      await expect(upload()).rejects.toMatchObject({ code: 'REPOSITORY_IN_USE' });
    }
    await report(true, 59_000);
    expect((await upload()).summary).toMatchObject({ revision: 11 });
  });

  it('proves each full, and stores nothing in a repository that is gone until a person asks for a full', async () => {
    await using etcd = await startEtcd();
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    await using _uploader = await fixture.startUploader({ taskAttemptsMax: 1 });
    const { bus, store } = fixture;
    const scheduled = (): FullTask => ({ ...fullTask(), cause: 'schedule' });
    await etcd.etcdctl('put', 'a', 'x');
    await run(fixture, scheduled());
    expect(decodeClusterRecord(await store.get(clusterRecordKey(CLUSTER))).spec).toMatchObject({
      endpoints: etcd.endpoints,
    });

    // The captured row of revision 3 is not the one that the cluster has.
    await etcd.etcdctl('put', 'b', 'x');
    await writeEvents(bus, 1, 3, cluster.clusterId);
    await run(fixture, deltaTask(2));
    const { summary } = await run(fixture, { ...scheduled(), interim: true });
    expect(summary).toMatchObject({ edge: { verdict: 'failed', from: 3, to: 3 } });
    const { fulls } = (await readInventory(store, CLUSTER)).timelines[0]!;
    expect(fulls.map(({ manifest }) => manifest.interim)).toEqual([undefined, true]);
    expect(fulls[1]!.manifest.capturedBy).toBe(await fleetId(bus));

    rmSync(fixture.spec.store.bucket, { recursive: true });
    await writeEvents(bus, 1, 4, cluster.clusterId);
    await etcd.etcdctl('put', 'c', 'x');
    for (const task of [deltaTask(3), scheduled()]) {
      expect((await run(fixture, task)).summary, task.kind).toMatchObject({ failure: { code: 'REPOSITORY_GONE' } });
    }
    expect(await run(fixture, fullTask())).toMatchObject({ ok: true });
  });

  it.for(['delta', 'full'] as const)('notices a repository that disappears during a %s task', async (kind) => {
    await using etcd = await startEtcd();
    await using cluster = await EtcdCluster.connect({ endpoints: etcd.endpoints });
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    const { bucket } = fixture.spec.store;
    let isUnmounting = false;
    // The disk goes away directly after the check with which a task begins.
    const store = proxy(fixture.store, {
      async stat(key) {
        const found = await fixture.store.stat(key);
        if (isUnmounting) rmSync(bucket, { recursive: true });
        isUnmounting = false;
        return found;
      },
    });
    await using _uploader = await fixture.startUploader({ taskAttemptsMax: 1 }, { openStore: async () => store });
    const scheduled = (): FullTask => ({ ...fullTask(), cause: 'schedule' });
    await etcd.etcdctl('put', 'a', 'x');
    await run(fixture, scheduled());
    await etcd.etcdctl('put', 'b', 'x');
    if (kind === 'delta') await writeEvents(fixture.bus, 1, 3, cluster.clusterId);

    isUnmounting = true;
    for (const task of [kind === 'delta' ? deltaTask(2) : scheduled(), scheduled()]) {
      expect((await run(fixture, task)).summary).toMatchObject({ failure: { code: 'REPOSITORY_GONE' } });
    }
  });

  it('reads etcd again unless only the store has failed, and not during a defragmentation', async () => {
    await using etcd = await startEtcd();
    await using fixture = await UploaderFixture.open(etcd.endpoints, { snapshots: { deltaPeriodMs: 0 } });
    const store = faultyStore(fixture.store);
    delete store.localPath;
    await using member = await serveMemberPages();
    using snapshot = vi.spyOn(EtcdMember.prototype, 'snapshot');
    let snapshotsAtWait: number | undefined;
    const sleep: Clock['sleep'] = async (ms, signal) => {
      if (member.open.Defragment > 0) snapshotsAtWait = snapshot.mock.calls.length;
      member.open.Defragment = 0;
      await systemClock.sleep(ms, signal);
    };
    await using _uploader = await fixture.startUploader(
      {},
      { openStore: async () => store, clock: { now: Date.now, sleep } },
    );
    for (const [code, snapshots] of [
      ['STORE_BUSY', 1],
      ['SNAPSHOT_INCOMPLETE', 2],
    ] as const) {
      store.faults.push({ call: 'putFile', nth: 1, kind: 'before', error: new EtcdOpsError(code, { message: 'No' }) });
      expect(await run(fixture, fullTask())).toMatchObject({ ok: true });
      expect(snapshot, code).toHaveBeenCalledTimes(snapshots);
      expect(await spooledFiles(fixture)).toEqual([]);
      snapshot.mockClear();
    }

    const { createdAt } = fullTask();
    await dispatchTask(fixture.bus, {
      version: 1,
      id: 'd1',
      kind: 'defrag',
      cluster: CLUSTER,
      cause: 'request',
      createdAt,
    });
    member.open.Defragment = 1;
    // Only the wait is led to the busy member.
    using _members = vi.spyOn(EtcdCluster.prototype, 'members').mockReturnValueOnce([member as never]);
    expect(await run(fixture, fullTask())).toMatchObject({ ok: true });
    expect(snapshotsAtWait).toBe(0);
    // A copy treats this field as evidence of an unbroken history, which only a watcher can provide.
    expect((await readInventory(store, CLUSTER)).timelines[0]!.fulls[0]!.manifest).not.toHaveProperty('capturedBy');
  });

  it('stores what has arrived while a delta task was late', async () => {
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await using _uploader = await fixture.startUploader({});
    await writeEvents(fixture.bus, 5);
    await run(fixture, { ...deltaTask(2), createdAt: new Date(Date.now() + 3_600_000).toISOString() });
    const readSequence = async () => (await positions(fixture.bus).get(positionKey(CLUSTER)))?.value.sequence;
    expect(await readSequence()).toBe(2);
    await run(fixture, { ...deltaTask(3), createdAt: new Date(Date.now() - 6_000).toISOString() });
    expect(await readSequence()).toBe(6);
  });

  it('stores the last changes of a removed cluster, and then removes its stream', async () => {
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    const { bus, context } = fixture;
    await writeEvents(bus, 2);
    const sleep = vi.fn<Clock['sleep']>((_ms, signal) => systemClock.sleep(1, signal));
    const clock = { now: () => systemClock.now(), sleep };
    const stop = new AbortController();
    const storeDelta = (task: DeltaTask) => runDeltaTask(task, fixture.taskOptions());
    const draining = drainRemovedClusters({ ...context, clock }, storeDelta, stop.signal);
    await fixture.changeSpec({ timezone: 'Asia/Tokyo' });
    expect(sleep, 'a cluster that stays is not drained').not.toHaveBeenCalled();
    await clusterSpecs(bus).delete(clusterKey(CLUSTER));
    await eventually(async () => (await streamFacts(bus, CLUSTER).catch(() => undefined)) === undefined);
    stop.abort();
    await draining;
    expect((await readInventory(fixture.store, CLUSTER)).timelines[0]!.deltas).toMatchObject([{ first: 11, last: 12 }]);
  });
});
