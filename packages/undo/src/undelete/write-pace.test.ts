import { expect, test } from 'vitest';
import { WritePace } from './write-pace.ts';

interface Etcd {
  /** The way there and back, and the disk. */
  wayMs: number;
  /** The work of the largest transaction. */
  workMs: number;
}

const KEYS_MAX = 64;

function answerOf(pace: WritePace, { wayMs, workMs }: Etcd): number {
  const tookMs = wayMs + workMs * pace.share * pace.atOnce;
  pace.answered(tookMs);
  return tookMs;
}

/** Time for 10,000 keys, and the longest time that their transactions keep etcd from other work at one go. */
function writeAll(etcd: Etcd, pace = new WritePace()): { totalMs: number; blockedMs: number } {
  let [totalMs, blockedMs] = [0, 0];
  for (let keys = 0; keys < 10_000;) {
    keys += Math.ceil(KEYS_MAX * pace.share);
    blockedMs = Math.max(blockedMs, etcd.workMs * pace.share * pace.atOnce);
    const { atOnce } = pace;
    totalMs += answerOf(pace, etcd) / atOnce + pace.restMs;
  }
  return { totalMs, blockedMs };
}

test.each([
  { kind: 'near', wayMs: 1, workMs: 1.5, withinMs: 2_000 },
  { kind: 'near, of slow work', wayMs: 1, workMs: 8, withinMs: 4_000 },
  { kind: 'distant', wayMs: 50, workMs: 3, withinMs: 4_000 },
])('10,000 keys take seconds, and no other writer waits long, where etcd is $kind', ({ withinMs, ...etcd }) => {
  const { totalMs, blockedMs } = writeAll(etcd);
  expect(totalMs).toBeLessThan(withinMs);
  // What others then wait for us is no more than about what an answer takes without us.
  expect(blockedMs).toBeLessThanOrEqual(Math.max(etcd.wayMs, etcd.workMs / 4) * 2);
});

test('transactions overlap only where the way to etcd is long', () => {
  const [near, distant] = [new WritePace(), new WritePace()];
  for (let count = 0; count < 60; count++) {
    answerOf(near, { wayMs: 1, workMs: 1 });
    answerOf(distant, { wayMs: 50, workMs: 3 });
  }
  expect([near.atOnce, distant.atOnce]).toEqual([1, 4]);
  expect(distant.share).toBe(1);
});

test('beside more load the transactions become small and rare, and recover after it', () => {
  const pace = new WritePace();
  const quiet = { wayMs: 2, workMs: 1 };
  for (let count = 0; count < 30; count++) answerOf(pace, quiet);
  expect(pace.restMs).toBeLessThan(4);
  for (let count = 0; count < 20; count++) answerOf(pace, { wayMs: 30, workMs: 20 });
  expect(pace.share).toBe(1 / 4);
  expect(pace.restMs).toBe(50);
  // One lost connection does not count for long.
  pace.answered(60_000);
  for (let count = 0; count < 40; count++) answerOf(pace, quiet);
  expect(pace.share).toBeGreaterThan(0.5);
  expect(pace.restMs).toBeLessThan(4);
});
