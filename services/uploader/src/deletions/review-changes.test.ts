import { ALARM_DEFAULTS, deletionWatchSchema, standingAlarms } from '@etcd-ops/bus';
import { LocalStore, readInventory } from '@etcd-ops/core';
import { deletionsSince, mergeSummaries, type ListedDeletion } from '@etcd-ops/undo/deletions';
import { createLogger } from '@etcd-ops/service-kit';
import { tempDir } from '@etcd-ops/test-kit';
import { describe, expect, test } from 'vitest';
import { SimulatedCluster } from '../testing/simulated-cluster.ts';
import { raiseAlarms } from './raise-alarms.ts';

const GOING = { deletionTimestamp: '2026-11-20T06:00:00Z' };
const ownedBy = (uid: string) => ({ ownerReferences: [{ uid, controller: true }] });
const numbered = (prefix: string, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}${index}`);

async function withKeys(keys: readonly string[], cluster = new SimulatedCluster()): Promise<SimulatedCluster> {
  cluster.write(...keys.map((key) => ({ key })));
  await cluster.pass(60_000);
  return cluster;
}

async function deleteNamespace(cluster: SimulatedCluster, name: string, registry = '/registry'): Promise<void> {
  const key = `${registry}/namespaces/${name}`;
  cluster.object(key, GOING);
  // As Kubernetes does, it writes the namespace again and again while it empties it.
  for (const content of cluster.keys(registry).filter((one) => one.includes(`/${name}/`))) {
    await cluster.pass(900);
    cluster.delete(content);
    cluster.object(key, GOING);
  }
  cluster.delete(key);
  await cluster.pass(20_000);
}

test('an hour of ordinary churn raises no alarm, and the accident after it does', async () => {
  const cluster = await withKeys(numbered('/config/k', 400), new SimulatedCluster({ ignore: ['ci-*'] }));
  const due = new Map<number, (() => void)[]>();
  let second = 0;
  const later = (seconds: number, step: () => void): void =>
    void due.set(second + seconds, [...(due.get(second + seconds) ?? []), step]);
  const owners = new Map<string, string>();
  const startPod = (name: string, owner: string): void => {
    const pod = `/registry/pods/shop/${name}`;
    owners.set(pod, owner);
    cluster.object(pod, ownedBy(owner));
    cluster.object(`/registry/cilium.io/ciliumendpoints/shop/${name}`, { ownerReferences: [{ uid: pod }] });
    cluster.object(`/registry/volumeattachments/${name}`);
    cluster.object(`/registry/events/shop/${name}`, {}, 7n);
    later(300, () => cluster.delete(`/registry/events/shop/${name}`));
  };
  const stopPod = (pod: string): void => {
    const name = pod.split('/').at(-1)!;
    cluster.object(pod, { ...ownedBy(owners.get(pod)!), ...GOING });
    owners.delete(pod);
    later(30, () => cluster.delete(pod));
    later(31, () => cluster.delete(`/registry/cilium.io/ciliumendpoints/shop/${name}`));
    later(32, () => cluster.delete(`/registry/volumeattachments/${name}`));
  };
  for (; second < 3_600; second++) {
    const now = second;
    // Every ten minutes a rolling update replaces all pods, and in between their node is drained.
    if (second % 300 === 0) {
      const set = `/registry/replicasets/shop/web-${now}`;
      cluster.object(set, ownedBy('web'));
      later(700, () => cluster.delete(set));
      for (const pod of [...owners.keys()]) stopPod(pod);
      for (const name of numbered(`web-${now}-`, 40)) later(now % 600 === 0 ? 0 : 60, () => startPod(name, set));
    }
    // Jobs that end together, and are cleaned up together.
    for (const job of second % 600 === 100 ? numbered(`/registry/jobs/batch/j${now}-`, 30) : []) {
      cluster.object(job);
      later(100, () => cluster.delete(job));
    }
    // All instances of a service lose their leases at once: more than are looked up.
    for (const [index, key] of (second % 900 === 50 ? numbered('/services/api/', 300) : []).entries()) {
      cluster.write({ key, lease: BigInt(1_000 + index) });
      later(400, () => cluster.delete(key));
    }
    cluster.write({ key: `/queue/${now}` });
    later(25, () => cluster.delete(`/queue/${now}`));
    if (second % 400 === 0) {
      const [namespace, maps] = [`/registry/namespaces/ci-${now}`, numbered(`/registry/configmaps/ci-${now}/c`, 30)];
      for (const key of [namespace, ...maps]) cluster.object(key);
      later(108, () => cluster.object(namespace, GOING));
      later(115, () => cluster.delete(...maps));
      later(125, () => cluster.delete(namespace));
    }
    if (second % 120 === 0) cluster.delete(`/config/k${now / 120}`);
    for (const step of due.get(second) ?? []) step();
    await cluster.pass(1_000);
  }
  expect(cluster.accidents).toEqual([]);
  expect(cluster.revision).toBeGreaterThan(12_000);
  expect(JSON.stringify(deletionWatchSchema.parse(cluster.watch)).length).toBeLessThan(16_000);

  cluster.delete(...cluster.keys('/config/'));
  await cluster.pass(10_000);
  expect(cluster.accidents).toMatchObject([
    { what: 'keys', name: '/config/', keys: 370, keysBefore: 370, isSum: false },
  ]);
});

describe('a share of a prefix', () => {
  test.each([
    { deleted: 19, of: 19, raised: [] },
    { deleted: 49, of: 100, raised: [] },
    { deleted: 50, of: 100, raised: [{ name: '/app/users/', keys: 50, keysBefore: 100 }] },
  ])('$deleted of $of keys', async ({ deleted, of, raised }) => {
    const cluster = await withKeys([...numbered('/app/users/', of), ...numbered('/app/orders/', 500)]);
    cluster.delete(...numbered('/app/users/', deleted));
    await cluster.pass(10_000);
    expect(cluster.accidents).toMatchObject(raised);
  });

  test.each([
    { pauseMs: 500, isSum: false },
    { pauseMs: 4_000, isSum: true },
  ])('a loop over many deltas raises one alarm (pauses of $pauseMs ms)', async ({ pauseMs, isSum }) => {
    const cluster = await withKeys(numbered('user:', 100));
    const { revision } = cluster;
    for (const key of numbered('user:', 100)) {
      cluster.delete(key);
      await cluster.pass(pauseMs);
    }
    await cluster.pass(10_000);
    expect(cluster.accidents).toMatchObject([{ name: 'user:', keysBefore: 100, revision, isSum }]);
  });

  test.each([
    ['flat', numbered('flat', 22)],
    ['/flat', numbered('/flat', 22)],
    ['option', 'ABCDEFGHIJKLMNOPQRSTUV'.split('').map((letter) => `option${letter}`)],
  ])('keys without a folder count under the prefix %s', async (name, keys) => {
    const cluster = await withKeys([...keys, ...numbered('/config/', 100)]);
    cluster.delete(...keys);
    await cluster.pass(10_000);
    expect(cluster.accidents).toMatchObject([{ name, keys: 22, keysBefore: 22 }]);
  });

  test('the oldest of many numbered keys without a folder raise nothing', async () => {
    const keys = Array.from({ length: 100 }, (_, index) => `job${1_000 + index}`);
    const cluster = await withKeys(keys);
    cluster.delete(...keys.slice(0, 30));
    await cluster.pass(10_000);
    expect(cluster.accidents).toEqual([]);
  });

  test('the same accident twice raises two alarms', async () => {
    const keys = numbered('/config/', 30);
    const cluster = await withKeys(keys);
    for (let round = 0; round < 2; round++) {
      cluster.delete(...keys);
      await cluster.pass(10_000);
      cluster.write(...keys.map((key) => ({ key })));
      await cluster.pass(10_000);
    }
    expect(cluster.accidents).toHaveLength(2);
  });

  test.each([true, false])('keys of one lease count only if it lives on (%s)', async (isLive) => {
    const cluster = new SimulatedCluster();
    cluster.write(...numbered('/services/', 50).map((key) => ({ key, lease: 9n })));
    if (isLive) cluster.etcd.leases.set(9n, 60);
    await cluster.pass(10_000);
    cluster.delete(...cluster.keys('/services/'));
    await cluster.pass(10_000);
    expect(cluster.accidents).toHaveLength(isLive ? 1 : 0);
  });

  test('without the cluster, the share of one large transaction is unknown and reported', async () => {
    const cluster = await withKeys(numbered('/config/', 30));
    cluster.isReachable = false;
    cluster.delete(...numbered('/config/', 30));
    await cluster.pass(10_000);
    expect(cluster.accidents.map(({ keys, keysBefore }) => [keys, keysBefore])).toEqual([[30, undefined]]);
  });

  test.each([{ ignore: ['/config/*'] }, { enabled: false }, { keysMin: 31 }])('%j raises nothing', async (settings) => {
    const cluster = await withKeys(numbered('/config/', 30), new SimulatedCluster(settings));
    cluster.delete(...numbered('/config/', 30));
    await cluster.pass(10_000);
    expect(cluster.accidents).toEqual([]);
  });
});

test.each(['/registry', '/tenants/a'])(
  'a namespace below %s raises one alarm, from its first mark',
  async (registry) => {
    const cluster = new SimulatedCluster();
    for (const key of [`${registry}/namespaces/shop`, ...numbered(`${registry}/secrets/shop/s`, 60)]) {
      cluster.object(key);
    }
    await cluster.pass(10_000);
    const { revision } = cluster;
    await deleteNamespace(cluster, 'shop', registry);
    expect(cluster.accidents).toMatchObject([{ what: 'namespace', name: 'shop', revision }]);
    expect(cluster.watch!.terminating).toEqual([]);
  },
);

test('of a very large deletion only a sample is kept, and its alarm has the exact number', async () => {
  const cluster = await withKeys([...numbered('/big/', 5_000), ...numbered('/other/', 3_000)]);
  cluster.object('/registry/namespaces/shop');
  await cluster.pass(10_000);
  cluster.eventsMax = 100;
  const summaries = cluster.summaries.length;
  cluster.delete(...numbered('/big/', 5_000));
  cluster.object('/registry/namespaces/shop', GOING);
  cluster.delete('/registry/namespaces/shop');
  await cluster.pass(10_000);
  expect(cluster.accidents).toMatchObject([{ name: '/big/', keys: 5_000, keysBefore: 5_000 }, { name: 'shop' }]);
  expect([cluster.summaries.length, cluster.watch!.terminating]).toEqual([summaries, []]);
});

describe('a busy queue', () => {
  const item = (index: number): string => `/queue/${index}`;
  /** Keeps 100 items in the queue, for two deltas. */
  async function withQueue(meanwhile: (cluster: SimulatedCluster, step: number) => void): Promise<SimulatedCluster> {
    const cluster = await withKeys([...numbered('/queue/', 100), ...numbered('/config/', 100)]);
    for (let step = 0; step < 2_000; step++) {
      cluster.write({ key: item(step + 100) });
      cluster.delete(item(step));
      meanwhile(cluster, step);
      await cluster.pass(10);
    }
    await cluster.pass(10_000);
    return cluster;
  }

  test('raises no alarm, and its summaries have each deletion with its time', async () => {
    const { accidents, summaries } = await withQueue(() => undefined);
    expect(accidents).toEqual([]);
    const timed = summaries.flatMap(({ events, times }) =>
      events.filter(({ write, revision }) => write === undefined && times.has(revision)).map(({ key }) => key),
    );
    expect(timed.toSorted()).toEqual(numbered('/queue/', 2_000).toSorted());
  });

  test('does not hide a loop in another folder', async () => {
    const { accidents } = await withQueue((cluster, step) => {
      if (step >= 500 && step < 600) cluster.delete(`/config/${step - 500}`);
    });
    expect(accidents).toMatchObject([{ name: '/config/', keys: 100, keysBefore: 100 }]);
  });

  test.each([
    { how: 'one request', purge: (cluster: SimulatedCluster, keys: string[]) => cluster.delete(...keys) },
    { how: 'a loop', purge: (cluster: SimulatedCluster, keys: string[]) => keys.forEach((key) => cluster.delete(key)) },
  ])('does not hide that it is purged by $how', async ({ purge }) => {
    const { accidents } = await withQueue((cluster, step) => {
      if (step === 1_999) purge(cluster, cluster.keys('/queue/'));
    });
    expect(accidents).toMatchObject([{ name: '/queue/', keysBefore: 100 }]);
  });
});

describe('an encrypted namespace', () => {
  const [namespace, account] = ['/registry/namespaces/shop', '/registry/serviceaccounts/shop/default'];
  const hidden = (key: string, bytes = 300) => ({ key, value: 'k8s:enc:aescbc:v1:key1:'.padEnd(bytes, 'x') });

  test.each([
    { sign: 'its conditions', follow: (cluster: SimulatedCluster) => cluster.write(hidden(namespace, 1_200)) },
    { sign: 'its default account', follow: (cluster: SimulatedCluster) => cluster.delete(account) },
  ])('is known by $sign to be going, and is listed from its mark', async ({ follow }) => {
    await using scratch = tempDir();
    const store = new LocalStore(scratch.file('store'));
    const cluster = new SimulatedCluster({ store });
    cluster.write(hidden(namespace), hidden(account), hidden('/registry/secrets/shop/db'));
    await cluster.pass(18_000);
    const { revision } = cluster;
    cluster.write(hidden(namespace, 316));
    await cluster.pass(5_000);
    follow(cluster);
    await cluster.pass(7_000);
    expect(cluster.accidents).toMatchObject([{ what: 'namespace', name: 'shop', revision }]);
    cluster.write(hidden(namespace, 1_216));
    cluster.delete(...cluster.keys('/registry/se'));
    await cluster.pass(10_000);
    cluster.delete(namespace);
    await cluster.pass(10_000);
    const inventory = await readInventory(store, 'prod');
    const { deletions } = await deletionsSince(store, inventory, { timeline: inventory.timelines[0]!, sinceMs: 0 });
    expect(deletions.map(({ id, removals }) => [id, removals.length])).toEqual(
      cluster.accidents.map(({ id }) => [id, 3]),
    );
  });

  test('or definition is pinned from before its mark, not from before its end', async () => {
    const definition = '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com';
    const widget = '/registry/example.com/widgets/shop/a';
    const cluster = new SimulatedCluster();
    cluster.write(hidden(definition), hidden(widget));
    cluster.write(hidden(definition));
    await cluster.pass(9_000);
    const { revision } = cluster;
    cluster.write(hidden(definition));
    cluster.write(hidden(definition));
    cluster.delete(widget);
    await cluster.pass(5_000);
    cluster.write(hidden(definition));
    cluster.delete(definition);
    await cluster.pass(10_000);
    expect(cluster.accidents).toMatchObject([{ what: 'definition', name: 'widgets.example.com', revision }]);
  });

  test.each([
    { sign: 'conditions', raised: 1, follow: (cluster: SimulatedCluster) => cluster.write(hidden(namespace, 1_200)) },
    { sign: 'no account', raised: 1, follow: (cluster: SimulatedCluster) => cluster.delete(account) },
    { sign: 'no change', raised: 0, follow: () => undefined },
    { sign: 'a new account', raised: 0, follow: (cluster: SimulatedCluster) => cluster.write(hidden(account)) },
  ])('with $sign just after a delta gives that delta $raised alarms', async ({ raised, follow }) => {
    const cluster = new SimulatedCluster();
    cluster.write(hidden(namespace), hidden(account));
    await cluster.pass(15_100);
    const { revision } = cluster;
    cluster.write(hidden(namespace, 316));
    cluster.meanwhile = () => {
      cluster.meanwhile = () => undefined;
      follow(cluster);
    };
    await cluster.pass(4_900);
    const expected = Array.from({ length: raised }, () => ({ what: 'namespace', name: 'shop', revision }));
    expect(cluster.accidents).toMatchObject(expected);
    await cluster.pass(10_000);
    expect(cluster.accidents).toMatchObject(expected);
  });

  test.each([
    { sizes: [1_319, 1_337], pauseMs: 0, isMarked: true, raised: 1 },
    { sizes: [1_320, 1_276], pauseMs: 200, isMarked: true, raised: 1 },
    { sizes: [1_319, 1_337], pauseMs: 0, isMarked: false, raised: 0 },
    { sizes: [1_319, 1_337], pauseMs: 3_000, isMarked: true, raised: 0 },
    { sizes: [1_319, 1_400], pauseMs: 0, isMarked: true, raised: 0 },
    { sizes: [1_900, 1_918], pauseMs: 0, isMarked: true, raised: 0 },
  ])('or definition of $sizes bytes, $pauseMs ms apart, has $raised alarms while it stays', async (given) => {
    const definition = '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com';
    const cluster = new SimulatedCluster();
    const widget = '/registry/example.com/widgets/shop/a';
    cluster.write(hidden(definition, 1_000), hidden(widget));
    await cluster.pass(19_900);
    const { revision } = cluster;
    for (const bytes of given.sizes) {
      cluster.write(hidden(definition, bytes));
      await cluster.pass(given.pauseMs);
    }
    if (given.isMarked) cluster.write(hidden(widget));
    await cluster.pass(20_000);
    const expected = Array.from({ length: given.raised }, () => ({ what: 'definition', revision }));
    expect(cluster.accidents).toMatchObject(expected);
    cluster.delete(definition);
    await cluster.pass(10_000);
    expect(cluster.accidents).toHaveLength(1);
  });

  test('or definition without resources is pinned from before its mark', async () => {
    const definition = '/registry/apiextensions.k8s.io/customresourcedefinitions/widgets.example.com';
    const cluster = new SimulatedCluster();
    cluster.write(hidden(definition, 1_000));
    await cluster.pass(15_000);
    const { revision } = cluster;
    for (const bytes of [1_319, 1_337]) cluster.write(hidden(definition, bytes));
    cluster.delete(definition);
    await cluster.pass(10_000);
    expect(cluster.accidents).toMatchObject([{ what: 'definition', revision }]);
  });

  test('raises nothing when it is edited, or when its default account is replaced', async () => {
    const cluster = new SimulatedCluster();
    cluster.write(hidden(namespace), hidden(account));
    for (const bytes of [400, 1_200, 1_216, 1_300]) {
      await cluster.pass(6_000);
      cluster.write(hidden(namespace, bytes));
    }
    cluster.delete(account);
    cluster.write(hidden(account));
    await cluster.pass(10_000);
    expect(cluster.accidents).toEqual([]);
  });
});

test('writes alone ask the cluster nothing, and thirty deltas share a summary', async () => {
  const cluster = new SimulatedCluster();
  for (let delta = 0; delta < 60; delta++) {
    cluster.write({ key: `/a/${delta % 3}` });
    await cluster.pass(10_000);
  }
  expect([cluster.requests, cluster.summaries.map(({ first, last }) => [first, last])]).toEqual([
    0,
    [
      [2, 31],
      [32, 61],
    ],
  ]);
});

test('the list is the same from summaries, merged or damaged, and from deltas alone, with the ids of the alarms', async () => {
  await using scratch = tempDir();
  const store = new LocalStore(scratch.file('store'));
  const cluster = await withKeys(numbered('/config/', 40), new SimulatedCluster({ store }));
  const [web, set, pod] = ['deployments/ops/web', 'replicasets/ops/web-1', 'pods/ops/web-1-a'].map(
    (path) => `/registry/${path}`,
  ) as [string, string, string];
  for (const key of ['/registry/namespaces/shop', ...numbered('/registry/secrets/shop/s', 20), web]) {
    cluster.object(key);
  }
  cluster.object(set, ownedBy(web));
  for (const key of [pod, `${pod}b`]) cluster.object(key, ownedBy(set));
  cluster.write({ key: '/services/a', lease: 5n }, { key: '/app/events/1' });
  await cluster.pass(10_000);
  for (const key of ['/services/a', `${pod}b`, '/app/events/1']) cluster.delete(key);
  await cluster.pass(19_900);
  cluster.delete(web);
  await cluster.pass(200);
  for (const key of [set, pod]) cluster.delete(key);
  cluster.delete(...numbered('/config/', 40));
  await deleteNamespace(cluster, 'shop');
  cluster.write({ key: '/config/7' });
  await cluster.pass(10_000);

  const list = async (options: { withSummaries: boolean; withRoutine?: boolean }) => {
    const inventory = await readInventory(store, 'prod');
    const read = options.withSummaries ? inventory : { ...inventory, summaries: [] };
    const found = await deletionsSince(store, read, {
      ...options,
      timeline: inventory.timelines[0]!,
      sinceMs: 0,
    });
    const brief = ({ id, firstKey, removals }: ListedDeletion) => ({
      id,
      firstKey,
      keys: removals.length,
      back: removals.filter(({ recreated }) => recreated !== undefined).length,
    });
    return { deletions: found.deletions.map(brief), deltaBytes: found.deltaBytes };
  };
  const summarized = await list({ withSummaries: true });
  expect(summarized.deletions).toMatchObject([
    { firstKey: '/registry/namespaces/shop', keys: 21, back: 0, id: cluster.accidents[2]!.id },
    { firstKey: '/config/0', keys: 40, back: 1, id: cluster.accidents[1]!.id },
    { firstKey: web, keys: 3, id: cluster.accidents[0]!.id },
    { firstKey: '/app/events/1', keys: 1 },
  ]);
  const bare = await list({ withSummaries: false });
  expect(bare.deletions).toEqual(summarized.deletions);
  expect(summarized.deltaBytes).toBeLessThan(bare.deltaBytes / 10);
  const all = await list({ withSummaries: true, withRoutine: true });
  expect(all.deletions.slice(4).map(({ firstKey }) => firstKey)).toEqual([`${pod}b`, '/services/a']);

  const { summaries } = await readInventory(store, 'prod');
  const window = { cluster: 'prod', timeline: 1, first: 1, last: cluster.revision };
  expect(await mergeSummaries(store, summaries, window)).toBe(1);
  await store.delete(summaries!.map(({ key }) => key));
  expect(await list({ withSummaries: true })).toEqual(summarized);
  const [merged] = (await readInventory(store, 'prod')).summaries!;
  await store.put(merged!.key, Buffer.alloc(merged!.bytes));
  expect(await list({ withSummaries: true })).toEqual(bare);
});

test('alarms beyond the limit of an hour are only counted, and one without a pin says so', async () => {
  await using scratch = tempDir();
  const cluster = new SimulatedCluster();
  for (const key of numbered('/registry/namespaces/n', 15)) cluster.object(key, GOING);
  await cluster.pass(10_000);
  const context = {
    cluster: 'prod',
    taskId: 'a',
    settings: ALARM_DEFAULTS,
    store: new LocalStore(scratch.file('store')),
    logger: createLogger({ level: 'error', name: 'test' }),
    nowMs: cluster.nowMs,
    signal: new AbortController().signal,
  };
  const apart = cluster.accidents.map((one, index) => ({ ...one, atMs: one.atMs + index * 60_000 }));
  const watch = { ...cluster.watch!, ...(await raiseAlarms(cluster.watch!, apart, context)) };
  const { alarms, unreported } = standingAlarms(watch, cluster.nowMs)!;
  expect([alarms.length, unreported, alarms[0]!.isLastOfHour, alarms[0]!.pin]).toEqual([10, 5, true, undefined]);
  const sum = { ...cluster.accidents[0]!, what: 'keys' as const, name: '/a/', isSum: true };
  expect((await raiseAlarms(cluster.watch!, [sum], context)).alarms[0]!.alarm).toMatchObject({
    isSum: true,
    command: expect.arrayContaining(['--prefix', '/a/', '--revision', String(sum.revision)]),
  });
  const later = await raiseAlarms(watch, apart, { ...context, nowMs: cluster.nowMs + 3_600_000 });
  expect(later.alarms).toHaveLength(15);
  expect(standingAlarms(watch, cluster.nowMs + 86_400_000)).toBeUndefined();
});
