import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { RepositorySource } from '@etcd-ops/actions/browse';
import { clusterSpecSchema, type ClusterReport } from '@etcd-ops/bus';
import {
  deltaKey,
  encodeClusterRecord,
  FullFollower,
  listWitnesses,
  manifestKey,
  readRepositoryNames,
  systemClock,
  withFreshEnd,
  type ObjectStore,
} from '@etcd-ops/core';
import { rowsOfHistory, TestRepository, writeModelStore } from '@etcd-ops/core/testing';
import { createLogger, createMetrics, type ServiceContext } from '@etcd-ops/service-kit';
import { expect, onTestFinished, test, vi } from 'vitest';
import { RepositoryReader } from './console/read-repository.ts';
import { FailedMerges } from './failed-merges.ts';
import { runMergeTask } from './merge-task.ts';
import { createProofMetrics } from './proof-metrics.ts';
import { BilledBucket } from './testing/billed-bucket.ts';

const CLUSTER = 'test';
const START_MS = Date.UTC(2026, 10, 20, 1);
const DAY_MS = 86_400_000;
const { signal } = new AbortController();
const logger = createLogger({ level: 'silent', name: 'test' });
const spec = clusterSpecSchema.parse({
  version: 1,
  name: CLUSTER,
  endpoints: ['localhost:1'],
  store: { provider: 'S3', bucket: 'backups' },
});

/** Creates a bucket with the names of `older` deltas, a full snapshot and 100 later deltas, and a restorer that has read the bucket. */
async function agedSite(older: number) {
  const scratchDir = await mkdtemp(join(tmpdir(), 'etcd-ops-store-cost-'));
  vi.useFakeTimers({ toFake: ['Date', 'performance'], now: START_MS });
  onTestFinished(async () => {
    vi.useRealTimers();
    await rm(scratchDir, { recursive: true });
  });
  const bucket = new BilledBucket();
  const repository = Object.assign(new TestRepository(scratchDir), { store: bucket });
  const rows = rowsOfHistory(Array.from({ length: older + 600 }, () => [{ key: 'beat' }]));
  const old = rows.splice(0, older);
  writeModelStore(join(scratchDir, 'db'), old.slice(-1));
  const full = await repository.addFull(join(scratchDir, 'db'), { createdAtMs: START_MS });
  await bucket.putFile(full, join(scratchDir, full));
  const record = { version: 1, kind: 'cluster', cluster: CLUSTER, clusterId: '1' } as const;
  await bucket.put('test/cluster.json', encodeClusterRecord({ ...record, createdAt: new Date().toISOString() }));
  // Each is alone in its day, so none is merged or read.
  const oldKeys = old.map(({ main }, index) => {
    const lastObservedMs = START_MS - (older - index) * DAY_MS;
    return deltaKey({ cluster: CLUSTER, timeline: 1, first: main, last: main, lastObservedMs });
  });
  for (const key of oldKeys) await bucket.put(key, Buffer.alloc(500));

  const chain: string[] = [];
  const storeDeltas = async (count: number): Promise<void> => {
    for (const row of rows.splice(0, count)) {
      vi.advanceTimersByTime(10_000);
      chain.push(await repository.addDelta([row], { lastObservedMs: Date.now() }));
    }
  };
  const context = { clusters: new Map([[CLUSTER, spec]]), openStore: async () => bucket, logger };
  const reader = new RepositoryReader(context as unknown as ServiceContext, async () => undefined, signal);
  const revision = (): number => rows[0]!.main - 1;
  const report = () => ({ cluster: CLUSTER, durable: { timeline: 1, revision: revision() } }) as ClusterReport;
  const read = async () => (await reader.read(report(), undefined))!;
  /** Lets 30 seconds pass, and returns the reading if the probe has asked for one. */
  const beat = async (deltas = 3) => {
    await storeDeltas(deltas);
    vi.advanceTimersByTime((3 - deltas) * 10_000);
    return (await reader.confirm(report())) ? undefined : await read();
  };
  const metrics = createProofMetrics(createMetrics('test'));
  const task = { spec, scratchDir, logger, metrics, clock: systemClock, failed: new FailedMerges(systemClock) };
  const merge = async (store: ObjectStore = bucket) =>
    (await runMergeTask({ ...task, store, context: { signal, progress: () => {} } })).summary;
  const page = new RepositorySource({
    name: CLUSTER,
    store: bucket,
    identities: undefined,
    isTranslated: false,
    flags: [],
  });
  await storeDeltas(100);
  expect((await read()).invariants).toEqual({ chain: 'yes', keys: 'yes', records: 'yes' });
  bucket.bill();
  return { bucket, full, chain, oldKeys, page, revision, storeDeltas, read, beat, merge };
}

type Site = Awaited<ReturnType<typeof agedSite>>;

test.each([2_000, 8_000])(
  'an hour of deltas, heartbeats, merges and an open console costs the same with %i older objects',
  async (older) => {
    const site = await agedSite(older);
    for (let beat = 1; beat <= 120; beat++) {
      await site.beat();
      if (beat % 2 === 0) await site.page.timeline();
      if (beat % 10 === 0) expect((await site.merge())?.['merged']).toBeGreaterThan(0);
      if (beat % 20 === 0) expect((await site.read()).problems).toEqual([]);
    }
    const { listings, reads, bytes, dollars } = site.bucket.bill();
    expect(listings).toBeLessThan(260);
    expect(reads).toBeLessThan(2_000);
    expect(bytes).toBeLessThan(7e6);
    expect(dollars * 24 * 30).toBeLessThan(3.5);
  },
  60_000,
);

test.each<[string, number, (site: Site) => string[]]>([
  ['the newest full', 1, ({ full }) => [full]],
  ['its manifest', 1, ({ full }) => [manifestKey(full)]],
  ['the record of the cluster', 1, () => ['test/cluster.json']],
  ['everything', 1, ({ bucket }) => [...bucket.objects.keys()]],
  ['the newest delta', 2, ({ chain }) => chain.slice(-1)],
  ['a delta of nine minutes ago', 2, ({ chain }) => [chain.at(-54)!]],
  ['the first delta of the chain', 22, ({ chain }) => chain.slice(0, 1)],
])('the loss of %s shows within %i heartbeats', async (_, beats, keysOf) => {
  const site = await agedSite(3_000);
  await site.bucket.delete(keysOf(site));
  let reading;
  for (let beat = 0; beat < beats; beat++) reading ??= await site.beat();
  expect(Object.values(reading?.invariants ?? {})).toContain('no');
});

test('a delta that is lost before it was ever listed shows, and so does its return', async () => {
  const { bucket, chain, storeDeltas, beat } = await agedSite(300);
  await storeDeltas(3);
  const body = await bucket.get(chain.at(-1)!);
  await bucket.delete(chain.slice(-1));
  expect((await beat(0))?.invariants?.['chain']).toBe('no');
  await bucket.put(chain.at(-1)!, body);
  expect((await beat(0))?.invariants?.['chain']).toBe('yes');
});

test('damage to an old object shows within five minutes for each thousand objects', async () => {
  const { bucket, oldKeys, beat } = await agedSite(2_890);
  await bucket.put(oldKeys[7]!, Buffer.alloc(1));
  let reading;
  for (let beats = 0; beats < 30; beats++) reading ??= await beat();
  expect(reading?.problems.map(({ id }) => id)).toEqual(['damaged']);
});

test('a replaced full and a second history cause a reading, and a merge or a foreign object does not', async () => {
  const { bucket, full, revision, beat, merge } = await agedSite(300);
  await merge();
  await bucket.put('test/t00000001/delta/notes.txt', Buffer.alloc(1));
  await merge();
  expect([await beat(), await beat()]).toEqual([undefined, undefined]);
  await bucket.put(full, await bucket.get(full));
  expect(await beat()).toBeDefined();
  const twin = { cluster: CLUSTER, timeline: 1, first: revision(), last: revision(), lastObservedMs: Date.now() + 1 };
  await bucket.put(deltaKey(twin), Buffer.alloc(500));
  expect((await beat()) ?? (await beat())).toBeDefined();
});

test('a window that another restorer has merged is not merged again', async () => {
  const { bucket, merge } = await agedSite(300);
  const other = Object.assign(new BilledBucket(), { objects: bucket.objects });
  expect(await merge(other)).toMatchObject({ merged: 1 });
  expect(await merge()).toMatchObject({ windows: 0 });
});

test('a user and a starting service get the present end without a whole listing, and see a new timeline', async () => {
  const { bucket, page, revision, storeDeltas } = await agedSite(3_000);
  const names = async () => await readRepositoryNames(await withFreshEnd(bucket, CLUSTER), CLUSTER);
  await storeDeltas(1);
  expect((await page.findMoment({})).revision).toBe(revision());
  await storeDeltas(1);
  expect((await names()).deltasTo).toBe(revision());
  expect(bucket.bill().bytes).toBeLessThan(50_000);
  await bucket.put(
    deltaKey({ cluster: CLUSTER, timeline: 2, first: 5, last: 6, lastObservedMs: 0 }),
    Buffer.alloc(500),
  );
  expect(await names()).toMatchObject({ newestTimeline: 2, deltasTo: 6 });
});

test('the console forgets old objects as soon as their mark is gone', async () => {
  const { bucket, oldKeys, page, beat } = await agedSite(300);
  const mark = `test/mark/${START_MS}-00000000.json`;
  const oldest = async () => {
    await beat();
    return (await page.repository())?.inventory.timelines[0]!.deltas[0]!.key;
  };
  await bucket.put(mark, Buffer.from('{}'));
  expect(await oldest()).toBe(oldKeys[0]);
  await bucket.delete([oldKeys[0]!, mark]);
  expect(await oldest()).toBe(oldKeys[1]);
});

test('neither the files of a host nor the next witness cost a listing of the old witnesses', async () => {
  const { bucket, full } = await agedSite(1);
  for (let revision = 1; revision <= 500; revision++) {
    await bucket.put(
      `test/witness/t00000001-${String(revision).padStart(20, '0')}-${START_MS}-1.json`,
      Buffer.alloc(1),
    );
  }
  const fulls = new FullFollower(bucket, CLUSTER);
  await fulls.newest();
  bucket.bill();
  expect((await fulls.newest())?.key).toBe(full);
  expect(await listWitnesses(bucket, CLUSTER, { from: { timeline: 1, revision: 499 } })).toHaveLength(2);
  expect(bucket.bill().bytes).toBeLessThan(2_000);
  const forked = full.replace('t00000001', 't00000002');
  for (const key of ['test/t00000002/timeline.json', manifestKey(forked)]) await bucket.put(key, Buffer.alloc(1));
  expect((await fulls.newest())?.key).toBe(forked);
});
