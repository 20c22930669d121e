import { hostname } from 'node:os';
import { clusterSpecs, clusterSpecSchema, fleetId, type Bus } from '@etcd-ops/bus';
import { encodeWriter, listWriters, LocalStore, readWriters, systemClock, writerKey } from '@etcd-ops/core';
import { RepositoryLease, type RepositoryLeaseKeeper } from '@etcd-ops/writer';
import { ManualClock } from '@etcd-ops/core/testing';
import { createLogger } from '@etcd-ops/service-kit';
import { eventually, tempDir } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { createRecordedRepositoryLease } from './cluster-recorder.ts';

const CLUSTER = 'prod';
const RENEW_MS = 60_000;
/** As far as the id of a fleet needs it. */
const BUS = {
  connected: true,
  disconnects: 0,
  jsm: async () => ({ streams: { info: async () => ({ created: '2026-01-01T00:00:00Z', state: { last_seq: 1 } }) } }),
} as unknown as Bus;
const SEEN = { clusterId: 0xabcn, headRevision: 7, members: async () => undefined };

async function openWorld(bucket: string) {
  const spec = clusterSpecSchema.parse({
    version: 1,
    name: CLUSTER,
    endpoints: ['http://127.0.0.1:1'],
    store: { provider: 'Local', bucket },
  });
  const store = new LocalStore(bucket);
  const clock = new ManualClock(Date.now());
  const { repositoryLease, recorder } = createRecordedRepositoryLease({
    spec,
    context: { bus: BUS, clock, openStore: async () => store },
    logger: createLogger({ level: 'silent', name: 'test' }),
    renewMs: () => RENEW_MS,
    isAlone: () => false,
  });
  const writer = await fleetId(BUS);
  const seenAt = new Date().toISOString();
  /** A lease of the previous process, or of the uploader, in the same fleet. */
  const before = new RepositoryLease({
    store,
    facts: () => ({ cluster: CLUSTER, writer, host: 'before', endpoints: [], clusterId: 'abc', timeline: 1, seenAt }),
    ttlMs: () => 3 * RENEW_MS,
    clock: systemClock,
  });
  const recorded = async (): Promise<string> => {
    const [entry] = await readWriters(store, CLUSTER, await listWriters(store, CLUSTER));
    return entry === undefined ? '' : `${entry.record.state} from ${entry.record.host}`;
  };
  const read = async () => (await readWriters(store, CLUSTER, await listWriters(store, CLUSTER)))[0]!.record;
  return { repositoryLease, recorder, clock, before, store, recorded, read };
}

test('a restarted daemon renews its writer record soon, however long it takes to reach etcd', async () => {
  await using dir = tempDir();
  const { repositoryLease, clock, before, store, recorded } = await openWorld(dir.path);
  await before.take('other-history');
  await before.end();
  const stop = new AbortController();
  const keeping = repositoryLease.keep(stop.signal);
  // The first renewal happens before the cluster is known.
  await clock.advance(RENEW_MS / 20);
  await eventually(() => clock.sleeping === 1);
  await repositoryLease.poll(await listWriters(store, CLUSTER), SEEN, stop.signal);
  await clock.advance(RENEW_MS / 10);
  await eventually(async () => (await recorded()) === `writes from ${hostname()}`);
  stop.abort();
  await keeping;
});

test('without deltas, the record that the uploader writes with the first full is renewed', async () => {
  await using dir = tempDir();
  const { repositoryLease, clock, before, recorded } = await openWorld(dir.path);
  const stop = new AbortController();
  const keeping = repositoryLease.keep(stop.signal);
  await clock.advance(RENEW_MS / 20);
  await eventually(() => clock.sleeping === 1);
  expect(await recorded()).toBe('');
  await before.take('same-cluster');
  await clock.advance(RENEW_MS);
  await eventually(async () => (await recorded()) === `writes from ${hostname()}`);
  stop.abort();
  await keeping;
});

test.for([
  [true, false],
  [true, true],
  [false, false],
] as const)(
  'a watcher that leaves records a removal only if there was one: %s, suspended: %s',
  async ([wasDeleted, isSuspended], { signal }) => {
    await using dir = tempDir();
    const { repositoryLease, before, store } = await openWorld(dir.path);
    const specs = Object.getPrototypeOf(clusterSpecs(BUS)) as ReturnType<typeof clusterSpecs>;
    using _deleted = vi.spyOn(specs, 'wasDeleted').mockResolvedValue(wasDeleted);
    using _suspended = vi.spyOn(specs, 'isSuspended').mockResolvedValue(isSuspended);
    await before.take('same-cluster');
    await repositoryLease.poll(await listWriters(store, CLUSTER), SEEN, signal);
    await repositoryLease.leave({ isLast: false });
    const { record } = (await readWriters(store, CLUSTER, await listWriters(store, CLUSTER)))[0]!;
    expect([record.state, record.isRemoved === true, record.isSuspended === true]).toEqual([
      'writes',
      wasDeleted,
      isSuspended,
    ]);
  },
);

/** Returns a daemon whose capture has begun at revision 7. */
async function openCapturing(bucket: string, signal: AbortSignal) {
  const world = await openWorld(bucket);
  await world.repositoryLease.poll([], SEEN, signal);
  await world.repositoryLease.enter({ cause: 'first', timeline: 1 }, SEEN, signal);
  return world;
}

test('a paused capture records each new revision out of turn, but not in a rush', async ({ signal }) => {
  await using dir = tempDir();
  const { recorder, clock, store, read } = await openCapturing(dir.path, signal);
  const stallAt = async (revision: number, afterMs: number) => {
    await clock.advance(afterMs);
    recorder.noteSeen(revision);
    await recorder.noteStalled(signal);
    return (await read()).due?.revision;
  };
  expect([await stallAt(8, 0), await stallAt(9, 1_000), await stallAt(9, 2_000)]).toEqual([8, 8, 9]);
  using put = vi.spyOn(store, 'put');
  await stallAt(9, 5_000);
  expect(put).not.toHaveBeenCalled();
});

test('a stop records the last captured revision, and only an old one as due', async ({ signal }) => {
  await using dir = tempDir();
  const { repositoryLease, recorder, clock, read } = await openCapturing(dir.path, signal);
  await clock.advance(30_000);
  for (const revision of [8, 9, 3]) recorder.noteCaptured({ timeline: 1, revision });
  recorder.noteCaptured({ timeline: 2, revision: 50 });
  await repositoryLease.leave({ isLast: true });
  expect(await read()).toMatchObject({ state: 'ended', headRevision: 9, due: { revision: 7 } });
});

test('a restart without etcd keeps its last answer, until a restored cluster is compared', async ({ signal }) => {
  await using dir = tempDir();
  const { seenAt } = await (await openCapturing(dir.path, signal)).read();
  const { repositoryLease, clock, read } = await openWorld(dir.path);
  const stop = new AbortController();
  const keeping = repositoryLease.keep(stop.signal);
  await clock.advance(RENEW_MS / 20);
  await eventually(() => repositoryLease.isHeld);
  stop.abort();
  await keeping;
  expect(await read()).toMatchObject({ headRevision: 7, seenAt, due: { revision: 7 } });
  expect(await read()).not.toHaveProperty('silentMs');

  const restored = { ...SEEN, headRevision: 5 };
  await repositoryLease.poll([], restored, signal);
  await repositoryLease.enter({ point: { timeline: 1, revision: 5 } }, restored, signal);
  await repositoryLease.leave({ isLast: true });
  expect(await read()).toMatchObject({ headRevision: 5 });
  expect(await read()).not.toHaveProperty('due');
});

test.for([
  [1, 7],
  [7, undefined],
])(
  'an etcd that comes back at revision %i leaves %s as the head of the old timeline',
  async ([head, former], { signal }) => {
    await using dir = tempDir();
    const { repositoryLease, recorder, read } = await openCapturing(dir.path, signal);
    const forked = { ...SEEN, headRevision: head! };
    await recorder.noteStalled(signal);
    await repositoryLease.poll([], forked, signal);
    await repositoryLease.enter({ cause: 'fork', timeline: 2 }, forked, signal);
    await repositoryLease.leave({ isLast: true });
    const record = await read();
    expect([record.former?.revision, record.due]).toEqual([former, undefined]);
  },
);

test('a renewal that the store has refused is repeated early, and opposes nobody', async ({ signal }) => {
  await using dir = tempDir();
  const { repositoryLease, clock, store } = await openCapturing(dir.path, signal);
  using put = vi.spyOn(store, 'put').mockRejectedValueOnce(new Error('It is read-only'));
  const stop = new AbortController();
  const keeping = repositoryLease.keep(stop.signal);
  const hasPutAfter = async (ms: number): Promise<boolean> => {
    put.mockClear();
    await clock.advance(ms);
    await eventually(() => clock.sleeping === 1);
    return put.mock.calls.length > 0;
  };
  expect([await hasPutAfter(RENEW_MS / 20), repositoryLease.isOpposed]).toEqual([true, false]);
  expect([await hasPutAfter(RENEW_MS / 3), await hasPutAfter(RENEW_MS / 3)]).toEqual([true, false]);
  stop.abort();
  await keeping;
});

test('rows that a restore has brought do not prove that the other writer has the same etcd', async ({ signal }) => {
  await using dir = tempDir();
  const { repositoryLease, before, store, read } = await openWorld(dir.path);
  await before.take('same-cluster');
  const rival = { ...(await read()), writer: 'b'.repeat(16) };
  await before.end();
  await store.put(writerKey(rival), encodeWriter(rival));
  const begin = async (headRevision: number, next: Parameters<RepositoryLeaseKeeper['enter']>[0]): Promise<void> => {
    await repositoryLease.poll(await listWriters(store, CLUSTER), { ...SEEN, headRevision }, signal);
    await repositoryLease.enter(next, { ...SEEN, headRevision }, signal);
  };
  await expect(begin(1, { cause: 'fork', timeline: 2 })).rejects.toMatchObject({ code: 'REPOSITORY_IN_USE' });
  await begin(7, { point: { timeline: 1, revision: 7 }, isCompared: true });
  expect(repositoryLease.isHeld).toBe(false);
  await begin(8, { point: { timeline: 1, revision: 8 }, isCompared: true });
  expect(repositoryLease.isHeld).toBe(true);
});
