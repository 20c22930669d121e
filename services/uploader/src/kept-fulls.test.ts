import { monotonicMs } from '@etcd-ops/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { KeptFulls } from './kept-fulls.ts';

test('three fulls are kept for half an hour, and one that is in use again is left alone', async () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const kept = new KeptFulls();
  const removed: string[] = [];
  for (const name of ['a', 'b', 'c', 'd']) {
    await kept.keep(name, { spooledAtMs: monotonicMs(), [Symbol.asyncDispose]: async () => void removed.push(name) });
  }
  await vi.advanceTimersByTimeAsync(29 * 60_000);
  expect(removed).toEqual(['a']);
  await kept.keep('b', kept.take('b')!);
  kept.take('c');
  await vi.advanceTimersByTimeAsync(2 * 60_000);
  expect(removed.toSorted()).toEqual(['a', 'b', 'd']);
});

test.for([true, false])('a kept full gives way only if space is short: %s', async (isShort) => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const kept = new KeptFulls(async () => isShort);
  await kept.keep('a', { spooledAtMs: monotonicMs(), [Symbol.asyncDispose]: async () => undefined });
  await vi.advanceTimersByTimeAsync(1_000);
  expect(kept.take('a') === undefined).toBe(isShort);
});
