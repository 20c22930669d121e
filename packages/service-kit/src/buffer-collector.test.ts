import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { startBufferCollector } from './buffer-collector.ts';

const MIB = 1024 * 1024;
const POLL_MS = 50;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Buffers of which `live` are in use; a collection takes `collectMs` and leaves those, one of young objects also what is `old`. */
function memory({ collectMs = 0 } = {}) {
  const state = { bytes: 40 * MIB, live: 40 * MIB, old: Infinity, nowMs: 0, collections: 0, youngCollections: 0 };
  const collector = startBufferCollector({
    collect: () => {
      state.collections++;
      state.bytes = state.live;
      state.nowMs += collectMs;
    },
    collectYoung: () => {
      state.youngCollections++;
      state.bytes = Math.min(state.bytes, state.live + state.old);
    },
    bufferBytes: () => state.bytes,
    growthBytesMax: 16 * MIB,
    pollMs: POLL_MS,
    cpuMs: () => state.nowMs,
  });
  const poll = (times = 1): void => {
    for (let time = 0; time < times; time++) {
      state.nowMs += POLL_MS;
      vi.advanceTimersByTime(POLL_MS);
    }
  };
  return { state, collector, poll };
}

test('collects when buffers grew by the limit, and ignores those still in use', () => {
  const { state, poll } = memory();
  state.bytes += 15 * MIB;
  poll(10);
  expect(state.collections).toBe(0);
  state.bytes += MIB;
  state.live = state.bytes;
  poll(10);
  expect(state.collections).toBe(1);
  state.bytes += 16 * MIB;
  poll();
  expect(state.collections).toBe(2);
});

test('measures growth from the lowest size since then: memory that V8 freed itself does not count', () => {
  const { state, poll } = memory();
  state.bytes = 10 * MIB;
  poll();
  state.bytes = 26 * MIB;
  poll();
  expect(state.collections).toBe(1);
});

test('a full collection runs only when collecting young objects was not enough, and the small remainders do not add up', () => {
  const { state, poll } = memory();
  state.old = 0;
  for (let time = 1; time <= 5; time++) {
    state.bytes += 16 * MIB;
    poll();
    expect(state).toMatchObject({ collections: 0, youngCollections: time });
  }
  for (let time = 1; state.collections === 0; time++) {
    expect(time).toBeLessThan(5);
    state.old = time * 3 * MIB;
    state.bytes += 16 * MIB;
    poll();
  }
  expect(state.bytes).toBe(state.live);
});

test('checks more often while many buffers are allocated and freed', () => {
  const { state, poll } = memory();
  state.bytes += MIB;
  poll();
  // Within one period: a collection a few milliseconds after the next 16 MB came, and none once all is calm.
  state.bytes += 16 * MIB;
  vi.advanceTimersByTime(POLL_MS / 2);
  expect(state.collections + state.youngCollections).toBeGreaterThan(0);
  poll(3);
  vi.advanceTimersToNextTimer();
  const { youngCollections } = state;
  state.bytes += 16 * MIB;
  vi.advanceTimersByTime(POLL_MS / 5);
  expect(state.youngCollections).toBe(youngCollections);
});

test('uses at most a fifth of the time', () => {
  const { state, poll } = memory({ collectMs: 100 });
  state.bytes += 16 * MIB;
  poll();
  state.bytes += 100 * MIB;
  poll(7);
  expect(state.collections).toBe(1);
  poll();
  expect(state.collections).toBe(2);
});

test('stops when it is disposed', () => {
  const { state, collector, poll } = memory();
  collector[Symbol.dispose]();
  state.bytes += 100 * MIB;
  poll(10);
  expect(state.collections).toBe(0);
});
