import { expect, test } from 'vitest';
import { standingAttempt } from './standing-attempt.ts';

test.each([
  { minutes: 1, attempts: 0, shown: 1 },
  { minutes: 6, attempts: 0, shown: 0 },
  { minutes: 6, attempts: 1, shown: 1 },
])(
  'a wait for the store that was recorded $minutes minutes ago, after $attempts attempts',
  ({ minutes, attempts, shown }) => {
    const updatedAt = new Date(Date.now() - minutes * 60_000).toISOString();
    const failure = { code: 'STORE_UNREACHABLE', message: 'away' };
    const waitingFor = { reason: 'store', message: 'away', since: updatedAt };
    const record = { version: 1 as const, taskId: 't', attempts, released: 1, failure, waitingFor, updatedAt };
    expect(standingAttempt('full', record)).toHaveLength(shown);
  },
);

test.each([
  { code: 'WORKER_VANISHED', attempts: 1, shown: 0 },
  { code: 'WORKER_VANISHED', attempts: 2, shown: 1 },
  { code: 'STORE_FAILED', attempts: 1, shown: 1 },
])('$code after $attempts attempts', ({ code, attempts, shown }) => {
  const record = { version: 1 as const, taskId: 't', attempts, released: 0, updatedAt: new Date().toISOString() };
  expect(standingAttempt('delta', { ...record, failure: { code, message: 'ended' } })).toHaveLength(shown);
});
