import { LiveMoment, type LiveMomentOptions } from '@etcd-ops/etcd-client';
import type { Etcd3, IRangeRequest } from 'etcd3';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import type { LiveUsageQuery, Usage } from '../browse/schemas/usage.ts';
import { KeySizes } from './key-sizes.ts';
import type { LiveEtcd } from './live-etcd.ts';
import { LiveUsage } from './live-usage.ts';

const PAGE_MS = 200;
const TOP: LiveUsageQuery = { by: 'key', node: '', limit: 10 };

beforeEach(() => void vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date', 'performance'] }));
afterEach(() => void vi.useRealTimers());

/** An etcd with 5,000 keys of 100 bytes below `a/`, and one of 1,000 bytes below `b/`. Each page takes `PAGE_MS`. */
function slowEtcd() {
  const pairs = Array.from({ length: 5_000 }, (_, index) => [`a/${1_000 + index}`, 94] as [string, number]);
  const kvs = [...pairs, ['b/1', 997] as const].map(([key, bytes]) => ({
    key: Buffer.from(key),
    value: Buffer.alloc(bytes),
    lease: '0',
  }));
  const state = { revision: 7, compacted: 0, failure: '', pages: [] as { atMs: number; limit: number }[] };
  const range = async ({ key, limit, revision }: IRangeRequest): Promise<object> => {
    state.pages.push({ atMs: Date.now(), limit: Number(limit) });
    await new Promise((resolve) => setTimeout(resolve, PAGE_MS));
    if (Number(revision) < state.compacted) throw new Error('mvcc: required revision has been compacted');
    if (state.failure !== '') throw new Error(state.failure);
    const rest = kvs.filter((pair) => pair.key.compare(key!) >= 0);
    return { kvs: rest.slice(0, Number(limit)), more: rest.length > Number(limit), count: rest.length };
  };
  const moment = async (revision: number, pacing: LiveMomentOptions): Promise<LiveMoment> => {
    const facts = { source: 'test', revision, compactRevision: 1, leasesUnknown: [], warnings: [] };
    return new LiveMoment({ kv: { range } } as unknown as Etcd3, facts, pacing);
  };
  const usage = new LiveUsage({ revision: async () => state.revision, moment } as unknown as LiveEtcd);
  const measure = async (query: Partial<LiveUsageQuery> = {}, forMs = 20_000): Promise<Usage> =>
    (await Promise.all([usage.measure({ ...TOP, ...query }), vi.advanceTimersByTimeAsync(forMs)]))[0];
  return { state, measure };
}

test('measures every key in small pages, and leaves etcd idle for two thirds of the time', async () => {
  const { state, measure } = slowEtcd();
  expect(await measure()).toMatchObject({
    revision: 7,
    total: { keys: 5_001, bytes: 501_000 },
    parts: [
      { name: 'a/', keys: 5_000, bytes: 500_000 },
      { name: 'b/', keys: 1, bytes: 1_000 },
    ],
  });
  expect(Math.max(...state.pages.map(({ limit }) => limit))).toBe(200);
  const distances = state.pages.slice(1).map(({ atMs }, index) => atMs - state.pages[index]!.atMs);
  expect(Math.min(...distances)).toBeGreaterThanOrEqual(3 * PAGE_MS - 1);
});

test('other levels come from the same read, until a new one is requested or the sizes expire', async () => {
  const { state, measure } = slowEtcd();
  const { asOf, parts } = await measure();
  const pages = state.pages.length;
  const level = await measure({ node: parts[0]!.node!, notBefore: asOf! });
  expect(level).toMatchObject({ asOf, total: { keys: 5_000, bytes: 500_000 }, more: 4_990 });
  expect(state.pages).toHaveLength(pages);
  await measure({}, 11 * 60_000);
  expect(state.pages).toHaveLength(2 * pages);
  await measure({ notBefore: asOf! });
  expect(state.pages).toHaveLength(3 * pages);
});

test('continues at the newest revision after a compaction, and then names no revision', async () => {
  const { state, measure } = slowEtcd();
  const { asOf, progress } = await measure({ wait: 'briefly' }, 2_000);
  expect(progress!.keys).toBeGreaterThan(0);
  Object.assign(state, { revision: 9, compacted: 9 });
  const usage = await measure({ notBefore: asOf! });
  expect([usage.asOf, usage.total.keys, usage.revision]).toEqual([asOf, 5_001, undefined]);
});

test('reports a failure between two requests, instead of reading again', async () => {
  const { state, measure } = slowEtcd();
  const { asOf } = await measure({ wait: 'briefly' }, 1_000);
  state.failure = 'etcdserver: no leader';
  await vi.advanceTimersByTimeAsync(1_000);
  state.failure = '';
  await expect(measure({ notBefore: asOf! }, 0)).rejects.toMatchObject({ code: 'ETCD_NO_LEADER' });
  expect((await measure({ notBefore: asOf! })).total.keys).toBe(5_001);
});

test('stops reading when no request waits for the result', async () => {
  const { state, measure } = slowEtcd();
  await measure({ wait: 'briefly' }, 60_000);
  const abandoned = state.pages.splice(0).length;
  await measure();
  expect(abandoned).toBeLessThan(state.pages.length);
});

test('refuses more keys than the table may hold', () => {
  const sizes = new KeySizes(20);
  for (const key of ['a1', 'a2']) sizes.add(Buffer.from(key), 1_000);
  expect(() => sizes.add(Buffer.from('a3'), 0)).toThrow('cannot be measured');
});
