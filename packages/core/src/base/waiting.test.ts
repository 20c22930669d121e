import { expect, test } from 'vitest';
import { pollUntil } from './waiting.ts';

test.for([-3_600_000, 3_600_000])('a poll keeps its timeout when the clock is set by %i ms', async (stepMs) => {
  let elapsedMs = 0;
  const sleep = async (ms: number): Promise<void> => void (elapsedMs += ms);
  const clock = { now: () => elapsedMs && elapsedMs + stepMs, monotonic: () => elapsedMs, sleep };
  const calls: number[] = [];
  const pacing = { everyMs: 400, timeoutMs: 1_000, clock };
  expect(await pollUntil(() => calls.push(elapsedMs) > 9, pacing)).toBeUndefined();
  expect(calls).toEqual([0, 400, 800, 1_000]);
  expect(await pollUntil(() => 0, pacing)).toBe(0);
});
