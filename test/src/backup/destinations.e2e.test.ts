import { writeFileSync } from 'node:fs';
import { LocalStore, openStore, readInventory, type ObjectStore } from '@etcd-ops/core';
import { undescribedPaths } from '@etcd-ops/docs';
import { eventually, missingServers, QUIET_SCHEDULE, startEtcd, startNats, tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { connectTasks, Keys, runCli, startCli, startS3Bucket, untilRestorable } from '../fixture/index.ts';

const WAIT = { timeoutMs: 120_000 };
const reason = missingServers();

interface Told {
  clusters: { destinations: { name: string; last?: { ok: boolean } }[]; failures: { of: string; remedy: string }[] }[];
}

test('two destinations, each with its own retention: an unavailable one delays no other, and catches up', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using scratch = tempDir();
  await using s3 = await startS3Bucket();
  await using etcd = await startEtcd();
  await using nats = await startNats();
  await using tasks = await connectTasks(nats);
  const keys = new Keys(etcd);
  const farSpec = { ...s3.spec, retryDeadlineMs: 1_000 };
  const everything = { policy: 'KeepAlways', graceMs: 0 };
  const destinations = [
    {
      name: 'near',
      store: { provider: 'Local', bucket: 'near' },
      retention: { maxBackups: 2, graceMs: 0 },
      periodMs: 500,
    },
    { name: 'far', store: farSpec, retention: everything, periodMs: 500 },
  ];
  const cluster = {
    name: 'prod',
    endpoints: [etcd.endpoint],
    store: { provider: 'Local', bucket: 'first' },
    destinations,
    snapshots: { schedule: QUIET_SCHEDULE },
    proof: { schedule: QUIET_SCHEDULE },
    retention: everything,
  };
  const file = scratch.file('clusters.yaml');
  writeFileSync(file, JSON.stringify({ stateDir: 'state', nats: { url: nats.url }, clusters: [cluster] }));
  const stores = {
    first: new LocalStore(scratch.file('first')),
    near: new LocalStore(scratch.file('near')),
    far: await openStore(farSpec),
  };

  const fulls = async (store: ObjectStore): Promise<string[]> =>
    ((await readInventory(store, 'prod')).timelines[0]?.fulls ?? []).map(({ key }) => key);

  await using daemon = startCli(['up', '--config', file]);

  await tasks.done('full');
  await tasks.store(await keys.put('key', 'first'));
  for (const store of [stores.near, stores.far]) await untilRestorable(store, 'prod', 2);

  const away = { kind: 'refuse', status: 503, code: 'ServiceUnavailable' } as const;
  s3.server.faults.add({ times: Infinity, effect: away });
  await tasks.store(await keys.put('key', 'second'));
  await untilRestorable(stores.near, 'prod', 3);
  const before = new Set(await fulls(stores.first));
  for (let count = 0; count < 2; count++) await tasks.runTask('full');
  await eventually(async () => (await fulls(stores.near)).every((key) => !before.has(key)), WAIT);
  await tasks.untilStatus(({ failures = [] }) => failures.some(({ of }) => of === 'copy far'));
  const told = JSON.parse((await runCli(['status', '--nats', nats.url, '-o', 'json'])).stdout) as Told;
  expect(undescribedPaths('status', told)).toEqual([]);
  expect(told.clusters[0]!.destinations).toMatchObject([{ name: 'near', last: { ok: true } }, { name: 'far' }]);
  expect(told.clusters[0]!.failures.map(({ of }) => of)).toEqual(['copy far']);
  const table = await runCli(['status', '--nats', nats.url, '--cluster-name', 'prod']);
  expect(table.stdout).not.toContain('default.bak');
  expect(table.stdout).toMatch(/copy to near +done .*Local /);
  const missed = await fulls(stores.first);

  s3.server.faults.clear();
  await untilRestorable(stores.far, 'prod', 3);
  // The far store gets all full snapshots, including those taken during the outage. The near store keeps two.
  await eventually(async () => {
    const there = new Set(await fulls(stores.far));
    return missed.every((key) => there.has(key));
  }, WAIT);
  await tasks.untilStatus(({ failures = [] }) => failures.length === 0);
  await eventually(async () => (await fulls(stores.near)).length === 2, WAIT);
  daemon.child.kill('SIGTERM');
  expect((await daemon.result).exitCode, daemon.errors()).toBe(0);
  expect(daemon.errors()).not.toContain(s3.secret);

  const flagsByStore = {
    first: ['--bucket', scratch.file('first')],
    near: ['--bucket', scratch.file('near')],
    far: s3.flags,
  };
  const named = ['--bucket', scratch.file('first'), '--cluster-name', 'prod', '--destination'];
  for (const [name, store] of [
    ['near', stores.near],
    ['far', stores.far],
  ] as const) {
    const listed = await runCli(['list', ...named, name, '-o', 'json']);
    expect(listed.exitCode, listed.stderr).toBe(0);
    const { timelines } = JSON.parse(listed.stdout) as { timelines: { fulls: { key: string }[] }[] };
    expect(timelines[0]!.fulls.map(({ key }) => key)).toEqual(await fulls(store));
  }
  expect((await runCli(['list', ...named, 'moon'])).stderr).toContain('its copy destinations are near, far');
  const hashes: string[] = [];
  for (const [name, storeFlags] of Object.entries(flagsByStore)) {
    const data = scratch.file(`restored-${name}`);
    const args = ['--cluster-name', 'prod', '--revision', '3', '--no-bump', '--data-dir', data];
    const restored = await runCli(['restore', ...storeFlags, ...args]);
    expect(restored.exitCode, restored.stderr).toBe(0);
    const hashed = await runCli(['hash', `${data}/member/snap/db`, '-o', 'json']);
    expect(hashed.exitCode, hashed.stderr).toBe(0);
    const { path: _, ...hash } = JSON.parse(hashed.stdout) as { path: string; hash: number; revision: number };
    expect(hash).toMatchObject({ hash: expect.any(Number) as number, revision: 3 });
    hashes.push(JSON.stringify(hash));
  }
  expect(hashes).toHaveLength(3);
  expect(new Set(hashes).size).toBe(1);
});
