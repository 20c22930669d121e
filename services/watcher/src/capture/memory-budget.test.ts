import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { MemoryBudget } from './memory-budget.ts';

const KIB = 1024;
const MIB = 1024 * KIB;

/** Returns a budget with 100 bytes for buffers, and the names of the requests in the order in which they were granted. */
function setUp() {
  const budget = new MemoryBudget({ limitBytes: 500, clusterCount: () => 1 });
  const granted: string[] = [];
  const request = (name: string, bytes: number) => {
    const reservation = budget.reserve();
    void reservation.request(bytes).then(() => granted.push(name));
    return reservation;
  };
  return { budget, granted, request };
}

test.each([
  [400, 1, 4 * MIB],
  [400, 10, 2 * MIB],
  [400, 100, 128 * KIB],
  [400, 1_000, 64 * KIB],
  [4_000, 100, 2 * MIB],
  [undefined, 100, 512 * KIB],
])('with a limit of %s MiB, each of %i clusters gets a window of %i bytes', (limitMib, clusters, bytes) => {
  const budget = new MemoryBudget({ limitBytes: limitMib && limitMib * MIB, clusterCount: () => clusters });
  expect(budget.windowBytes()).toBe(bytes);
});

test('reservations grow until their sum reaches the budget, and can always shrink', () => {
  const { budget } = setUp();
  const [one, other] = [budget.reserve(), budget.reserve()];
  expect([one.tryResize(60), other.tryResize(41), other.tryResize(40)]).toEqual([true, false, true]);
  expect([one.tryResize(61), one.tryResize(10), other.tryResize(90)]).toEqual([false, true, true]);
});

test('a size above the whole budget is granted when no other watch holds memory', async () => {
  const { budget, granted, request } = setUp();
  const small = request('small', 1);
  const huge = request('huge', 1_000);
  await setImmediate();
  expect(granted).toEqual(['small']);
  small[Symbol.dispose]();
  await setImmediate();
  expect([granted, huge.tryResize(2_000), budget.isExhausted]).toEqual([['small', 'huge'], true, false]);
});

test('the smallest request is granted first, and equal ones in their order', async () => {
  const { granted, request } = setUp();
  const holder = request('holder', 100);
  const first = request('first', 70);
  request('second', 70);
  request('small', 20);
  holder[Symbol.dispose]();
  await setImmediate();
  expect(granted).toEqual(['holder', 'small', 'first']);
  first[Symbol.dispose]();
  await setImmediate();
  expect(granted.at(-1)).toBe('second');
});

test('a holder cannot grow past a request that waits, but a smaller need passes', () => {
  const { budget, request } = setUp();
  const holder = request('holder', 60);
  request('waiting', 50);
  expect([holder.tryResize(70), holder.tryResize(60), budget.reserve().tryResize(10)]).toEqual([false, true, true]);
});

test('a request that is disposed of ends its wait and holds nothing', async () => {
  const { budget, granted, request } = setUp();
  const holder = request('holder', 100);
  request('left', 50)[Symbol.dispose]();
  await setImmediate();
  expect([granted, budget.isExhausted]).toEqual([['holder', 'left'], false]);
  holder[Symbol.dispose]();
  expect(budget.reserve().tryResize(100)).toBe(true);
});
