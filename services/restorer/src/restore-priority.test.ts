import { ManualClock } from '@etcd-ops/core/testing';
import { expect, test } from 'vitest';
import { RestorePriority } from './restore-priority.ts';

test('scheduled work yields to restores, but for a minute at most', () => {
  const clock = new ManualClock();
  const priority = new RestorePriority(clock);
  const proof = { cause: 'schedule' } as const;
  using _slow = priority.noteRestore();
  expect(priority.obstacleOf(proof)?.reason).toBe('restore');
  expect(priority.obstacleOf({ cause: 'request' })).toBeUndefined();
  clock.skip(60_000);
  const next = priority.noteRestore();
  expect(priority.obstacleOf(proof)).toBeUndefined();
  expect(priority.obstacleOf({ ...proof })?.reason).toBe('restore');
  next[Symbol.dispose]();
  expect(priority.obstacleOf({ ...proof })).toBeUndefined();
});
