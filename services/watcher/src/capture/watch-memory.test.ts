import { setImmediate } from 'node:timers/promises';
import { ByteSlice } from '@etcd-ops/core';
import type { EtcdMember, WatchEnd, WatchOptions } from '@etcd-ops/etcd-client';
import { expect, test } from 'vitest';
import type { LeaseTracker } from '../leases/lease-tracker.ts';
import { CaptureWatch } from './capture-watch.ts';
import { MemoryBudget } from './memory-budget.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** Returns a budget with this many MiB for buffers. */
const budgetOf = (mib: number) => new MemoryBudget({ limitBytes: 5 * mib * MIB, clusterCount: () => 1 });

/** Opens a watch on a fake member. `send` delivers a response with one revision, as soon as the watch admits it. */
function openWatch(budget: MemoryBudget, { inSegments = false } = {}) {
  const closing = Promise.withResolvers<WatchEnd>();
  const stream = {
    closed: closing.promise,
    cancel: () => closing.resolve({ kind: 'aborted' }),
    pause() {},
    resume() {},
  };
  const segmented = { ...stream, isAtTail: false };
  let admit: WatchOptions['admit'];
  const member = {
    watch: (options: WatchOptions) => (({ admit } = options), stream),
    watchSegments: (options: WatchOptions) => (({ admit } = options), segmented),
  } as unknown as EtcdMember;
  const pauses: boolean[] = [];
  const limits = { segmentRevisions: 1_000, segmentsMax: 4, bytesMax: 16 * MIB, tailRevisions: 1_000 };
  const watch = new CaptureWatch({
    member,
    budget,
    anchor: 1,
    recorded: null,
    ...(inSegments ? { segments: { headRevision: 50_000, limits } } : {}),
    limits: { frameBytesTarget: 384 * KIB, gatheredBytesMax: 8 * MIB },
    memory: { needsFragments: false },
    stalledMsMax: 10_000,
    leases: { tombstone() {}, observe() {} } as unknown as LeaseTracker,
    now: Date.now,
    onPressure: (paused) => void pauses.push(paused),
    signal: new AbortController().signal,
  });
  let revision = 1;
  const send = async (bytes: number, { isFragment = false } = {}): Promise<void> => {
    void Promise.resolve(admit!(bytes)).then(() => {
      if (watch.end !== undefined) return undefined;
      watch.row(revision + 1, false, ByteSlice.of(Buffer.alloc(bytes)), 0n);
      if (!isFragment) revision++;
      return watch.batch(!isFragment, revision);
    });
    await setImmediate();
  };
  const publish = async (): Promise<void> => {
    while (watch.gatherer.take() !== undefined) watch.acknowledged();
    await setImmediate();
  };
  return { watch, send, publish, pauses, segmented, end: closing.resolve, received: () => revision - 1 };
}

function exhaust(budget: MemoryBudget): Disposable {
  const reservation = budget.reserve();
  expect(reservation.tryResize(Infinity)).toBe(true);
  return reservation;
}

test('a single cluster gathers up to its own limit without waiting for the budget', async () => {
  const { send, pauses, received } = openWatch(budgetOf(80));
  for (let sent = 0; sent < 15; sent++) await send(512 * KIB);
  expect([received(), pauses]).toEqual([15, []]);
});

test('a hundred watches with large values hold no more than the budget, and all of them get their turn', async () => {
  const budget = budgetOf(20);
  const all = Array.from({ length: 100 }, () => openWatch(budget));
  for (const { send } of all) await send(MIB);
  for (let round = 0; round < 100; round++) {
    expect(all.reduce((sum, { watch }) => sum + watch.gatherer.unpublishedBytes, 0)).toBeLessThanOrEqual(20 * MIB);
    await Promise.all(all.map(({ publish }) => publish()));
  }
  expect(all.filter(({ received }) => received() !== 1)).toEqual([]);
  exhaust(budget);
});

test('small writes pass while the budget is exhausted, and then wait only for their own publication', async () => {
  const budget = budgetOf(20);
  exhaust(budget);
  const { watch, send, publish, pauses, received } = openWatch(budget);
  for (let sent = 0; sent < 3; sent++) await send(50 * KIB);
  expect([received(), pauses, watch.awaitsMemory]).toEqual([2, [true], false]);
  await publish();
  expect([received(), pauses]).toEqual([3, [true, false]]);
});

test('a watch queues for memory only after its own rows are published', async () => {
  const budget = budgetOf(20);
  const others = exhaust(budget);
  const { watch, send, publish, received } = openWatch(budget);
  await send(KIB);
  await send(MIB);
  expect(watch.awaitsMemory).toBe(false);
  await publish();
  expect([received(), watch.awaitsMemory]).toEqual([1, true]);
  others[Symbol.dispose]();
  await setImmediate();
  expect([received(), watch.awaitsMemory]).toEqual([2, false]);
});

test('the rest of a revision in fragments never waits, because nothing can be published before it', async () => {
  const budget = budgetOf(20);
  exhaust(budget);
  const { send, received } = openWatch(budget);
  await send(KIB, { isFragment: true });
  await send(MIB);
  expect(received()).toBe(1);
});

test('segments keep their memory until only the tail is left', async () => {
  const budget = budgetOf(30);
  const { send, publish, segmented } = openWatch(budget, { inSegments: true });
  await send(KIB);
  await publish();
  expect(budget.reserve().tryResize(3 * MIB)).toBe(false);
  segmented.isAtTail = true;
  await send(KIB);
  exhaust(budget);
});

test.each(['holds rows', 'is queued'])(
  'a watch that %s gives back everything when it is disposed of',
  async (state) => {
    const budget = budgetOf(20);
    const others = state === 'is queued' ? exhaust(budget) : undefined;
    const { watch, send } = openWatch(budget);
    await send(MIB);
    watch[Symbol.dispose]();
    others?.[Symbol.dispose]();
    await setImmediate();
    exhaust(budget);
  },
);

test.each([
  ['no other cluster waits', false, undefined, false],
  ['another cluster waits', true, undefined, true],
  ['another cluster waits, but etcd has ended the watch', true, { kind: 'canceled', reason: 'compacted' }, false],
] as const)('whether a watch gives up its rows if %s', async (_, isContended, end, shouldYield) => {
  const budget = budgetOf(5);
  const blocked = openWatch(budget);
  for (let sent = 0; sent < 3; sent++) await blocked.send(MIB);
  if (end !== undefined) blocked.end(end);
  if (isContended) await openWatch(budget).send(MIB);
  expect(blocked.watch.shouldYieldMemory).toBe(shouldYield);
});

test('discarded rows still count as lag', async () => {
  const { watch, send } = openWatch(budgetOf(5));
  await send(MIB);
  const { oldestObservedMs } = watch.gatherer;
  watch[Symbol.dispose]();
  expect(oldestObservedMs).toBeGreaterThan(0);
  expect(watch.gatherer).toMatchObject({ oldestObservedMs, unpublishedBytes: 0, readable: false });
});

test('a watch without a reservation keeps its rows, because they would free nothing', async () => {
  const budget = budgetOf(5);
  exhaust(budget);
  const small = openWatch(budget);
  await small.send(KIB);
  await openWatch(budget).send(MIB);
  expect([budget.isExhausted, small.watch.shouldYieldMemory]).toEqual([true, false]);
});

test.each([
  [0.5, 1.5],
  [3, 7],
  [20, 12],
])('a response of %s MiB reserves %s MiB before it is read', async (responseMib, reservedMib) => {
  for (const freeMib of [reservedMib, reservedMib - 0.25]) {
    const budget = budgetOf(20);
    budget.reserve().tryResize((20 - freeMib) * MIB);
    const { send, received } = openWatch(budget);
    await send(responseMib * MIB);
    expect(received()).toBe(freeMib === reservedMib ? 1 : 0);
  }
});

test('a watch that etcd ends leaves the queue', async () => {
  const budget = budgetOf(5);
  exhaust(budget);
  const { send, end } = openWatch(budget);
  await send(MIB);
  end({ kind: 'canceled', reason: 'compacted' });
  await setImmediate();
  expect(budget.isExhausted).toBe(false);
});

test('a watch does not queue while only a part of its rows is published', async () => {
  const budget = budgetOf(7);
  const { watch, send, received } = openWatch(budget);
  for (let sent = 0; sent < 2; sent++) await send(MIB);
  expect(budget.reserve().tryResize(MIB / 2)).toBe(true);
  await send(3 * MIB);
  watch.gatherer.take();
  watch.acknowledged();
  await setImmediate();
  expect([received(), watch.awaitsMemory]).toEqual([2, false]);
});
