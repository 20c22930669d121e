import { mkdtemp, rm, utimes } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, beforeEach, describe, expect, test } from 'vitest';
import {
  cancelled,
  describeError,
  encodeWriter,
  isLiveWriter,
  listWriters,
  LocalStore,
  otherWriters,
  pidNamespaceId,
  processStart,
  readClockSkew,
  readInventory,
  readWriters,
  systemClock,
  writerKey,
  type Clock,
  type ObjectStore,
  type WriterRecord,
} from '@etcd-ops/core';
import { RepositoryLease, type Kinship, type WriterFacts } from './repository-lease.ts';

const CLUSTER = 'prod';
const TTL_MS = 60_000;
const [FIRST, SECOND] = ['1'.repeat(16), '2'.repeat(16)] as const;
let folder = '';
let stores = 0;
let store: LocalStore;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'leases-'));
});
afterAll(async () => await rm(folder, { recursive: true, force: true }));
beforeEach(() => {
  store = new LocalStore(join(folder, String(stores++)));
});

/** Pauses take no time; `onSleep` runs during them. */
function clockWith(onSleep: () => Promise<void> = async () => undefined): Clock {
  return {
    now: () => systemClock.now(),
    async sleep(_, signal) {
      if (signal?.aborted === true) throw cancelled(signal.reason);
      await onSleep();
    },
  };
}

function factsOf(writer: string, changes: Partial<WriterFacts> = {}): WriterFacts {
  return {
    cluster: CLUSTER,
    writer,
    host: `host-${writer[0]}`,
    endpoints: ['http://127.0.0.1:2379'],
    clusterId: 'cdf818194e3a8c32',
    timeline: 1,
    seenAt: new Date().toISOString(),
    ...changes,
  };
}

interface Setup {
  at?: ObjectStore;
  clock?: Clock;
  facts?: Partial<WriterFacts>;
  monotonicMs?: () => number;
  onProblem?: (error: unknown) => void;
}

function leaseOf(writer: string, { at = store, clock = clockWith(), facts, ...rest }: Setup = {}): RepositoryLease {
  return new RepositoryLease({ store: at, facts: () => factsOf(writer, facts), ttlMs: () => TTL_MS, clock, ...rest });
}

/** Makes the record look as if the store had last written it this long ago. */
async function age(writer: string, ms: number): Promise<void> {
  const at = new Date(Date.now() - ms);
  await utimes(store.localPath(writerKey({ cluster: CLUSTER, writer }))!, at, at);
}

async function states(): Promise<Record<string, WriterRecord['state']>> {
  const entries = await readWriters(store, CLUSTER, await listWriters(store, CLUSTER));
  return Object.fromEntries(entries.map(({ writer, record }) => [writer, record.state]));
}

const inUse = expect.objectContaining({ code: 'REPOSITORY_IN_USE' });

describe('one writer', () => {
  test.each<Kinship>(['other-history', 'unproven', 'same-cluster'])(
    'takes an empty repository (%s)',
    async (kinship) => {
      const lease = leaseOf(FIRST);
      expect(lease.isHeld).toBe(false);
      await lease.take(kinship);
      expect(lease.isHeld).toBe(true);
      expect(await states()).toEqual({ [FIRST]: 'writes' });
    },
  );

  test('is never blocked by its own record, whatever happened to its cluster', async () => {
    await leaseOf(FIRST).take('other-history');
    const restarted = leaseOf(FIRST);
    await restarted.take('other-history');
    await restarted.take('other-history');
    expect(restarted.isHeld).toBe(true);
  });

  test('keeps its lease until its record expires, and then checks again', async () => {
    let nowMs = 0;
    const lease = leaseOf(FIRST, { monotonicMs: () => nowMs });
    await lease.take('unproven');
    nowMs = TTL_MS - 1;
    expect(lease.isHeld).toBe(true);
    nowMs = TTL_MS;
    expect(lease.isHeld).toBe(false);
    await lease.renew();
    expect(lease.isHeld).toBe(true);
  });

  test('keeps the last time at which it saw each of the last six revisions, within a timeline', async () => {
    const facts: Partial<WriterFacts> = { headRevision: 1 };
    const lease = leaseOf(FIRST, { facts });
    const earlierAfter = async (...revisions: number[]) => {
      for (const [index, headRevision] of revisions.entries()) {
        Object.assign(facts, { headRevision, seenAt: new Date(index * 1_000).toISOString() });
        await lease.renew();
      }
      return (await lease.own())?.earlier?.map(({ revision, at }) => `${revision}@${Date.parse(at) / 1_000}`);
    };
    await lease.take('unproven');
    expect(await earlierAfter(1, 1, 2, 2, 2, 3)).toEqual(['1@1', '2@4']);
    expect(await earlierAfter(3, 4, 5, 6, 7, 8, 9)).toEqual(['3@0', '4@1', '5@2', '6@3', '7@4', '8@5']);
    facts.timeline = 2;
    expect(await earlierAfter(2)).toBeUndefined();
  });
});

describe('two writers', () => {
  test.each<Kinship>(['other-history', 'unproven'])(
    'the second is refused while the first lives (%s)',
    async (kinship) => {
      await leaseOf(FIRST).take('other-history');
      const second = leaseOf(SECOND, { facts: { clusterId: 'abc', endpoints: ['http://10.0.0.2:2379'] } });
      const refusal = await second.take(kinship).catch((error: unknown) => error);
      expect(refusal).toEqual(inUse);
      // The error names both writers, and the solution.
      expect(refusal).toMatchObject({
        message: expect.stringMatching(/cdf818194e3a8c32 .*127\.0\.0\.1:2379.*host-1.* abc .*10\.0\.0\.2:2379.*host-2/),
        remedy: expect.stringMatching(/^Give the cluster .*--cluster-name/),
      });
      // With equal ids, another name would begin a second repository for what may be the same cluster.
      await expect(leaseOf(SECOND).take(kinship)).rejects.toMatchObject({
        remedy: expect.stringMatching(
          /^If both daemons back up the same cluster, .* Otherwise, give the cluster .*--cluster-name/,
        ),
      });
      expect(await states()).toEqual({ [FIRST]: 'writes' });
      expect(second.isHeld).toBe(false);
    },
  );

  test('can both write when they capture the same running cluster', async () => {
    const [first, second] = [leaseOf(FIRST), leaseOf(SECOND)];
    await first.take('other-history');
    await second.take('same-cluster');
    expect(await states()).toEqual({ [FIRST]: 'writes', [SECOND]: 'writes' });
    await second.take('unproven');
    // Their cluster was restored: the senior one starts the new timeline.
    await first.take('other-history');
    await expect(second.take('other-history')).rejects.toEqual(inUse);
  });

  test('on one machine, two at one address read one cluster: the second does not wait for rows, but for a new history', async () => {
    const process = {
      place: pidNamespaceId(),
      pid: globalThis.process.pid,
      start: processStart(globalThis.process.pid)!,
    };
    const first = leaseOf(FIRST, { facts: { process } });
    await first.take('other-history');
    await expect(leaseOf(SECOND).take('other-history')).rejects.toEqual(inUse);
    await expect(leaseOf(SECOND, { facts: { clusterId: 'abc' } }).take('unproven')).rejects.toEqual(inUse);
    await expect(leaseOf(SECOND, { facts: { endpoints: ['http://10.0.0.2:2379'] } }).take('unproven')).rejects.toEqual(
      inUse,
    );
    await leaseOf(SECOND).take('unproven');
    expect(await states()).toEqual({ [FIRST]: 'writes', [SECOND]: 'writes' });
  });

  test('the second takes over when the first has stopped, lost its heartbeat, or its process is gone', async () => {
    const first = leaseOf(FIRST);
    await first.take('other-history');
    await first.end();
    await leaseOf(SECOND).take('other-history');

    await age(SECOND, TTL_MS + 5_000);
    await leaseOf(FIRST).take('other-history');

    const gone = { place: pidNamespaceId(), pid: 2 ** 22 + 1, start: '1' };
    await leaseOf(FIRST, { facts: { process: gone } }).renew();
    await leaseOf(SECOND).take('other-history');
    expect(await states()).toMatchObject({ [SECOND]: 'writes' });
  });

  test('after a clean shutdown, other clusters leave the repository alone for as long as a restart takes', async () => {
    const graceMs = 60_000;
    const first = leaseOf(FIRST);
    const clone = leaseOf('3'.repeat(16));
    await first.take('unproven');
    await expect(clone.take('unproven')).rejects.toEqual(inUse);
    await first.end({ graceMs });
    await expect(clone.take('unproven')).rejects.toEqual(inUse);
    await expect(leaseOf(SECOND).take('other-history')).rejects.toEqual(inUse);
    const restarted = leaseOf(FIRST);
    await restarted.take('other-history');
    await restarted.end({ graceMs });
    await age(FIRST, graceMs + 5_000);
    await clone.take('unproven');
    expect(await states()).toEqual({ [FIRST]: 'ended', ['3'.repeat(16)]: 'writes' });
  });

  test('a daemon that moved to another host continues at once', async () => {
    const first = leaseOf(FIRST);
    await first.take('unproven');
    await first.end({ graceMs: 60_000 });
    await leaseOf(SECOND).take('unproven');
    expect(await states()).toEqual({ [FIRST]: 'ended', [SECOND]: 'writes' });
  });

  test('a writer that is refused keeps the record of what it wrote, and knows its first timeline', async () => {
    const before = leaseOf(FIRST);
    await before.take('other-history');
    await before.end({ graceMs: 60_000 });
    await age(FIRST, TTL_MS + 5_000);
    const second = leaseOf(SECOND, { facts: { timeline: 2 } });
    await second.take('other-history');
    await expect(leaseOf(FIRST, { facts: { timeline: 3 } }).take('other-history')).rejects.toEqual(inUse);
    const recordOf = async (writer: string): Promise<WriterRecord | undefined> =>
      (await readWriters(store, CLUSTER, await listWriters(store, CLUSTER))).find((one) => one.writer === writer)
        ?.record;
    expect(await recordOf(FIRST)).toMatchObject({ state: 'ended', timeline: 1 });
    await second.end();
    await leaseOf(FIRST, { facts: { timeline: 3 } }).take('other-history');
    expect(await recordOf(FIRST)).toMatchObject({ state: 'writes', timeline: 3, firstTimeline: 1 });
    expect(await recordOf(SECOND)).toMatchObject({ timeline: 2, firstTimeline: 2 });
  });

  test('the first one finds itself replaced when it comes back', async () => {
    let nowMs = 0;
    const first = leaseOf(FIRST, { monotonicMs: () => nowMs });
    await first.take('unproven');
    await age(FIRST, TTL_MS + 5_000);
    await leaseOf(SECOND).take('other-history');
    nowMs = TTL_MS + 5_000;
    await expect(first.renew()).rejects.toEqual(inUse);
    await expect(first.take('other-history')).rejects.toEqual(inUse);
  });

  test('one that restarts after a clean shutdown checks whether another one took over', async () => {
    const before = leaseOf(FIRST);
    await before.take('other-history');
    await before.end();
    const restarted = leaseOf(FIRST);
    restarted.adopt(1_000);
    await leaseOf(SECOND).take('other-history');
    await expect(restarted.renew()).rejects.toEqual(inUse);
    expect(restarted.isHeld).toBe(false);
  });

  test.each([
    { name: 'the lower id', own: FIRST, other: SECOND, goesOn: true },
    { name: 'the higher id', own: SECOND, other: FIRST, goesOn: false },
  ])('of two that claim at the same moment, $name continues: $goesOn', async ({ own, other, goesOn }) => {
    const record = {
      version: 1,
      kind: 'writer',
      state: 'claims',
      since: new Date().toISOString(),
      ttlMs: 30_000,
    } as const;
    await store.put(writerKey({ cluster: CLUSTER, writer: other }), encodeWriter({ ...record, ...factsOf(other) }));
    const taken = leaseOf(own).take('other-history');
    if (goesOn) await taken;
    else await expect(taken).rejects.toEqual(inUse);
    expect(await states()).toEqual(goesOn ? { [own]: 'writes', [other]: 'claims' } : { [other]: 'claims' });
  });

  test('a claim loses to a writer that had checked before it', async () => {
    const other = leaseOf(SECOND);
    const record = {
      version: 1,
      kind: 'writer',
      state: 'claims',
      since: new Date().toISOString(),
      ttlMs: 30_000,
    } as const;
    await store.put(writerKey({ cluster: CLUSTER, writer: SECOND }), encodeWriter({ ...record, ...factsOf(SECOND) }));
    const clock = clockWith(async () => await other.renew());
    // It had checked before this one claimed, and writes its record while the other one waits.
    const raced = leaseOf(FIRST, { clock });
    other.adopt(0);
    await expect(raced.take('other-history')).rejects.toEqual(inUse);
    expect(await states()).toEqual({ [SECOND]: 'writes' });
  });

  test('never run both, however many start at once', async () => {
    const writers = Array.from({ length: 5 }, (_, index) => String(index + 1).repeat(16));
    // A pause outlasts the writes that the others have begun, however slow the disk is.
    const resting = writers.map(() => Promise.withResolvers<void>());
    const outcomes = await Promise.allSettled(
      writers.map(async (one, index) => {
        const { resolve: rest } = resting[index]!;
        const clock = clockWith(async () => {
          rest();
          await Promise.all(resting.map(({ promise }) => promise));
        });
        await leaseOf(one, { clock }).take('other-history').finally(rest);
      }),
    );
    expect(outcomes.filter(({ status }) => status === 'fulfilled')).toHaveLength(1);
  });
});

test('a store that accepts no record does not stop backups', async () => {
  const problems: string[] = [];
  const refusing = new Proxy(store, {
    get(target, name) {
      if (name === 'put') return async () => await Promise.reject(new Error('read only'));
      const value: unknown = Reflect.get(target, name);
      return typeof value === 'function' ? value.bind(target) : value;
    },
  });
  const lease = leaseOf(FIRST, { at: refusing, onProblem: (error) => problems.push(describeError(error)) });
  await lease.take('other-history');
  // The store has no record that would show this writer to others.
  expect(lease.isHeld).toBe(false);
  expect(problems).toContain('read only');
});

test('services that store only occasionally detect other writers, unless their own fleet also writes', async () => {
  const poll = async (writer: string): Promise<string[]> =>
    (await otherWriters(store, { cluster: CLUSTER, writer, nowMs: Date.now() })).map((one) => one.writer);
  expect(await poll(FIRST)).toEqual([]);
  await leaseOf(SECOND).take('other-history');
  expect(await poll(FIRST)).toEqual([SECOND]);
  expect(await poll(SECOND)).toEqual([]);
  await leaseOf(FIRST).take('same-cluster');
  expect(await poll(FIRST)).toEqual([]);
  await age(FIRST, TTL_MS + 5_000);
  expect(await poll(FIRST)).toEqual([SECOND]);
});

test('a copied folder has no writer', async () => {
  await leaseOf(FIRST).take('unproven');
  const bytes = await store.get(writerKey({ cluster: CLUSTER, writer: FIRST }));
  await store.put(writerKey({ cluster: 'rescued', writer: FIRST }), bytes);
  expect(await readWriters(store, 'rescued', await listWriters(store, 'rescued'))).toEqual([]);
  const [entry] = await readWriters(store, CLUSTER, await listWriters(store, CLUSTER));
  expect(isLiveWriter(entry!, Date.now())).toBe(true);
});

test('a lease ends while the machine is suspended, although the monotonic clock stands still', async () => {
  let nowMs = Date.now();
  const lease = leaseOf(FIRST, { clock: { ...clockWith(), now: () => nowMs }, monotonicMs: () => 0 });
  await lease.take('unproven');
  expect(lease.isHeld).toBe(true);
  nowMs += TTL_MS;
  expect(lease.isHeld).toBe(false);
});

test('the record tells of a wrong clock at once, and keeps its period over a restart with the right one', async () => {
  const slow = leaseOf(FIRST, { clock: { ...clockWith(), now: () => Date.now() - 600_000 } });
  await slow.take('unproven');
  expect(slow.clockSkew?.aheadSeconds).toBeLessThan(-500);
  expect(await readClockSkew(store, await readInventory(store, CLUSTER))).toEqual(slow.clockSkew);
  const right = leaseOf(FIRST);
  await right.take('unproven');
  expect((await right.own())?.skew).toMatchObject({ isOver: true });
  expect(await readClockSkew(store, await readInventory(store, CLUSTER))).toBeUndefined();
});
