import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test, vi } from 'vitest';
import { TaskSlots, type Obstacle, type SlotClaim, type SlotDemand, type SlotOptions } from './task-slots.ts';

const SIZED = { concurrencyMax: 48, reserved: 12, sizeLimits: [{ aboveBytes: 100, concurrencyMax: 3, reserved: 1 }] };
const OUTAGE: Obstacle = { reason: 'store', message: 'away' };

/** With `isStarved`, the worker gets no CPU while the clock advances. */
function setUp(options: SlotOptions, { isStarved = false } = {}) {
  const clock = new ManualClock();
  const slots = new TaskSlots(options, clock, () => (isStarved ? 0 : clock.now()));
  let count = 0;
  const claim = ({ bytes = 1, ...demand }: Partial<SlotDemand> & { bytes?: number } = {}): SlotClaim =>
    slots.claim({
      cluster: `c${++count}`,
      store: `s${count}`,
      isRequested: false,
      createdMs: count,
      obstacle: () => undefined,
      measure: async () => ({ bytes, freeBytes: 1_000 }),
      ...demand,
    });
  const many = (length: number, demand: Parameters<typeof claim>[0]) => Array.from({ length }, () => claim(demand));
  return { clock, claim, many };
}

const running = (claims: SlotClaim[]): number => claims.filter(({ obstacle }) => obstacle === undefined).length;

test.each([{ store: 'one' }, { cluster: 'one' }])('tasks of %o leave the last slot to others', (same) => {
  const { claim, many } = setUp({ concurrencyMax: 4, reserved: 1 });
  expect(running(many(30, same))).toBe(3);
  expect(running([claim(), claim()])).toBe(1);
});

test('nothing is reserved for stores that the fleet does not have', () => {
  const { many } = setUp({ concurrencyMax: 4, reserved: 1, hasSeveral: (what) => what === 'clusters' });
  expect(running(many(30, { store: 'one' }))).toBe(4);
});

test('a small task does not wait for large ones', async () => {
  const { clock, claim, many } = setUp(SIZED);
  const large = many(30, { bytes: 101 });
  const small = claim({ bytes: 100 });
  await clock.advance(0);
  expect([running(large), running([small])]).toEqual([3, 1]);
});

test('one request of another store starts while scheduled tasks fill the limit of its size', async () => {
  const { clock, claim, many } = setUp(SIZED);
  const scheduled = many(30, { bytes: 101 });
  await clock.advance(0);
  const sameStore = claim({ bytes: 101, isRequested: true, store: 's1' });
  const requests = many(2, { bytes: 101, isRequested: true });
  await clock.advance(0);
  expect([scheduled, [sameStore], requests].map(running)).toEqual([3, 0, 1]);
});

test('clusters with a silent etcd leave the last slot to a healthy one of the same store', async () => {
  const { clock, claim, many } = setUp(SIZED);
  const silent = many(30, { store: 'one', isRequested: true, measure: async () => ({ isSlow: true }) });
  await clock.advance(0);
  const healthy = claim({ store: 'one', bytes: 500 });
  await clock.advance(0);
  expect([running(silent), running([healthy])]).toEqual([2, 1]);
});

test('no size is measured while there are slots for any size', () => {
  const measure = vi.fn<SlotDemand['measure']>();
  expect(running(setUp(SIZED).many(2, { measure }))).toBe(2);
  expect(measure).not.toHaveBeenCalled();
});

test('more bulk tasks start when the running ones take long, and neither small tasks nor requests wait for them', async () => {
  const { clock, claim, many } = setUp({ ...SIZED, bulk: { aboveBytes: 10, tasks: 2, patienceMs: 900 } });
  const bulk = many(30, { bytes: 11 });
  const small = many(5, { bytes: 10 });
  await clock.advance(500);
  expect([bulk, small].map(running)).toEqual([2, 5]);
  await clock.advance(500);
  expect([bulk, bulk.slice(0, 4)].map(running)).toEqual([4, 4]);
  expect(running([claim({ bytes: 11, isRequested: true })])).toBe(1);
});

test('a cluster whose task only waited for CPU keeps its place', async () => {
  const { clock, claim } = setUp({ concurrencyMax: 1 }, { isStarved: true });
  const first = claim({ cluster: 'quiet' });
  const line = [claim({ cluster: 'quiet' }), claim()];
  await clock.advance(60_000);
  first[Symbol.dispose]();
  expect(line.map((one) => running([one]))).toEqual([1, 0]);
});

test('a request goes first, and a cluster that was slow goes last', async () => {
  const { clock, claim } = setUp({ concurrencyMax: 1, reserved: 1 });
  const first = claim({ cluster: 'slow' });
  const line = {
    slow: claim({ cluster: 'slow' }),
    old: claim(),
    young: claim(),
    request: claim({ isRequested: true }),
  };
  const order: string[] = [];
  for (const [name, one] of Object.entries(line)) {
    void one.granted.then(() => (order.push(name), one[Symbol.dispose]()));
  }
  await clock.advance(6_000);
  first[Symbol.dispose]();
  await clock.advance(0);
  expect(order).toEqual(['request', 'old', 'young', 'slow']);
});

test.each([
  ['disk', { usesDisk: true }],
  ['memory', { memory: { bytesMax: 1_000, needOf: (bytes: number) => bytes } }],
])('a second large task waits for %s, and a small one does not', async (reason, limit) => {
  const { clock, claim } = setUp({ ...SIZED, ...limit });
  const [first, second, small] = [claim({ bytes: 2_000 }), claim({ bytes: 300 }), claim()];
  await clock.advance(0);
  expect([first, second, small].map(({ obstacle }) => obstacle?.reason)).toEqual([undefined, reason, undefined]);
  first[Symbol.dispose]();
  expect(second.obstacle).toBeUndefined();
});

test('one store leaves memory for a task of the same size in another', async () => {
  const { clock, claim, many } = setUp({ ...SIZED, memory: { bytesMax: 1_000, needOf: () => 100 } });
  const slow = many(30, { store: 'one' });
  await clock.advance(0);
  const healthy = claim();
  await clock.advance(0);
  expect([running(slow), running([healthy])]).toEqual([6, 1]);
});

test('a task of an unreachable store gets no slot, and keeps its own only until another needs it', async () => {
  const { clock, claim } = setUp({ concurrencyMax: 1 });
  let outage: Obstacle | undefined;
  const begun = claim({ obstacle: () => outage });
  outage = OUTAGE;
  const waiting = claim({ obstacle: () => outage });
  await clock.advance(5_000);
  expect(begun.preempted.aborted).toBe(false);
  const healthy = claim();
  await clock.advance(2_000);
  expect([begun.preempted.aborted, waiting.obstacle, healthy.obstacle]).toEqual([true, OUTAGE, undefined]);
  healthy[Symbol.dispose]();
  outage = undefined;
  await clock.advance(500);
  expect(waiting.obstacle).toBeUndefined();
});
