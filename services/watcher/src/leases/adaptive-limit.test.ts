import { Random } from '@etcd-ops/core';
import { expect, it } from 'vitest';
import { AdaptiveLimit } from './adaptive-limit.ts';

/** Feeds answers whose latency depends on how many questions are open. */
function answers(limit: AdaptiveLimit, count: number, latencyMs: (open: number) => number): void {
  for (let index = 0; index < count; index++) limit.answered(latencyMs(limit.current));
}

it('grows while answers are fast, up to its maximum', () => {
  const limit = new AdaptiveLimit(8);
  expect(limit.current).toBe(1);
  answers(limit, 100, () => 0.5);
  expect(limit.current).toBe(8);
});

it('stays near the rate that etcd serves without delay', () => {
  const limit = new AdaptiveLimit(64);
  answers(limit, 5_000, (open) => 2 * Math.max(1, open / 4));
  expect(limit.current).toBeGreaterThan(3);
  expect(limit.current).toBeLessThan(16);
});

it('decreases to one when etcd gets busy, and recovers', () => {
  const limit = new AdaptiveLimit(32);
  answers(limit, 600, () => 1);
  answers(limit, 200, () => 50);
  expect(limit.current).toBe(1);
  // One at a time, and with rests between.
  expect(limit.delayMs(50)).toBe(100);
  answers(limit, 60, () => 1);
  expect(limit.current).toBeGreaterThan(5);
  expect(limit.delayMs(50)).toBe(0);
  limit.failed();
  expect(limit.current).toBe(1);
});

it('adapts to a longer network path', () => {
  const limit = new AdaptiveLimit(32);
  answers(limit, 600, () => 1);
  answers(limit, 2_500, () => 40);
  expect(limit.current).toBe(32);
});

/** Asks 2,000 questions of an etcd whose latency varies as on a busy machine, in simulated time; returns the seconds it takes. */
function secondsFor(meanMsAt: (question: number) => number): number {
  const random = new Random(7);
  let nowMs = 0;
  let restUntilMs = 0;
  const limit = new AdaptiveLimit(32, () => nowMs);
  const open: { answeredAtMs: number; latencyMs: number }[] = [];
  for (let asked = 0, answered = 0; answered < 2_000; answered++) {
    if (open.length === 0) nowMs = Math.max(nowMs, restUntilMs);
    const openMax = nowMs < restUntilMs ? 0 : limit.current;
    while (asked < 2_000 && open.length < openMax) {
      const latencyMs = 0.3 - meanMsAt(asked++) * Math.log(1 - random.fraction());
      open.push({ answeredAtMs: nowMs + latencyMs, latencyMs });
    }
    open.sort((left, right) => left.answeredAtMs - right.answeredAtMs);
    const { answeredAtMs, latencyMs } = open.shift()!;
    nowMs = Math.max(nowMs, answeredAtMs);
    limit.answered(latencyMs);
    restUntilMs = nowMs + limit.delayMs(latencyMs);
  }
  return nowMs / 1_000;
}

it('attributes varying latencies to a busy machine, not to its own load', () => {
  expect(secondsFor(() => 5)).toBeLessThan(20);
  expect(secondsFor((question) => (question < 100 ? 0.2 : 20))).toBeLessThan(80);
});
