import { expect, test } from 'vitest';
import { backoffMs, nextBackoffMs } from './backoff.ts';

test('a backoff doubles from its first delay up to its limit', () => {
  const delays = [1, 2, 3, 4, 5_000].map((attempt) => backoffMs(attempt, { firstMs: 100, maxMs: 500 }));
  expect(delays).toEqual([100, 200, 400, 500, 500]);
  expect([100, 400].map((lastMs) => nextBackoffMs(lastMs, 500))).toEqual([200, 500]);
});

test('a backoff may grow by another factor, and one without a delay keeps none', () => {
  expect(backoffMs(3, { firstMs: 10, maxMs: 500, factor: 4 })).toBe(160);
  expect(backoffMs(5_000, { firstMs: 0, maxMs: 500 })).toBe(0);
});
