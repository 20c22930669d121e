import type { ClusterMember } from '@etcd-ops/http-api';
import { expect, test } from 'vitest';
import { withLastAnswers } from './last-answers.ts';

const [EARLY, LATE] = ['2026-12-20T03:00:00.000Z', '2026-12-20T03:01:30.000Z'];
const UP: ClusterMember = { name: 'a', answers: true, isLeader: false, isLearner: false };
const DOWN = { ...UP, answers: false };

test('a silent member keeps the latest time at which anybody heard of it', () => {
  const fallen = withLastAnswers([DOWN], { members: [UP], seenAt: LATE });
  expect(fallen).toEqual([{ ...DOWN, answeredAt: LATE }]);
  expect(withLastAnswers([DOWN], { members: fallen, seenAt: '2026-12-20T03:09:00.000Z' })).toEqual(fallen);
  expect(withLastAnswers(fallen, { members: [UP], seenAt: EARLY })).toEqual(fallen);
  expect(withLastAnswers([UP], { members: fallen })).toEqual([UP]);
  expect(withLastAnswers([DOWN], undefined)).toEqual([DOWN]);
});
