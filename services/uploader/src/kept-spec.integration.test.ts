import { dispatchTask, lastDone, lastDoneKey, streamFacts } from '@etcd-ops/bus';
import { clusterRecordKey, decodeClusterRecord, timelineRecordKey, type ObjectStore } from '@etcd-ops/core';
import { eventually } from '@etcd-ops/test-kit';
import { expect, it } from 'vitest';
import { CLUSTER, deltaTask, need, proxy, UploaderFixture } from './testing/uploader-fixture.ts';
import { writeEvents } from './testing/write-events.ts';

it('a delta makes no store requests except for its object, unless the configuration stored beside it has changed', async (ctx) => {
  need(ctx, 'nats-server');
  await using fixture = await UploaderFixture.open(['127.0.0.1:1']);
  await fixture.changeSpec({ encrypt: false });
  const asked: string[] = [];
  const store: ObjectStore = proxy<ObjectStore>(fixture.store, {
    get: (key, options) => {
      asked.push(`get ${key}`);
      return fixture.store.get(key, options);
    },
    put: (key, bytes, options) => {
      asked.push(`put ${key}`);
      return fixture.store.put(key, bytes, options);
    },
  });
  await using _uploader = await fixture.startUploader({}, { openStore: () => Promise.resolve(store) });
  const record = clusterRecordKey(CLUSTER);
  const cut = async (): Promise<string[]> => {
    const task = deltaTask((await streamFacts(fixture.bus, CLUSTER)).lastSequence);
    asked.length = 0;
    await eventually(async () => (await dispatchTask(fixture.bus, task)) === 'accepted');
    await eventually(async () => {
      const last = (await lastDone(fixture.bus).get(lastDoneKey('delta', CLUSTER)))?.value;
      return last?.taskId === task.id && last.ok;
    });
    return asked.filter((request) => request.endsWith('.json') || request.startsWith('get '));
  };
  const kept = async () => decodeClusterRecord(await fixture.store.get(record)).spec;

  await writeEvents(fixture.bus, 3);
  // The first put records how the repository began. Before its first settings are recorded, it is searched for earlier backups.
  const timeline = timelineRecordKey(CLUSTER, 1);
  expect(await cut()).toEqual([
    `put ${record}`,
    `put ${timeline}`,
    `get ${record}`,
    `get ${timeline}`,
    `put ${record}`,
  ]);
  expect(await kept()).toEqual({ ...fixture.spec, encrypt: false });

  // The cluster id of the timeline is read once, and recorded with the position.
  await writeEvents(fixture.bus, 3, 14);
  expect(await cut()).toEqual([`get ${timeline}`]);
  await writeEvents(fixture.bus, 3, 17);
  expect(await cut()).toEqual([]);

  const snapshots = { ...fixture.spec.snapshots, schedule: '@weekly' };
  await fixture.changeSpec({ snapshots, encrypt: false });
  await writeEvents(fixture.bus, 3, 20);
  expect(await cut()).toEqual([`get ${record}`, `put ${record}`]);
  expect(await kept()).toEqual({ ...fixture.spec, snapshots, encrypt: false });

  // If the encryption is left to the repository, each delta reads the record.
  await fixture.changeSpec({ snapshots: fixture.spec.snapshots });
  await writeEvents(fixture.bus, 3, 23);
  await cut();
  await writeEvents(fixture.bus, 3, 26);
  expect(await cut()).toEqual([`get ${record}`]);
});
