import { expect, test } from 'vitest';
import {
  encodeWriter,
  endWriter,
  EtcdOpsError,
  KEY_VERSIONS_MAX,
  listWriters,
  otherWriters,
  putWriter,
  readFence,
  readInventory,
  readStandbys,
  readWriter,
  readWriters,
  renewStandby,
  retireStandby,
  saveFence,
  writerKey,
  type RecordPosition,
} from '@etcd-ops/core';
import { versionedStore } from '@etcd-ops/core/testing';
import { WriterPoll } from '../failover/writer-poll.ts';
import { RepositoryLease } from './repository-lease.ts';

const [CLUSTER, MINUTE_MS] = ['prod', 60_000];
/** The digits that count the generations are about to wrap. */
const OWN = { cluster: CLUSTER, writer: '12345678fffe9abc' };
const OTHER = '2'.repeat(16);
const IN_USE = { code: 'REPOSITORY_IN_USE' };

function createSite() {
  let nowMs = Date.parse('2026-11-20T06:00:00.000Z');
  const clock = { now: () => nowMs, monotonicMs: () => nowMs, sleep: async () => undefined };
  const store = versionedStore(clock.now);
  const seen = { host: 'cp1', endpoints: ['http://cp1:2379'], clusterId: '1', timeline: 1 };
  const facts = (writer: string) => ({ ...OWN, ...seen, writer, seenAt: new Date(nowMs).toISOString() });
  const leaseOf = (writer = OWN.writer): RepositoryLease =>
    new RepositoryLease({ store, facts: () => facts(writer), ttlMs: () => 3 * MINUTE_MS, ...clock, clock });
  const pass = (ms: number): void => void (nowMs += ms);
  return {
    store,
    clock,
    leaseOf,
    pass,
    keys: async () => (await Array.fromAsync(store.list(`${CLUSTER}/writer/`))).map(({ key }) => key),
    mostVersions: () => Math.max(...store.versionCounts.values()),
    renew: async (lease: RepositoryLease, times: number): Promise<void> => {
      for (let count = 0; count < times; count++) {
        pass(MINUTE_MS);
        await lease.renew();
      }
    },
    /** Writes the record as version 0.11 does, at the first key and without a position. */
    renewAsBefore: async (): Promise<void> => {
      const record = { ...facts(OWN.writer), since: facts('').seenAt, ttlMs: 3 * MINUTE_MS };
      await store.put(writerKey(OWN), encodeWriter({ version: 1, kind: 'writer', state: 'writes', ...record }));
    },
  };
}

test('a lease moves after a few hundred renewals, leaves one key, and costs hardly any more requests', async () => {
  const { store, leaseOf, renew, keys, mostVersions } = createSite();
  const [lease, renewals] = [leaseOf(), 5 * KEY_VERSIONS_MAX];
  await renew(lease, renewals);
  expect(store.requests.filter((kind) => kind !== 'stat').length).toBeLessThan(1.02 * renewals);
  expect(store.versionCounts.size).toBe(6);
  expect(mostVersions()).toBe(KEY_VERSIONS_MAX + 1);
  expect(await keys()).toEqual([`${CLUSTER}/writer/1234567800039abc.json`]);
  expect(await readWriter(store, OWN)).toMatchObject({ writer: OWN.writer, record: { state: 'writes', ...OWN } });
  await expect(leaseOf(OTHER).take('unproven')).rejects.toMatchObject(IN_USE);
});

test('a moved record names its own key as the writer, which version 0.11 requires of a live writer', async () => {
  const { store, leaseOf, renew, keys } = createSite();
  await renew(leaseOf(), KEY_VERSIONS_MAX);
  const [key] = await keys();
  const stored = JSON.parse((await store.get(key!)).toString()) as { writer: string };
  expect(key).toBe(`${CLUSTER}/writer/${stored.writer}.json`);
  expect(stored).toMatchObject({ version: 1, state: 'writes', writer: '12345678ffff9abc' });
});

test('the count begins at the upgrade, and goes on over restarts and between the watchers of a fleet', async () => {
  const { store, leaseOf, renew, renewAsBefore, mostVersions } = createSite();
  for (let count = 0; count < KEY_VERSIONS_MAX; count++) await renewAsBefore();
  await renew(leaseOf(), KEY_VERSIONS_MAX - 10);
  expect(store.versionCounts.size).toBe(1);
  const watchers = [leaseOf(), leaseOf()];
  store.versionCounts.clear();
  for (let turn = 0; turn < 12; turn++) await renew(turn % 3 === 2 ? leaseOf() : watchers[turn % 3]!, 100);
  expect(mostVersions()).toBe(KEY_VERSIONS_MAX + 1);
});

test.for([0, 1])('a key that has room for %i more versions is left as soon as the store refuses it', async (room) => {
  const { store, clock, leaseOf, renew, renewAsBefore, pass } = createSite();
  store.versionsMax = 25;
  for (let count = room; count < store.versionsMax; count++) await renewAsBefore();
  const lease = leaseOf();
  for (let count = 0; count < 60; count++) {
    await renew(lease, 1);
    expect([lease.isHeld, lease.refusal]).toEqual([true, undefined]);
  }
  // The full keys could not be deleted, but no reader takes them for other writers.
  expect(await otherWriters(store, { ...OWN, nowMs: clock.now() })).toEqual([]);
  expect((await readInventory(store, CLUSTER)).writers).toHaveLength(1);
  pass(1);
  await endWriter(store, OWN);
  await leaseOf(OTHER).take('unproven');
});

test('a store that answers with 5xx at its limit gets a new key too, but a short outage moves nothing', async () => {
  const { store, leaseOf, renew } = createSite();
  const lease = leaseOf();
  await renew(lease, 1);
  const put = store.put.bind(store);
  store.put = async (key, body) =>
    key === writerKey(OWN) ? Promise.reject(new EtcdOpsError('STORE_BUSY', { message: '503' })) : put(key, body);
  await renew(lease, 10);
  expect([lease.isHeld, lease.refusal, store.versionCounts.size]).toEqual([false, undefined, 1]);
  await renew(lease, KEY_VERSIONS_MAX);
  expect(lease.isHeld).toBe(true);
});

test('a store that never overwrites gets no new keys, and its refusal is reported until it ends', async () => {
  const { store, leaseOf, renew, keys } = createSite();
  Object.assign(store, { versionsMax: 1, mayDelete: false });
  await renew(leaseOf(), 5);
  const lease = leaseOf();
  await renew(lease, 5);
  expect(await keys()).toEqual([writerKey(OWN)]);
  const reason = { code: 'STORE_REFUSED', message: expect.stringContaining('MaxVersionsExceeded') };
  expect(lease.refusal).toMatchObject({ host: 'cp1', reason, since: '2026-11-20T06:06:00.000Z' });
  store.versionsMax = Infinity;
  await renew(lease, 1);
  expect([lease.isHeld, lease.refusal]).toEqual([true, undefined]);
});

test('keys that cannot be deleted are emptied, and are deleted once that is allowed', async () => {
  const { store, leaseOf, renew, keys } = createSite();
  const lease = leaseOf();
  store.mayDelete = false;
  await renew(lease, 3 * KEY_VERSIONS_MAX);
  expect(await keys()).toHaveLength(4);
  store.requests.length = 0;
  expect(await readWriters(store, CLUSTER, await listWriters(store, CLUSTER))).toHaveLength(1);
  expect(store.requests).toEqual(['list', 'get']);
  store.mayDelete = true;
  await renew(lease, 2 * KEY_VERSIONS_MAX);
  expect(await keys()).toHaveLength(1);
});

test('after years, a move deletes only a few earlier keys at a time, and never the current one', async () => {
  const { store, leaseOf, renew, keys } = createSite();
  await renew(leaseOf(), 1);
  const { record } = (await readWriter(store, OWN))!;
  const at = (generation: number) => ({ ...record, position: { generation, versions: KEY_VERSIONS_MAX } });
  await store.delete([writerKey(record)]);
  for (const generation of [4_997, 4_998, 4_999, 5_000]) {
    await store.put(writerKey(at(generation)), encodeWriter(at(generation)));
  }
  await putWriter(store, at(5_000));
  expect(await keys()).toEqual([writerKey(at(4_999)), writerKey(at(5_001))]);
  await putWriter(store, at(5_001));
  expect(await keys()).toEqual([writerKey(at(5_002))]);
});

test.for([true, false])('a reader follows a record that moves after its listing (deleted: %s)', async (mayDelete) => {
  const { store, clock, leaseOf, renew } = createSite();
  const [lease, standby] = [leaseOf(), new WriterPoll(CLUSTER, async () => store, clock)];
  store.mayDelete = mayDelete;
  await renew(lease, KEY_VERSIONS_MAX - 1);
  const listed = await standby.list();
  await renew(lease, 1);
  const moved = { writer: OWN.writer, modifiedAtMs: clock.now(), record: { position: { generation: 1 } } };
  expect(await readWriters(store, CLUSTER, listed)).toMatchObject([moved]);
  expect(standby.active(await standby.read())).toMatchObject(moved);
});

test('a host that returns to version 0.11 is followed back to the first key', async () => {
  const { store, leaseOf, renew, renewAsBefore, pass } = createSite();
  await renew(leaseOf(), KEY_VERSIONS_MAX);
  pass(MINUTE_MS);
  await renewAsBefore();
  expect(await listWriters(store, CLUSTER)).toMatchObject([{ key: writerKey(OWN) }]);
});

test('a fence holds after the records of both writers have moved', async () => {
  const { store, leaseOf, renew, pass } = createSite();
  const first = leaseOf();
  await renew(first, KEY_VERSIONS_MAX);
  await first.end();
  const fence = { id: 'a', at: '2026-11-20T06:00:00.000Z', clusterId: '1', wasDisplaced: true };
  await saveFence(store, OWN, { version: 1, kind: 'fence', ...fence });
  await renew(leaseOf(OTHER), 2 * KEY_VERSIONS_MAX);
  pass(60 * MINUTE_MS);
  await expect(leaseOf().take('unproven')).rejects.toMatchObject({
    ...IN_USE,
    message: expect.stringMatching(/fenced/),
  });
  expect(await readFence(store, OWN)).toMatchObject(fence);
});

test.for([Infinity, 25])('a standby keeps one record in a store that allows %d versions', async (versionsMax) => {
  const { store, pass, mostVersions } = createSite();
  store.versionsMax = versionsMax;
  const record = { version: 1, kind: 'standby', host: 'cp2', member: '2', ttlMs: 10 * MINUTE_MS } as const;
  let position: RecordPosition | undefined;
  const renew = async (): Promise<void> => {
    pass(3 * MINUTE_MS);
    position = await renewStandby(store, CLUSTER, { ...record, ...(position && { position }) }, AbortSignal.any([]));
  };
  for (let count = 0; count < 2 * KEY_VERSIONS_MAX; count++) await renew();
  const listed = await Array.fromAsync(store.list(`${CLUSTER}/writer/`));
  await renew();
  expect(mostVersions()).toBeLessThanOrEqual(KEY_VERSIONS_MAX + 1);
  expect(await readStandbys(store, CLUSTER)).toMatchObject([{ host: 'cp2', position }]);
  expect(await readStandbys(store, CLUSTER, { listed })).toMatchObject([{ host: 'cp2' }]);
  store.versionsMax = Infinity;
  await retireStandby(store, CLUSTER, 'cp2');
  expect(await readStandbys(store, CLUSTER)).toEqual([]);
});
