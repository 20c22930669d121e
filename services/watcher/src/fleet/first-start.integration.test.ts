import { captureStartKey, captureStarts, clusterKey, owners } from '@etcd-ops/bus';
import { etcdVersions, eventually, findBinary, missingBinary, startEtcd } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { CLUSTER, WatcherFixture } from '../testing/watcher-fixture.ts';
import { forgetFirstStart } from './first-start.ts';

test('the start of a capture passes from watcher to watcher until its changes are uploaded', async (context) => {
  const version = etcdVersions()[0] ?? context.skip(missingBinary('etcd'));
  if (findBinary('nats-server') === undefined) context.skip(missingBinary('nats-server'));
  await using etcd = await startEtcd({ version });
  await using fixture = await WatcherFixture.open(etcd);
  const saved = () => captureStarts(fixture.bus).get(captureStartKey(CLUSTER));
  const owner = async () => (await owners(fixture.bus).get(clusterKey(CLUSTER)))?.value;
  const isSaved = async () => (await saved()) !== undefined;
  const startOfNextWatcher = async (until: () => Promise<boolean>): Promise<number> => {
    await using _watcher = await fixture.startWatcher();
    await eventually(async () => (await owner()) !== undefined && (await until()));
    return Date.parse((await owner())!.startedAt!);
  };
  const hasCaughtUp = async () => (await owner())?.capture?.watching === true && !(await isSaved());

  await etcd.stop();
  const firstMs = await startOfNextWatcher(isSaved);
  expect(await startOfNextWatcher(isSaved)).toBe(firstMs);

  // Another daemon's lease makes the start obsolete only if it was renewed afterwards.
  await forgetFirstStart(fixture.bus, CLUSTER, firstMs - 1);
  const start = (await saved())!.value;
  await forgetFirstStart(fixture.bus, CLUSTER, firstMs + 1);
  expect(await isSaved()).toBe(false);
  await captureStarts(fixture.bus).put(captureStartKey(CLUSTER), start);

  await etcd.restart();
  expect(await startOfNextWatcher(hasCaughtUp)).toBe(firstMs);

  // No uploader has run, so the next watcher counts from the events that are waiting.
  const restartMs = Date.now();
  const waitingMs = await startOfNextWatcher(hasCaughtUp);
  expect(waitingMs).toBeGreaterThan(firstMs);
  expect(waitingMs).toBeLessThan(restartMs);
});
