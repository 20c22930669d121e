import {
  clusterKey,
  clusterSpecs,
  dispatchTask,
  fleetId,
  positionKey,
  positions,
  streamFacts,
  type StartEvent,
} from '@etcd-ops/bus';
import { listWriters, readFence, readInventory, readWriters, repositoryHead, type FenceRecord } from '@etcd-ops/core';
import {
  etcdVersions,
  eventually,
  findBinary,
  freePorts,
  missingBinary,
  startEtcd,
  tempDir,
  type TestEtcd,
} from '@etcd-ops/test-kit';
import { expect, it } from 'vitest';
import { CLUSTER, headOf, put, WatcherFixture, type Watcher } from '../testing/watcher-fixture.ts';

const version = etcdVersions().at(-1);
const reason =
  version === undefined
    ? missingBinary('etcd')
    : findBinary('nats-server') === undefined
      ? missingBinary('nats-server')
      : undefined;
/** Stands for port 2380, where something else may listen on this machine. */
const PEER_URL = `http://127.0.0.1:${(await freePorts(1))[0]}`;
/** All etcds that are started without flags have the same member. The cluster id is derived from it, so they share that, too. */
const DEFAULT_PEERS = [`--initial-advertise-peer-urls=${PEER_URL}`, `--initial-cluster=m1=${PEER_URL}`];
/** A writer's record lasts for three renewal intervals, which must outlast a slow disk. */
const FAST = { writerRenewMs: 10_000, reconnectDelayMsMax: 500 };

const startDefault = (): Promise<TestEtcd> => startEtcd({ token: 'etcd-cluster', extraFlags: DEFAULT_PEERS });
const causes = (starts: readonly StartEvent[]): unknown[] => starts.map(({ cause, timeline }) => [cause, timeline]);
const isRefused = ({ service }: Watcher): boolean => service.health().detail.includes('is in use by another daemon');

/** Another cluster may take over two renewal intervals after a stop, so the interval is shortened first. */
async function handOver(watcher: Watcher): Promise<void> {
  watcher.settings.writerRenewMs = 500;
  await watcher.stop();
}

/** The other etcd takes writes meanwhile, so that each renewal of its writer has a new answer. */
async function untilFenced({ store: repository, bus }: WatcherFixture, other: TestEtcd): Promise<FenceRecord> {
  return await eventually(
    async () => {
      await put(other, 1, 'alive');
      return (await readFence(repository, { cluster: CLUSTER, writer: await fleetId(bus) })) ?? false;
    },
    { intervalMs: 1_000 },
  );
}

/** Uploads what was captured. It resolves when the cluster's current revision and the first full snapshot are uploaded. */
async function store(fixture: WatcherFixture, etcd: TestEtcd): Promise<void> {
  const head = await headOf(etcd);
  await eventually(async () => {
    const { lastSequence } = await streamFacts(fixture.bus, CLUSTER);
    const createdAt = new Date().toISOString();
    const task = {
      version: 1,
      id: `delta-${lastSequence}-${createdAt}`,
      kind: 'delta',
      cluster: CLUSTER,
      createdAt,
    } as const;
    await dispatchTask(fixture.bus, { ...task, cutSequence: lastSequence, cause: 'flush' });
    return ((await positions(fixture.bus).get(positionKey(CLUSTER)))?.value.revision ?? 0) >= head;
  });
  await eventually(async () => (await readInventory(fixture.store, CLUSTER)).timelines[0]!.fulls.length > 0);
}

it('two default clusters on one repository: the second waits, takes over on an order, and then the first waits', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using shared = tempDir();
  const bucket = shared.file('store');
  await using first = await startDefault();
  await using second = await startDefault();
  await using one = await WatcherFixture.open(first, { store: { provider: 'Local', bucket } });
  await using two = await WatcherFixture.open(second, { store: { provider: 'Local', bucket } });
  await using _one = await one.spawnUploader();
  await using _two = await two.spawnUploader();

  // Neither cluster has any writes, so neither rows nor ids distinguish them.
  await using a = await one.startWatcher(FAST);
  await a.watching();
  await store(one, first);
  await using b = await two.startWatcher(FAST);
  await b.watching();
  await put(second, 3, 'b');
  await eventually(() => isRefused(b));
  expect(b.service.health().detail).toContain(second.endpoint);
  expect(b.service.health().detail).toContain(first.endpoint);
  await put(first, 2, 'a');
  await store(one, first);
  expect((await two.events()).events.filter(({ kind }) => kind === 'rows')).toEqual([]);
  expect(await repositoryHead(one.store, CLUSTER)).toMatchObject({ timeline: 1, revision: 3, newestTimeline: 1 });

  const fence = await untilFenced(two, first);
  await handOver(a);
  await clusterSpecs(two.bus).put(clusterKey(CLUSTER), { ...two.spec, takeOver: fence.id });
  await eventually(async () => (await two.starts()).at(-1)?.cause === 'fork');
  await b.watching();
  expect(causes(await two.starts()).at(-1)).toEqual(['fork', 2]);
  await store(two, second);
  // The new timeline begins with a full snapshot, which may be uploaded after the timeline's record.
  await eventually(async () => {
    const head = await repositoryHead(one.store, CLUSTER);
    return head?.timeline === 2 && head.revision === 4;
  });

  await using again = await one.startWatcher(FAST);
  await eventually(() => isRefused(again));
  expect(await untilFenced(one, second)).toMatchObject({ wasDisplaced: true });
  // A move needs no confirmation. The short interval makes the last writer record expire soon.
  b.settings.writerRenewMs = 500;
  await clusterSpecs(two.bus).delete(clusterKey(CLUSTER));
  await again.watching();
  expect(causes(await one.starts()).at(-1)).toEqual(['fork', 3]);
});

it('a second daemon of the same cluster writes as soon as rows prove that; a clone that shares all rows does not', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using shared = tempDir();
  const bucket = shared.file('store');
  await using etcd = await startDefault();
  await put(etcd, 5);
  await using one = await WatcherFixture.open(etcd, { store: { provider: 'Local', bucket } });
  await using _one = await one.spawnUploader();
  await using a = await one.startWatcher(FAST);
  await a.watching();
  await put(etcd, 2, 'a');
  await store(one, etcd);

  // By another name: at one address, two on this machine would not wait.
  const named = etcd.endpoints.map((endpoint) => endpoint.replace('127.0.0.1', 'localhost'));
  await using two = await WatcherFixture.open({ endpoints: named }, { store: { provider: 'Local', bucket } });
  await using b = await two.startWatcher(FAST);
  await b.watching();
  await put(etcd, 1, 'proof');
  await eventually(() => isRefused(b));
  await store(one, etcd);
  await b.watching();
  const writers = async (): Promise<string[]> => {
    const entries = await readWriters(one.store, CLUSTER, await listWriters(one.store, CLUSTER));
    return entries.map(({ record }) => record.state);
  };
  await eventually(async () => (await writers()).join() === 'writes,writes');
  await b.stop();

  // A copy of the data directory has every row, and the ids.
  await etcd.stop();
  const { cp } = await import('node:fs/promises');
  await cp(etcd.dataDir, shared.file('clone'), { recursive: true });
  await etcd.restart();
  await using clone = await startEtcd({
    token: 'etcd-cluster',
    dataDir: shared.file('clone'),
    extraFlags: DEFAULT_PEERS,
  });
  await using three = await WatcherFixture.open(clone, { store: { provider: 'Local', bucket } });
  await using c = await three.startWatcher(FAST);
  await c.watching();
  await put(clone, 1, 'staging');
  await eventually(() => isRefused(c));
  await put(etcd, 3, 'prod');
  await a.watching();
  await store(one, etcd);
  await eventually(() => isRefused(c));
  expect((await three.events()).events.filter(({ kind }) => kind === 'rows')).toEqual([]);
  expect(await repositoryHead(one.store, CLUSTER)).toMatchObject({ timeline: 1, newestTimeline: 1 });
});

it('a daemon never waits for itself: when its cluster is replaced, it continues at once', async (context) => {
  if (reason !== undefined) return context.skip(reason);
  await using etcd = await startDefault();
  await put(etcd, 5);
  await using fixture = await WatcherFixture.open(etcd);
  {
    await using watcher = await fixture.startWatcher();
    await watcher.watching();
  }
  await etcd.kill();
  const { rm } = await import('node:fs/promises');
  await rm(etcd.dataDir, { recursive: true });
  await etcd.restart();
  await using watcher = await fixture.startWatcher();
  await watcher.watching();
  expect(causes(await fixture.starts())).toEqual([
    ['first', 1],
    ['fork', 2],
  ]);
});
