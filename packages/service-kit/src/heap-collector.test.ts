import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { startHeapCollector } from './heap-collector.ts';

const MIB = 1024 * 1024;
const POLL_MS = 1_000;
const COMPACT_PAUSE_MS = 60_000;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A heap of which `live` lives; a collection takes `collectMs` and leaves that, but gives nothing of `resident` back: only a compaction does. */
function heap({ collectMs = 0 } = {}) {
  const state = {
    bytes: 50 * MIB,
    live: 40 * MIB,
    empty: 0,
    resident: 100 * MIB,
    retained: 80 * MIB,
    nowMs: 0,
    cpuMs: 0,
    collections: 0,
    compactions: 0,
  };
  const collector = startHeapCollector({
    collect: () => {
      state.collections++;
      state.bytes = state.live;
      state.cpuMs += collectMs;
    },
    compact: () => {
      state.compactions++;
      state.bytes = state.live;
      state.resident = state.retained;
      state.empty = 0;
      state.cpuMs += collectMs;
    },
    memory: () => ({ rss: state.resident, heapTotal: state.bytes + state.empty, heapUsed: state.bytes }),
    growthBytesMax: 16 * MIB,
    residentGrowthBytesMax: 10 * MIB,
    emptyBytesMax: 12 * MIB,
    compactPauseMs: COMPACT_PAUSE_MS,
    pollMs: POLL_MS,
    now: () => state.nowMs,
    cpuMs: () => state.cpuMs,
  });
  const poll = (times = 1): void => {
    for (let time = 0; time < times; time++) {
      state.nowMs += POLL_MS;
      vi.advanceTimersByTime(POLL_MS);
    }
  };
  return { state, collector, poll };
}

test('releases the memory of the start, then collects when the heap grew by the limit, and ignores live objects', () => {
  const { state, poll } = heap();
  poll();
  expect(state).toMatchObject({ collections: 0, compactions: 1 });
  state.bytes += 15 * MIB;
  poll(10);
  expect(state.collections).toBe(0);
  state.bytes += MIB;
  state.live = state.bytes;
  poll(10);
  expect(state).toMatchObject({ collections: 1, compactions: 1 });
});

test('releases memory when the process grew by the limit since the last release, after a pause, and ignores memory in use', () => {
  const { state, poll } = heap();
  poll();
  expect(state.resident).toBe(80 * MIB);
  state.resident = 95 * MIB;
  poll(COMPACT_PAUSE_MS / POLL_MS - 1);
  expect(state.compactions).toBe(1);
  poll();
  expect(state).toMatchObject({ collections: 0, compactions: 2, resident: 80 * MIB });
  state.retained = 91 * MIB;
  state.resident = state.retained;
  poll((2 * COMPACT_PAUSE_MS) / POLL_MS);
  expect(state.compactions).toBe(3);
  state.resident += 9 * MIB;
  poll((2 * COMPACT_PAUSE_MS) / POLL_MS);
  expect(state).toMatchObject({ collections: 0, compactions: 3 });
});

test('releases memory when much of the heap is empty, for a large heap a quarter', () => {
  const { state, poll } = heap();
  poll();
  state.empty = 11 * MIB;
  poll(COMPACT_PAUSE_MS / POLL_MS);
  expect(state.compactions).toBe(1);
  state.empty = 12 * MIB;
  poll();
  expect(state.compactions).toBe(2);
  const large = heap();
  large.state.bytes = 100 * MIB;
  large.state.live = large.state.bytes;
  large.poll();
  large.state.empty = 24 * MIB;
  large.poll((2 * COMPACT_PAUSE_MS) / POLL_MS);
  expect(large.state.compactions).toBe(1);
  large.state.empty = 25 * MIB;
  large.poll();
  expect(large.state.compactions).toBe(2);
});

test('releases the memory of a busy period once there is garbage again, and only once', () => {
  const { state, poll } = heap();
  state.retained = 110 * MIB;
  poll();
  expect(state.resident).toBe(110 * MIB);
  state.retained = 80 * MIB;
  poll((3 * COMPACT_PAUSE_MS) / POLL_MS);
  expect(state.compactions).toBe(1);
  state.bytes += 16 * MIB;
  poll(2);
  expect(state).toMatchObject({ collections: 1, compactions: 2, resident: 80 * MIB });
  poll((3 * COMPACT_PAUSE_MS) / POLL_MS);
  expect(state).toMatchObject({ collections: 1, compactions: 2 });
});

test('measures growth from the lowest size since then: memory that V8 freed itself does not count', () => {
  const { state, poll } = heap();
  poll();
  state.bytes = 10 * MIB;
  poll();
  state.bytes = 25 * MIB;
  poll();
  expect(state.collections).toBe(0);
  state.bytes = 26 * MIB;
  poll();
  expect(state.collections).toBe(1);
});

test('uses little of the time of a process that creates much garbage', () => {
  const { state, poll } = heap({ collectMs: 100 });
  poll();
  state.bytes += 100 * MIB;
  poll(4);
  expect(state.collections).toBe(0);
  poll();
  expect(state.collections).toBe(1);
});

test('does nothing where collections cannot be requested, and stops when it is disposed', () => {
  const { state, collector, poll } = heap();
  collector[Symbol.dispose]();
  poll(10);
  expect(state).toMatchObject({ collections: 0, compactions: 0 });
  startHeapCollector({ collect: undefined, memory: () => expect.fail('looked') });
  vi.advanceTimersByTime(10 * POLL_MS);
});
