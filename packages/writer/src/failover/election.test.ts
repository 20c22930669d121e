import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import {
  cancelled,
  EtcdOpsError,
  KEY_VERSIONS_MAX,
  putWriter,
  readCandidates,
  type Clock,
  type ObjectStore,
  type WriterRecord,
} from '@etcd-ops/core';
import { versionedStore } from '@etcd-ops/core/testing';
import { Election } from './election.ts';
import { WriterPoll } from './writer-poll.ts';

const CLUSTER = 'prod';
const now = (): number => Date.now();
const clock: Clock = {
  now,
  sleep: (ms, signal) =>
    new Promise((resolve, reject) => {
      if (signal?.aborted === true) reject(cancelled(signal.reason));
      signal?.addEventListener('abort', () => reject(cancelled(signal.reason)));
      setTimeout(resolve, ms);
    }),
};

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

function electionIn(store: ObjectStore, { own = '', aheadMs = 0 } = {}): Election {
  const writers = new WriterPoll(CLUSTER, async () => store, { ...clock, now: () => now() + aheadMs });
  return new Election({ cluster: { name: CLUSTER }, writers, own, clock, signal: AbortSignal.any([]) });
}

/** Stands for election like a standby, until this host wins. Returns after how many seconds that was, or undefined after `seconds`. */
async function secondsToWin(election: Election, seconds: number): Promise<number | undefined> {
  const beganMs = Date.now();
  let result: { seconds?: number } | undefined;
  void (async () => {
    while (Date.now() - beganMs < seconds * 1_000) {
      if ((await election.findWinner()) === undefined) return (result = { seconds: (Date.now() - beganMs) / 1_000 });
      await clock.sleep(2_500);
    }
    return (result = {});
  })();
  await vi.advanceTimersByTimeAsync(0);
  const read = () => result;
  while (read() === undefined) await vi.advanceTimersByTimeAsync(500);
  return read()!.seconds;
}

async function putLease(store: ObjectStore, fields: Partial<WriterRecord> = {}): Promise<void> {
  const at = new Date().toISOString();
  const etcd = { endpoints: [], clusterId: '1', timeline: 1, since: at, seenAt: at, silentMs: 0 };
  const own = { cluster: CLUSTER, writer: '1'.repeat(16), host: 'cp1', ttlMs: 180_000 };
  await putWriter(store, { version: 1, kind: 'writer', state: 'writes', ...own, ...etcd, ...fields });
}

test('exactly one of several standbys wins, however their requests interleave', async () => {
  let seed = 7;
  const random = (): number => (seed = (seed * 48_271) % 2_147_483_647) / 2_147_483_647;
  for (let round = 0; round < 100; round++) {
    const store = versionedStore(now, () => clock.sleep(100 * random() ** 3));
    const elections = Array.from({ length: 2 + (round % 4) }, () => electionIn(store));
    const outcomes = elections.map(async (election) => {
      await clock.sleep(200 * random());
      return await election.findWinner();
    });
    await vi.advanceTimersByTimeAsync(10_000);
    expect((await Promise.all(outcomes)).filter((winner) => winner === undefined)).toHaveLength(1);
    const ends = elections.map((election) => election[Symbol.asyncDispose]());
    await vi.advanceTimersByTimeAsync(2_000);
    await Promise.all(ends);
    expect(await Promise.race([Array.fromAsync(store.list('')), vi.advanceTimersByTimeAsync(200)])).toEqual([]);
  }
});

test('a single standby does not wait', async () => {
  expect(await secondsToWin(electionIn(versionedStore(now)), 1)).toBe(0);
});

test('the next standby follows at once if the winner gives up', async () => {
  const store = versionedStore(now);
  const [first, second] = [electionIn(store), electionIn(store)];
  await secondsToWin(first, 1);
  expect(await secondsToWin(second, 30)).toBeUndefined();
  await first[Symbol.asyncDispose]();
  expect(await secondsToWin(second, 1)).toBe(0);
});

test('the next standby follows soon if the host of the winner is lost, and removes its record', async () => {
  const store = versionedStore(now);
  const ofLostHost = { ...store };
  await secondsToWin(electionIn(ofLostHost), 1);
  ofLostHost.put = () => new Promise(() => undefined);
  expect(await secondsToWin(electionIn(store), 60)).toSatisfy((seconds: number) => seconds >= 9 && seconds < 14);
  expect(await Array.fromAsync(store.list(''))).toHaveLength(1);
});

test.for([
  { lease: 'is free', graceMs: 0, seconds: 45 },
  { lease: 'is blocked for two minutes', graceMs: 120_000, seconds: 160 },
  { lease: 'stays blocked', graceMs: 3_600_000, seconds: 300 },
])('a winner that never takes a lease that $lease is passed over after $seconds s', async ({ graceMs, seconds }) => {
  const store = versionedStore(now);
  await putLease(store, { state: 'ended', graceMs });
  await secondsToWin(electionIn(store), 1);
  const waited = await secondsToWin(electionIn(store), 400);
  expect(waited).toBeGreaterThanOrEqual(seconds);
  expect(waited).toBeLessThan(seconds + 10);
});

test('once the winner holds the lease, its record goes, and a late candidate still loses', async () => {
  const store = versionedStore(now);
  await secondsToWin(electionIn(store), 1);
  await putLease(store);
  await vi.advanceTimersByTimeAsync(5_000);
  expect(await electionIn(store).findWinner()).toBe('cp1');
  expect(await Array.fromAsync(store.list(''))).toHaveLength(1);
});

test('a store that forbids deleting does not keep the record of a loser alive', async () => {
  const store = Object.assign(versionedStore(now), { mayDelete: false });
  const [first, second, third] = [electionIn(store), electionIn(store), electionIn(store)];
  await secondsToWin(first, 1);
  await secondsToWin(second, 1);
  await first[Symbol.asyncDispose]();
  expect(await secondsToWin(third, 1)).toBe(0);
});

test('a store that refuses the record does not prevent a takeover', async () => {
  const put = () => Promise.reject(new EtcdOpsError('STORE_DENIED', { message: 'AccessDenied' }));
  expect(await secondsToWin(electionIn({ ...versionedStore(now), put }), 1)).toBe(0);
});

test('a standby whose clock is ahead still sees the winner', async () => {
  const store = versionedStore(now);
  await secondsToWin(electionIn(store), 1);
  expect(await secondsToWin(electionIn(store, { aheadMs: 50_000 }), 10)).toBeUndefined();
});

test('the lease of its own earlier daemon neither defeats a host nor ends its turn', async () => {
  const store = versionedStore(now);
  await putLease(store);
  await vi.advanceTimersByTimeAsync(1_000);
  expect(await secondsToWin(electionIn(store, { own: '1'.repeat(16) }), 1)).toBe(0);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(await readCandidates(store, CLUSTER, AbortSignal.any([]))).toHaveLength(1);
});

test('a winner keeps its turn through a failed request', async () => {
  const store = versionedStore(now);
  const ofWinner = { ...store };
  await secondsToWin(electionIn(ofWinner), 1);
  ofWinner.put = vi.fn<ObjectStore['put']>(store.put.bind(store)).mockRejectedValueOnce(new Error('A test wants it'));
  expect(await secondsToWin(electionIn(store), 20)).toBeUndefined();
});

test('a standby that keeps losing uses few keys, and wears out none', async () => {
  const store = versionedStore(now);
  await putLease(store);
  const election = electionIn(store);
  for (let attempt = 0; attempt < 300; attempt++) await election.findWinner();
  expect(store.versionCounts.size).toBeLessThan(10);
  expect(Math.max(...store.versionCounts.values())).toBeLessThanOrEqual(KEY_VERSIONS_MAX);
});
