import { expect, test } from 'vitest';
import { describeJob } from './queued-tasks.ts';

test('a job that waits says for what, and advises no command of a host', () => {
  const waitingFor = { reason: 'store', message: 'The store does not answer', since: '2026-11-20T12:00:00.123Z' };
  const failure = {
    code: 'STORE_UNREACHABLE',
    message: 'Timed out',
    remedy: 'Check the network; `etcd-ops check` tests it.',
  };
  expect(describeJob({}, 'Working.')).toBe('Working.');
  expect(describeJob({ waitingFor, failure }, 'Working.')).toMatch(
    /^Waiting since 2026-11-20T12:00:00Z \(store\): The store does not answer\. STORE_UNREACHABLE: Timed out\. Check the network\. `kubectl /,
  );
});
