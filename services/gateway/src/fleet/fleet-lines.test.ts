import type { Bus } from '@etcd-ops/bus';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { FleetLines } from './fleet-lines.ts';

beforeEach(() => void vi.useFakeTimers({ toFake: ['performance', 'setTimeout'] }));
afterEach(() => void vi.useRealTimers());

test('answers the last listing while it reads the next one, but no old one', async () => {
  const asked: PromiseWithResolvers<string>[] = [];
  const request = async (): Promise<object> => {
    const answer = Promise.withResolvers<string>();
    asked.push(answer);
    const text = await answer.promise;
    return { string: () => text };
  };
  const lines = new FleetLines({ nc: { request } } as unknown as Bus);
  const answer = (second: number): void =>
    asked.at(-1)!.resolve(JSON.stringify({ at: `2026-12-20T03:00:0${second}Z`, total: 0, clusters: [] }));
  const secondOf = async (reading: ReturnType<FleetLines['read']>): Promise<number> =>
    new Date((await reading).atMs).getUTCSeconds();

  const [first, second] = [lines.read(), lines.read()];
  answer(1);
  expect([await secondOf(first), await secondOf(second), asked.length]).toEqual([1, 1, 1]);
  vi.advanceTimersByTime(3_000);
  expect([await secondOf(lines.read()), await secondOf(lines.read()), asked.length]).toEqual([1, 1, 2]);
  answer(2);
  await vi.waitFor(async () => expect(await secondOf(lines.read())).toBe(2), 60_000);
  vi.advanceTimersByTime(3_000);
  await lines.read();
  asked.at(-1)!.reject(new Error('no restorer'));
  vi.advanceTimersByTime(8_000);
  const late = lines.read();
  asked.at(-1)!.reject(new Error('no restorer'));
  await expect(late).rejects.toMatchObject({ code: 'BUS_UNREACHABLE' });
});

test('reads a thousand clusters less often than a few', async () => {
  const schedules = { full: '@daily', timezone: 'UTC', deltaPeriodMs: 0, gcPeriodMs: 1 };
  const line = { cluster: 'prod', last: {}, schedules, failures: [] };
  const text = JSON.stringify({
    at: '2026-12-20T03:00:00Z',
    total: 1_000,
    clusters: Array.from({ length: 1_000 }, () => line),
  });
  const request = vi.fn<() => Promise<object>>(async () => ({ string: () => text }));
  const lines = new FleetLines({ nc: { request } } as unknown as Bus);
  const asked: number[] = [];
  for (const pauseMs of [0, 3_000, 2_000]) {
    vi.advanceTimersByTime(pauseMs);
    await lines.read();
    asked.push(request.mock.calls.length);
  }
  expect(asked).toEqual([1, 1, 2]);
});
