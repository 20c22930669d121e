import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { withPrefixedCommands } from '../replies/reply-texts.ts';
import { wordUnfinished } from '../replies/unfinished-reply.ts';
import { createLiveApi, createViewsApi } from '../console/console-api.ts';
import type { ReadPart } from './read-parts.ts';
import { ReadSessions, type ReadSessionsOptions } from './read-sessions.ts';
import { createDeletedApi, createReadsApi, createRollbackApi, createUndeleteApi } from './reads-api.ts';

const OPTIONS = { ops: { maxPayloadBytes: 1024 * 1024 }, concurrencyMax: 1 } as unknown as ReadSessionsOptions;
const PLAN = { read: 'undelete', returns: [{ key: 'a' }], leftOut: [], changedMeanwhile: [] };

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Requests a plan that takes `ms`, lets `elapsedMs` pass, and returns the reply. */
async function requestPlan(sessions: ReadSessions, ms: number, wait: boolean, elapsedMs = ms) {
  async function* plan(): AsyncGenerator<ReadPart> {
    await new Promise((resolve) => setTimeout(resolve, ms));
    yield { list: 'returns', entry: { key: 'a' } };
  }
  const reply = sessions.begin('undelete', plan, { wait });
  await vi.advanceTimersByTimeAsync(elapsedMs);
  return (await reply) as Record<string, unknown>;
}

test('with wait, the reply to a slow request is its result', async () => {
  await using sessions = new ReadSessions(OPTIONS);
  expect(wordUnfinished(await requestPlan(sessions, 200_000, true))).toEqual(PLAN);
});

test.each([false, true])(
  'an unfinished reply has no lists, and its command leads to the result (wait: %s)',
  async (wait) => {
    await using sessions = new ReadSessions(OPTIONS);
    const reply = withPrefixedCommands(wordUnfinished(await requestPlan(sessions, 400_000, wait, 280_000)));
    const next = String(reply['next']);
    const [id = '', number] = next.split('.').slice(-2);
    const followed = sessions.page(id, Number(number), { wait: true });
    await vi.advanceTimersByTimeAsync(120_000);
    expect(await followed).toEqual(PLAN);
    expect(reply).toEqual({
      read: 'undelete',
      unfinished: true,
      note: expect.stringMatching(/still running.*do not send the request again/),
      follow: `nats req --raw --timeout 5m ${next} '{"wait":true}'`,
      progress: expect.anything(),
      next,
    });
  },
);

test('every request that can report progress accepts wait, and then has the time for it', async () => {
  await using sessions = new ReadSessions(OPTIONS);
  const unused = undefined as never;
  const others = [createDeletedApi, createUndeleteApi, createRollbackApi, createLiveApi, createViewsApi];
  for (const endpoint of [createReadsApi, ...others].flatMap((create) => create(sessions, unused))) {
    const issues = endpoint.request.safeParse({ wait: true }).error?.issues ?? [];
    expect(
      issues.map(({ code }) => code),
      endpoint.name,
    ).not.toContain('unrecognized_keys');
    expect([endpoint.timeoutOf?.({}), endpoint.timeoutOf?.({ wait: true })]).toEqual([undefined, 290_000]);
  }
});
