import { expect, test } from 'vitest';
import { emptyTotals, judge } from './test-totals.ts';

test.each([
  { reason: 'no etcd below .tools or on PATH', usual: false, release: false },
  { reason: 'no nats-server below .tools or on PATH', usual: false, release: false },
  { reason: 'no etcd 3.7 below .tools or on PATH', usual: true, release: false },
  { reason: 'a reason that nobody has thought of', usual: true, release: false },
  { reason: 'a real node needs conntrack', usual: true, release: true },
  { reason: 'no containerd on PATH', usual: true, release: true },
])('a skip for "$reason" is green: $usual, and for a release: $release', ({ reason, usual, release }) => {
  const totals = { ...emptyTotals, state: 'finished', passed: 9, skipped: 1, skips: [{ test: 'a', reason }] } as const;
  expect([judge(totals, 0).green, judge(totals, 0, { isRelease: true }).green]).toEqual([usual, release]);
});
