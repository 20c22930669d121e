import {
  deletionWatches,
  deletionWatchKey,
  dispatchTask,
  lastDone,
  lastDoneKey,
  readSummary,
  type FullTask,
} from '@etcd-ops/bus';
import { readInventory } from '@etcd-ops/core';
import { eventually, startEtcd } from '@etcd-ops/test-kit';
import { writeFile } from 'node:fs/promises';
import { pathToFileURL } from 'node:url';
import { expect, it } from 'vitest';
import { CLUSTER, need, UploaderFixture } from './testing/uploader-fixture.ts';
import { fullTask } from './testing/run-full.ts';

/**
 * A script that is preloaded into the uploader. It sends SIGKILL right after a full snapshot is uploaded, before the task is acknowledged.
 */
const DIE_BEHIND_THE_MANIFEST = `
import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
for (const name of ['rename', 'link']) {
  const original = fs.promises[name];
  fs.promises[name] = async (from, to) => {
    await original(from, to);
    if (String(to).endsWith('.db.json')) process.kill(process.pid, 'SIGKILL');
  };
}
syncBuiltinESMExports();
`;

it('a full whose uploader was killed between its manifest and the record of the task is not repeated', async (ctx) => {
  need(ctx, 'etcd');
  need(ctx, 'nats-server');
  await using etcd = await startEtcd();
  await etcd.etcdctl('put', 'a', 'x');
  await using fixture = await UploaderFixture.open(etcd.endpoints, { snapshots: { codec: 'none' } });
  const hook = fixture.dir.file('die-behind-the-manifest.mjs');
  await writeFile(hook, DIE_BEHIND_THE_MANIFEST);
  const killed = await fixture.spawnUploader({ NODE_OPTIONS: `--import=${pathToFileURL(hook).href}` });
  const task = { ...fullTask(), tick: '2026-11-20T06:00:00Z' };
  await dispatchTask(fixture.bus, task);
  await eventually(() => !killed.running);
  const fulls = async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]?.fulls ?? [];
  const done = async () => (await lastDone(fixture.bus).get(lastDoneKey('full', CLUSTER)))?.value;
  expect((await fulls()).map(({ manifest }) => [manifest.taskId, manifest.tick])).toEqual([
    [task.id, '2026-11-20T06:00:00.000Z'],
  ]);
  expect(await done()).toBeUndefined();
  const uploader = await fixture.spawnUploader();
  await eventually(async () => (await done()) !== undefined);
  await uploader.stop();
  const [full, ...others] = await fulls();
  expect(others).toEqual([]);
  expect(await done()).toMatchObject({ taskId: task.id, ok: true, summary: { key: full!.key, revision: 2 } });
});

it('a second request to catch up from the same revision is answered with the full of the first', async (ctx) => {
  need(ctx, 'etcd');
  need(ctx, 'nats-server');
  await using etcd = await startEtcd();
  await etcd.etcdctl('put', 'a', 'x');
  await using fixture = await UploaderFixture.open(etcd.endpoints, { snapshots: { codec: 'none' } });
  await using _uploader = await fixture.startUploader();
  const catchUp = async (after: number): Promise<unknown> => {
    await etcd.etcdctl('put', 'a', 'y');
    const task = { ...fullTask(), cause: 'catch-up', after } as const;
    await eventually(async () => (await dispatchTask(fixture.bus, task)) !== 'busy');
    return await eventually(async () => {
      const done = (await lastDone(fixture.bus).get(lastDoneKey('full', CLUSTER)))?.value;
      return done?.taskId === task.id && readSummary('full', done.summary).revision!;
    });
  };
  expect([await catchUp(2), await catchUp(2), await catchUp(3)]).toEqual([3, 3, 5]);
  expect((await readInventory(fixture.store, CLUSTER)).timelines[0]?.fulls).toHaveLength(2);
});

it('a deletion among the revisions that are caught up from a full raises an alarm, with a pin', async (ctx) => {
  need(ctx, 'etcd');
  need(ctx, 'nats-server');
  await using etcd = await startEtcd();
  for (const key of ['/app/a', '/app/b', '/app/c']) await etcd.etcdctl('put', key, 'x');
  await using fixture = await UploaderFixture.open(etcd.endpoints, {
    snapshots: { codec: 'none' },
    deletionAlarm: { keysMin: 3 },
  });
  await using _uploader = await fixture.startUploader();
  const summaryOf = async (task: FullTask): Promise<unknown> => {
    await eventually(async () => (await dispatchTask(fixture.bus, task)) !== 'busy');
    return await eventually(async () => {
      const done = (await lastDone(fixture.bus).get(lastDoneKey('full', CLUSTER)))?.value;
      return done?.taskId === task.id && done.summary;
    });
  };
  await summaryOf(fullTask());
  await etcd.etcdctl('del', '--prefix', '/app/');
  const alarm = { name: '/app/', keys: 3, revision: 4, pin: expect.any(String) as string };
  expect(await summaryOf({ ...fullTask(), cause: 'catch-up', after: 4 })).toMatchObject({ alarms: [alarm] });
  // Earlier revisions may still wait in the stream, and must not count as reviewed.
  const watch = await deletionWatches(fixture.bus).get(deletionWatchKey(CLUSTER));
  expect(watch?.value).toMatchObject({ revision: 0, alarms: [{ alarm }] });
  expect((await readInventory(fixture.store, CLUSTER)).summaries).toMatchObject([{ first: 5, last: 5 }]);
});
