import type { ClusterSpec, LastDone } from '@etcd-ops/bus';
import { expect, test, vi } from 'vitest';
import { orError, workingFor } from '@etcd-ops/core';
import { awaitFull } from './await-full.ts';

const SNAPSHOT_MS = 600_000;
const cluster = { name: 'prod', timeouts: { snapshotMs: SNAPSHOT_MS }, snapshots: {} } as ClusterSpec;

/** Each request ends at once as the next of `ends` says: with a revision, with the code of a failure, or never. */
async function outcomeOf(...ends: (number | string | undefined)[]) {
  let [nowMs, asked] = [0, 0];
  let last: LastDone | undefined;
  const ask = async (): Promise<string> => {
    const end = ends[Math.min(asked++, ends.length - 1)];
    const summary = typeof end === 'number' ? { revision: end } : { failure: { code: end } };
    if (end !== undefined) {
      last = { taskId: String(asked), ok: typeof end === 'number', summary } as unknown as LastDone;
    }
    return 'accepted';
  };
  const newest = async (): Promise<LastDone | undefined> => last;
  const clock = { now: () => nowMs, sleep: async (ms: number) => void (nowMs += ms) };
  const options = { cluster, head: 7, signal: new AbortController().signal, clock };
  const outcome = await awaitFull(
    { ask, newest, newestUnlessBusy: newest, readAttempt: async () => undefined },
    options,
  ).catch((error: unknown) => error);
  return { outcome, asked, isPrompt: nowMs < 60_000 };
}

test('a task that waits for its store ends the wait with the failure of the store', async () => {
  let nowMs = 0;
  const clock = { now: () => nowMs, sleep: async (ms: number) => void (nowMs += ms) };
  const newest = async () => undefined;
  const readAttempt = async () =>
    ({
      failure: { code: 'STORE_UNREACHABLE', message: 'away' },
      waitingFor: { reason: 'store', message: '', since: '' },
    }) as const;
  const tasks = { ask: async () => 'busy', newest, newestUnlessBusy: newest, readAttempt };
  const options = { cluster, head: 7, signal: new AbortController().signal, clock };
  await expect(awaitFull(tasks, options)).rejects.toMatchObject({ code: 'STORE_UNREACHABLE' });
  expect(Math.round(nowMs / 60_000)).toBe(2);
});

test('a task that failed ends the wait with its reason', async () => {
  expect(await outcomeOf('PROOF_FAILED')).toMatchObject({
    outcome: { code: 'PROOF_FAILED' },
    asked: 1,
    isPrompt: true,
  });
});

test('a task that was given up for a fork is requested again, but not for ever', async () => {
  expect(await outcomeOf('CLUSTER_FORKED', 7)).toMatchObject({ outcome: { ok: true }, asked: 2 });
  expect(await outcomeOf('CLUSTER_FORKED')).toMatchObject({
    outcome: { code: 'CLUSTER_FORKED', remedy: expect.stringContaining('members --hash') },
    asked: 3,
    isPrompt: true,
  });
});

test('a task that never ends is awaited no longer than a snapshot may take', async () => {
  expect(await outcomeOf(undefined)).toMatchObject({ outcome: { code: 'ETCD_TIMEOUT' }, asked: 1, isPrompt: false });
});

test.for([
  ['routine', { code: 'SPOOL_FULL', remedy: 'Make room.' }],
  ['repair', { ok: true }],
] as const)(
  'a wait for %s shows the attempts of a routine full without space, and ends with %j',
  async ([purpose, end]) => {
    const failure = { code: 'SPOOL_FULL', message: 'full', remedy: 'Make room.', facts: { purpose: 'routine' } };
    const ends = [undefined, undefined, { taskId: '1', summary: { failure } }, { taskId: '2', ok: true, summary: {} }];
    const newest = async () => ends.shift() as LastDone | undefined;
    const tasks = {
      ask: async () => 'accepted',
      newest,
      newestUnlessBusy: newest,
      readAttempt: async () => ({ failure }),
    };
    const onFailedAttempt = vi.fn<() => void>();
    const options = { cluster, head: undefined, signal: new AbortController().signal, onFailedAttempt };
    expect(await orError(() => workingFor(purpose, () => awaitFull(tasks, options)))).toMatchObject(end);
    expect(onFailedAttempt).toHaveBeenCalledWith(failure);
  },
);
