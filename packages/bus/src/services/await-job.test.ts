import { EtcdOpsError } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import type { JobAnswer } from '../messages/api/job-api.ts';
import { followJob } from './await-job.ts';

/** `answerAt` returns undefined while the services are unreachable. */
function follow(answerAt: (seconds: number) => object | undefined): Promise<unknown> {
  let nowMs = 0;
  const ask = async (): Promise<JobAnswer> => {
    const answer = answerAt(nowMs / 1_000);
    if (answer === undefined) throw new EtcdOpsError('BUS_UNREACHABLE', { message: 'nobody answers' });
    return { kind: 'restore', cluster: 'prod', ...answer } as JobAnswer;
  };
  const clock = { now: () => nowMs, sleep: async (ms: number) => void (nowMs += ms) };
  return followJob(ask, { signal: new AbortController().signal }, clock);
}

test('a long job is awaited, also through short outages', async () => {
  const running = (seconds: number) => (seconds % 200 < 100 ? { state: 'running' } : undefined);
  const done = { state: 'done', summary: { revision: 7 } };
  expect(await follow((seconds) => (seconds < 1_000 ? running(seconds) : done))).toEqual({ revision: 7 });
});

test.each([
  ['has failed', { state: 'failed', failure: { code: 'NO_BACKUP', message: 'none' } }, 'NO_BACKUP'],
  [
    'waits long for its store',
    { state: 'waiting', waitingFor: { reason: 'store' }, failure: { code: 'STORE_UNREACHABLE' } },
    'STORE_UNREACHABLE',
  ],
  ['is forgotten', { state: 'unknown' }, 'BUS_FAILED'],
  ['has lost its services', undefined, 'BUS_UNREACHABLE'],
])('a job that %s ends the wait', async (_, end, code) => {
  await expect(follow((seconds) => (seconds < 5 ? { state: 'running' } : end))).rejects.toMatchObject({ code });
});
