import type { Timeline } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { lastTest } from './last-test.ts';

const [EARLY, LATE] = ['2027-01-01T00:00:00Z', '2027-01-02T00:00:00Z'];
const fullsWith = (verdict: 'failed' | 'unreadable', provedAt: string): Timeline['fulls'] => [
  { timeline: 1, revision: 5, bytes: 1, isProven: false, proofs: [{ proof: 'chain', verdict, provedAt }] },
];

test.for(['failed', 'unreadable'] as const)('a test that is %s counts until a later one passes', (verdict) => {
  const afterPass = { provedAt: EARLY, fulls: fullsWith(verdict, LATE) };
  expect(lastTest({ verdict: 'ok', at: EARLY }, afterPass).outcome).toBe(verdict);
  expect(lastTest({ verdict: 'ok', at: LATE }, { fulls: fullsWith(verdict, EARLY) }).outcome).toBe('passed');
});

test('a test without a result has not passed', () => {
  expect(lastTest(undefined, { fulls: [] }).outcome).toBe('none');
  expect(lastTest(undefined, { fulls: [], isProofUnknown: true }).outcome).toBe('unreadable');
  expect(lastTest({ verdict: 'open', at: LATE }, { fulls: [] }).outcome).toBe('open');
});
