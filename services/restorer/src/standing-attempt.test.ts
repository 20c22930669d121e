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
