import { expect, test } from 'vitest';
import { judgeProofs } from './judge-repository.ts';

test.for([
  [7, []],
  [60, ['not-proven']],
] as const)('a proof that is dated %i minutes ahead has the problems %j', ([minutes, ids]) => {
  const nowMs = Date.UTC(2026, 10, 20);
  const problems = judgeProofs({ proven: { timeMs: nowMs + minutes * 60_000 }, failedProof: undefined }, { nowMs });
  expect(problems.map(({ id }) => id)).toEqual(ids);
});
