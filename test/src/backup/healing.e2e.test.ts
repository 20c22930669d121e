import { writeFile } from 'node:fs/promises';
import { lastDone, lastDoneKey, positionKey, positions, streamFacts } from '@etcd-ops/bus';
import { openStore, readInventory, restorableRanges } from '@etcd-ops/core';
import {
  eventually,
  faultProxy,
  findBinary,
  missingBinary,
  missingServers,
  NIGHTLY_ONLY,
  skipFor,
  startEtcd,
  tempDir,
} from '@etcd-ops/test-kit';
import { beforeEach, expect, test } from 'vitest';
import { Keys, Repository, runCliOk, startBackedUpEtcd, startDaemon, startS3Bucket } from '../fixture/index.ts';
import { expectHealthy } from '../observe/expect-healthy.ts';

const reason = missingServers();
beforeEach(({ skip }) => skip(reason !== undefined, reason));

test('etcd restarts and compacts while the store is away, and no revision is lost', async () => {
  await using dir = tempDir();
  await using etcd = await startEtcd();
  await using s3 = await startS3Bucket();
  await using proxy = await faultProxy(s3.spec.endpoint);
  const [keys, stateDir] = [new Keys(etcd), dir.file('state')];
  const store = s3.flags.map((flag) => (flag === s3.spec.endpoint ? proxy.url : flag));
  await using daemon = await startDaemon(
    [...store, '--cluster-name', 'prod', '--endpoints', etcd.endpoint, '--state-dir', stateDir],
    { stateDir },
  );
  proxy.faults.refuse = true;
  proxy.cut();
  await etcd.members[0]!.kill();
  await etcd.members[0]!.spawn();
  await eventually(() => keys.put('a', '1'));
  const revision = await keys.put('a', '2');
  await daemon.tasks.captured(revision);
  await keys.compact(revision);
  proxy.faults.refuse = false;
  await daemon.tasks.store(revision);
  expect(restorableRanges(await readInventory(await openStore(s3.spec), 'prod'))).toMatchObject([
    { from: 1, to: revision },
  ]);
});

test('a new NATS takes the last full and the position from the repository', async () => {
  await using cluster = await startBackedUpEtcd();
  const { etcd, keys, repository, scratch } = cluster;
  await keys.put('a', '1');
  const revision = await cluster.store();
  await cluster.daemon.stop();
  const stateDir = scratch.file('new-state');
  await using daemon = await startDaemon([...repository.flags, '--endpoints', etcd.endpoint, '--state-dir', stateDir], {
    stateDir,
    withoutFull: true,
  });
  const { tasks } = daemon;
  const fulls = await repository.fulls();
  const tick = new Date(fulls[0]!.createdAtMs).toISOString();
  expect(await tasks.runTask('full', { cause: 'schedule', tick })).toMatchObject({
    key: fulls[0]!.key,
    unprovenSince: tick,
  });
  expect((await lastDone(tasks.bus).get(lastDoneKey('full', 'prod')))?.value.finishedAt).toBe(tick);
  expect(await repository.fulls()).toEqual(fulls);
  await tasks.runTask('delta');
  expect((await positions(tasks.bus).get(positionKey('prod')))?.value.revision).toBe(revision);
  await expectHealthy({ targets: [daemon], run: (words) => repository.run([...words, '--state-dir', stateDir]) });
});

test('the stream of a removed cluster goes once its changes are stored, and the cluster can return', async () => {
  await using cluster = await startBackedUpEtcd();
  const { keys, repository, daemon, scratch } = cluster;
  const run = (...words: string[]) => runCliOk(['cluster', ...words, '--state-dir', repository.stateDir]);
  const isReleased = async (): Promise<void> => {
    await expect(streamFacts(daemon.tasks.bus, 'prod')).rejects.toThrow('stream not found');
    expect(await positions(daemon.tasks.bus).get(positionKey('prod'))).toBeUndefined();
  };
  await writeFile(scratch.file('prod.yaml'), (await run('show', '--cluster-name', 'prod')).stdout);
  const unstored = await keys.put('a', '1');
  await daemon.tasks.captured(unstored);
  await run('remove', '--cluster-name', 'prod', '--yes');
  await eventually(isReleased);
  expect(await repository.head()).toBe(unstored);

  await keys.put('a', '2');
  await run('add', '--file', scratch.file('prod.yaml'));
  const revision = await cluster.store();
  expect(restorableRanges(await repository.inventory())).toMatchObject([{ from: 1, to: revision }]);
  await run('remove', '--cluster-name', 'prod', '--yes');
  await isReleased();
});

test(
  'the nats-server of the image continues on the files of 2.10, with the changes that waited there',
  skipFor(NIGHTLY_ONLY),
  async ({ skip }) => {
    for (const version of ['2.10', '2.15']) {
      skip(findBinary('nats-server', version) === undefined, missingBinary('nats-server', version));
    }
    await using dir = tempDir();
    await using etcd = await startEtcd();
    const [keys, repository] = [new Keys(etcd), new Repository(dir.path)];
    const start = (version: string) =>
      startDaemon([...repository.flags, '--endpoints', etcd.endpoint], {
        stateDir: repository.stateDir,
        env: { ETCD_OPS_NATS_SERVER: findBinary('nats-server', version)! },
      });
    await using before = await start('2.10');
    await keys.put('a', '1');
    const waiting = await keys.put('a', '2');
    await before.tasks.captured(waiting);
    await before.stop('SIGKILL');
    // Now only NATS has the first value.
    await keys.compact(waiting);
    await using after = await start('2.15');
    const revision = await keys.put('a', '3');
    await after.tasks.store(revision);
    expect(after.tasks.bus.nc.info?.version).toMatch(/^2\.15\./);
    expect(restorableRanges(await repository.inventory())).toMatchObject([{ from: 1, to: revision }]);
    expect(await repository.fulls()).toHaveLength(1);
  },
);
