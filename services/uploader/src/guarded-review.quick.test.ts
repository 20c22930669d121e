import { deletionWatches, deletionWatchKey, dispatchTask, lastDone, lastDoneKey, type Bus } from '@etcd-ops/bus';
import { readInventory, STORED_PLAIN } from '@etcd-ops/core';
import { EtcdCluster } from '@etcd-ops/etcd-client';
import { eventually, missingServers, skipFor, startEtcd } from '@etcd-ops/test-kit';
import { ChangeScanner } from '@etcd-ops/undo/deletions';
import { describe, expect, it, vi } from 'vitest';
import { runDeltaTask } from './delta-task.ts';
import { GuardedReview } from './guarded-review.ts';
import { readPosition } from './recorded-position.ts';
import { fullTask, runFull } from './testing/run-full.ts';
import { CLUSTER, deltaTask, logger, UploaderFixture } from './testing/uploader-fixture.ts';
import { writeEvents } from './testing/write-events.ts';

const NO_ETCD = ['http://127.0.0.1:1'];

function bug(): never {
  throw new TypeError('a bug');
}

/** Calls `fail` instead of reading the state of the deletion alarm. All other documents in NATS are read as usual. */
function breakAlarmState(bus: Bus, fail: () => never = bug): Disposable {
  const documents = Object.getPrototypeOf(deletionWatches(bus)) as { get: (key: string) => Promise<unknown> };
  const { get } = documents;
  return vi.spyOn(documents, 'get').mockImplementation(async function (this: unknown, key) {
    return key === deletionWatchKey(CLUSTER) ? fail() : await get.call(this, key);
  });
}

async function run({ bus }: UploaderFixture, task: Parameters<typeof dispatchTask>[1] & { id: string }) {
  await eventually(async () => (await dispatchTask(bus, task)) === 'accepted');
  return await eventually(async () => {
    const done = (await lastDone(bus).get(lastDoneKey(task.kind, CLUSTER)))?.value;
    return done?.taskId === task.id && done;
  });
}

describe('an error of the deletion alarm', skipFor(missingServers()), () => {
  it.for<[string, (bus: Bus) => Disposable]>([
    ['scans rows', () => vi.spyOn(ChangeScanner.prototype, 'add').mockImplementation(bug)],
    ['empties its scanner', () => vi.spyOn(ChangeScanner.prototype, 'take').mockImplementation(bug)],
    ['reads its state', (bus) => breakAlarmState(bus)],
  ])('while it %s does not fail a delta, and is reported with it', async ([, breakReview]) => {
    await using fixture = await UploaderFixture.open(NO_ETCD);
    await using _uploader = await fixture.startUploader({ taskAttemptsMax: 1 });
    const { bus } = fixture;
    const reviewedRevision = async () => (await deletionWatches(bus).get(deletionWatchKey(CLUSTER)))?.value.revision;
    await writeEvents(bus, 1);
    {
      using _broken = breakReview(bus);
      const summary = { revision: 11, reviewFailure: expect.stringContaining('a bug') as string };
      expect(await run(fixture, deltaTask(2))).toMatchObject({ ok: true, summary });
    }
    expect((await fixture.deltas()).size).toBe(1);
    expect(await reviewedRevision()).toBeUndefined();

    await writeEvents(bus, 1, 12);
    expect((await run(fixture, deltaTask(3))).summary).not.toHaveProperty('reviewFailure');
    expect(await reviewedRevision()).toBe(12);
  });

  it('while it looks up the alarms of an earlier attempt is reported', async () => {
    await using fixture = await UploaderFixture.open(NO_ETCD);
    const { spec, context, store } = fixture;
    const { signal, packing } = fixture.taskOptions();
    const review = await GuardedReview.start({ spec, taskId: 'a', context, store, packing, signal });
    using _broken = breakAlarmState(fixture.bus);
    expect(await review.summarize({ isRepeated: true })).toEqual({ reviewFailure: expect.stringContaining('a bug') });
  });

  it('in a cancelled task ends the task before its position is recorded', async () => {
    await using fixture = await UploaderFixture.open(NO_ETCD);
    const { spec, context, store, bus } = fixture;
    const stop = new AbortController();
    const { signal } = stop;
    const review = await GuardedReview.start({ spec, taskId: 'a', context, store, packing: STORED_PLAIN, signal });
    await writeEvents(bus, 1);
    using _broken = breakAlarmState(bus, () => {
      stop.abort();
      return bug();
    });
    const upload = runDeltaTask(deltaTask(2), fixture.taskOptions({ review, signal }));
    await expect(upload).rejects.toMatchObject({ code: 'CANCELLED' });
    expect((await readPosition(CLUSTER, fixture.taskOptions())).position).toMatchObject({ revision: 10 });
  });

  it('does not fail a catch-up, and is reported with it', async () => {
    await using etcd = await startEtcd();
    await etcd.etcdctl('put', 'a', 'x');
    await using fixture = await UploaderFixture.open(etcd.endpoints);
    await using _uploader = await fixture.startUploader({ taskAttemptsMax: 1 });
    using _broken = vi.spyOn(ChangeScanner.prototype, 'add').mockImplementation(bug);
    const summary = { revision: 2, deltas: 1, reviewFailure: expect.stringContaining('a bug') as string };
    expect(await run(fixture, { ...fullTask(), cause: 'catch-up', after: 1 })).toMatchObject({ ok: true, summary });
  });

  it('does not fail the full snapshot of a restored cluster, unless the task is cancelled', async () => {
    await using before = await startEtcd();
    await using after = await startEtcd();
    for (const key of ['a', 'b']) await before.etcdctl('put', key, 'x');
    await using fixture = await UploaderFixture.open(before.endpoints, { snapshots: { deltaPeriodMs: 0 } });
    await using original = await EtcdCluster.connect({ endpoints: before.endpoints });
    await using restored = await EtcdCluster.connect({ endpoints: after.endpoints });
    const fullCounts = async () =>
      (await readInventory(fixture.store, CLUSTER)).timelines.map(({ fulls }) => fulls.length);
    await runFull(fixture, original);
    using warn = vi.spyOn(logger, 'warn');
    const stop = new AbortController();
    let isCancelling = false;
    using _broken = breakAlarmState(fixture.bus, () => {
      if (isCancelling) stop.abort();
      return bug();
    });

    await runFull(fixture, restored);
    expect(await fullCounts()).toEqual([1, 1]);
    expect(warn).toHaveBeenCalledWith('alarms-unchecked', {
      cluster: CLUSTER,
      reason: expect.stringContaining('a bug'),
    });

    isCancelling = true;
    await expect(runFull(fixture, restored, stop.signal)).rejects.toMatchObject({ code: 'CANCELLED' });
    expect(await fullCounts()).toEqual([1, 1]);
  });
});
