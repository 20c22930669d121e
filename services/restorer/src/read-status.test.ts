import { expect, test } from 'vitest';
import { endedFailures } from './read-status.ts';

const failuresOf = (refused: object) =>
  endedFailures([
    ['gc', { version: 1, taskId: 't', finishedAt: '2026-11-20T06:00:00Z', ok: true, summary: { refused } }],
  ]);

test('deletions that the store refused are a failure of a collection that ended as done', () => {
  expect(failuresOf({ count: 12, problems: [{ key: 'k', problem: 'access denied' }] })).toMatchObject([
    { of: 'gc', code: 'STORE_DENIED', message: 'The store refused to delete 12 expired backups: access denied' },
  ]);
  // A run within the pause before the next attempt.
  expect(failuresOf({ count: 12, problems: [] })).toHaveLength(1);
  expect(failuresOf({ count: 0, problems: [] })).toEqual([]);
});
