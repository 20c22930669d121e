import {
  clusterKey,
  clusterSpecs,
  dispatchTask,
  lastDone,
  lastDoneKey,
  positionKey,
  positions,
  streamFacts,
  type DeltaTask,
  type FullTask,
  type LastDone,
} from '@etcd-ops/bus';
import { clusterRecordKey, decodeClusterRecord, readInventory, systemClock, type Clock } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { rmSync } from 'node:fs';
import { describe, expect, it, vi } from 'vitest';
import { runDeltaTask } from './delta-task.ts';
import { drainRemovedClusters } from './removed-clusters.ts';
import { fullTask } from './testing/run-full.ts';
import { CLUSTER, deltaTask, UploaderFixture } from './testing/uploader-fixture.ts';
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

    rmSync(fixture.spec.store.bucket, { recursive: true });
    await writeEvents(bus, 1, 4, cluster.clusterId);
    await etcd.etcdctl('put', 'c', 'x');
    for (const task of [deltaTask(3), scheduled()]) {
      expect((await run(fixture, task)).summary, task.kind).toMatchObject({ failure: { code: 'REPOSITORY_GONE' } });
    }
    expect(await run(fixture, fullTask())).toMatchObject({ ok: true });
  });

  it('stores what has arrived while a delta task was late', async () => {
    await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
    await using _uploader = await fixture.startUploader({});
    await writeEvents(fixture.bus, 5);
    await run(fixture, { ...deltaTask(2), createdAt: new Date(Date.now() + 3_600_000).toISOString() });
    const readSequence = async () => (await positions(fixture.bus).get(positionKey(CLUSTER)))?.value.sequence;
    expect(await readSequence()).toBe(2);
    await run(fixture, { ...deltaTask(3), createdAt: new Date(0).toISOString() });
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
