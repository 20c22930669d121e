import { expect, test } from 'vitest';
import { findFenceRule, type FenceEvidence, type FenceKind, type FenceState } from './fence-rules.ts';

const nextState = (kind: FenceKind, state: FenceState, evidence: FenceEvidence): FenceState =>
  findFenceRule(kind, state, evidence)?.to ?? state;

test.for(['free', 'fenced', 'disputing'] as const)('unknown evidence leaves both fences %s', (state) => {
  for (const evidence of [{}, { rows: 'unknown', history: 'unknown' }] as const) {
    expect([nextState('file', state, evidence), nextState('record', state, evidence)]).toEqual([state, state]);
  }
});

const DIVERGED = { history: 'other', isDivergenceNew: true } as const;

test.for<[string, FenceState, FenceEvidence, file: FenceState, record: FenceState]>([
  ['a confirmed divergence', 'free', { ...DIVERGED, rows: 'other' }, 'fenced', 'fenced'],
  ['a single difference', 'free', { rows: 'other', history: 'unknown', isDivergenceNew: true }, 'free', 'free'],
  ['a divergence after a revision bump', 'free', { ...DIVERGED, rows: 'unknown' }, 'free', 'fenced'],
  ['a second process with the same id', 'free', { isIdInUse: true }, 'fenced', 'free'],
  [
    'a divergence from a removed cluster',
    'free',
    { ...DIVERGED, rows: 'other', isOtherRemoved: true },
    'fenced',
    'free',
  ],
  ['the confirmation of the user', 'fenced', { rows: 'other', isLiftedByUser: true }, 'free', 'free'],
  ['a confirmed match', 'fenced', { history: 'same' }, 'free', 'free'],
  ['a single match with a stopped writer', 'fenced', { rows: 'same', isOtherActive: false }, 'fenced', 'free'],
  ['a single match with an active writer', 'fenced', { rows: 'same', isOtherActive: true }, 'fenced', 'fenced'],
  ['a replaced etcd', 'fenced', { isEtcdReplaced: true }, 'free', 'free'],
  [
    'a replaced etcd beside an active writer',
    'fenced',
    { isEtcdReplaced: true, isOtherActive: true },
    'free',
    'fenced',
  ],
  ['a displacement', 'fenced', { rows: 'other', isDisplaced: true }, 'disputing', 'fenced'],
])('the two fences after %s', ([, state, evidence, file, record]) => {
  expect([nextState('file', state, evidence), nextState('record', state, evidence)]).toEqual([file, record]);
});

test('a divergence that is confirmed during a dispute changes the reason, and keeps the dispute', () => {
  const rule = findFenceRule('file', 'disputing', { ...DIVERGED, rows: 'other' });
  expect(rule).toMatchObject({ to: 'disputing', reason: 'diverged' });
});
