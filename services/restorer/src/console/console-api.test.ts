import { useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test, vi } from 'vitest';
import { ReadSessions, type ReadSessionsOptions } from '../reads/read-sessions.ts';
import { createLiveApi } from './console-api.ts';
import type { LiveClusters } from './live-clusters.ts';

/** Asks for a late answer from a running cluster, and for the same page again, as after a lost message. */
async function askTwice(call: 'write' | 'tree'): Promise<PromiseSettledResult<object>[]> {
  vi.useFakeTimers();
  try {
    const ops = { maxPayloadBytes: 64 * 1024 };
    await using sessions = new ReadSessions({ ops, concurrencyMax: 1 } as unknown as ReadSessionsOptions);
    const late = Promise.withResolvers<object>();
    const clusters = { answer: () => late.promise } as unknown as LiveClusters;
    const { signal } = new AbortController();
    const begun = createLiveApi(sessions, clusters).handler(
      { cluster: 'prod', call },
      { signal, body: {}, isPlain: true, subject: 'live' },
    );
    await vi.advanceTimersByTimeAsync(3_000);
    const [id = '', number] = ((await begun) as { next: string }).next.split('.').slice(-2);
    late.resolve({ answer: 'done' });
    const askForPage = async (): Promise<PromiseSettledResult<object>[]> =>
      await Promise.allSettled([sessions.page(id, Number(number))]);
    return [...(await askForPage()), ...(await askForPage())];
  } finally {
    vi.useRealTimers();
  }
}

test('the late answer to a change of a running cluster can be asked for again', async () => {
  useRealTimeouts();
  const [first, again] = await askTwice('write');
  expect(first).toMatchObject({ value: { parts: [{}] } });
  expect(again).toEqual(first);
  expect(await askTwice('tree')).toMatchObject([{ status: 'fulfilled' }, { status: 'rejected' }]);
});
