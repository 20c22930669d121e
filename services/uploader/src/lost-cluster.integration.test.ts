import { rm } from 'node:fs/promises';
import { lastDone, lastDoneKey, readSummary } from '@etcd-ops/bus';
import { lostStates, readInventory, removePin, type LostState } from '@etcd-ops/core';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { expect, it } from 'vitest';
import { CLUSTER, need, UploaderFixture } from './testing/uploader-fixture.ts';

it('the last state of a cluster that was recreated empty is pinned, and causes an alarm until it is released', async (context) => {
  need(context, 'etcd');
  need(context, 'nats-server');
  await using etcd = await startEtcd();
  for (let index = 0; index < 6; index++) await etcd.etcdctl('put', `key${index}`, 'value');
  await using fixture = await UploaderFixture.open(etcd.endpoints);
  const watcher = await fixture.spawnWatcher();
  await using _ = { [Symbol.asyncDispose]: () => watcher.stop() };
  await using _uploader = await fixture.startUploader();
  const lost = async (): Promise<LostState[]> => lostStates(await readInventory(fixture.store, CLUSTER));
  const fulls = async (): Promise<number> =>
    (await readInventory(fixture.store, CLUSTER)).timelines.flatMap((timeline) => timeline.fulls).length;
  await eventually(async () => (await fulls()) === 1);
  await etcd.etcdctl('put', 'last', 'value');
  await fixture.flush(8);
  expect(await lost()).toEqual([]);

  await etcd.kill();
  await rm(etcd.dataDir, { recursive: true });
  await etcd.restart();
  await eventually(async () => (await fulls()) === 2);
  // The alarm does not wait for the pin, which comes with a delta task.
  await eventually(async () => expect(await lost()).toMatchObject([{ before: { timeline: 1, revision: 8 } }]));
  await eventually(async () => {
    await fixture.flush(1);
    const { timelines } = await readInventory(fixture.store, CLUSTER);
    return timelines[1]?.record !== undefined;
  });
  const [alarm] = await lost();
  expect(alarm).toMatchObject({ what: 'keys', before: { timeline: 1, keys: 6 }, now: { timeline: 2, keys: 0 } });
  const { retention } = await readInventory(fixture.store, CLUSTER);
  // The pin covers not only the last full snapshot, but also the changes that were captured after it.
  expect(retention?.pins.map(({ record }) => [record.timeline, record.revision, record.endedBy])).toEqual([[1, 8, 2]]);
  // The task is recorded after its full snapshot is uploaded.
  const { summary } = await eventually(async () => {
    const done = (await lastDone(fixture.bus).get(lastDoneKey('full', CLUSTER)))!.value;
    return readSummary('full', done.summary).timeline === 2 && done;
  });
  expect(readSummary('full', summary).lostKeys).toEqual({ before: 6, now: 0 });

  await removePin(fixture.store, { cluster: CLUSTER, id: alarm!.pin! });
  expect(await lost()).toEqual([]);
});
