import type { Timeline } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { judgeSafety, lastTest } from './judge-safety.ts';

const ALL_TRUE = { chain: 'yes', history: 'yes', keys: 'yes', records: 'yes', etcd: 'yes', alerts: 'yes' } as const;
const CALM = { invariants: ALL_TRUE, problems: 0, isAsking: false };

test('only evidence without a problem makes a cluster well', () => {
  expect(judgeSafety(CALM)).toBe('well');
  expect(judgeSafety({ ...CALM, problems: 2 })).toBe('warned');
  expect(judgeSafety({ ...CALM, isAsking: true })).toBe('asking');
  expect(judgeSafety({ ...CALM, invariants: undefined })).toBe('unknown');
});

test.for(['chain', 'history', 'etcd'])('without evidence of %s, the state is unknown, also beside a warning', (id) => {
  const invariants = { ...ALL_TRUE, [id]: 'unknown' } as const;
  for (const problems of [0, 1]) expect(judgeSafety({ ...CALM, invariants, problems })).toBe('unknown');
});

test.for(Object.keys(ALL_TRUE))('a broken invariant %s is a risk', (id) => {
  expect(judgeSafety({ ...CALM, invariants: { ...ALL_TRUE, [id]: 'no' } })).toBe('at-risk');
});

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
