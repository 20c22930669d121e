import type { ClusterSpec } from '@etcd-ops/bus';
import { EtcdOpsError, type ObjectStore } from '@etcd-ops/core';
import { ManualClock } from '@etcd-ops/core/testing';
import { Pace } from '@etcd-ops/service-kit';
import { useRealTimeouts } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { awaitStore, tryListRepository } from './absent-store.ts';

useRealTimeouts();

/** A store whose listings are empty, and end when `answer` does. */
function stage(answer: (prefix: string, clock: ManualClock) => Promise<void>) {
  const clock = new ManualClock();
  const counts = { listings: 0, successes: 0 };
  const store = {
    async *list(prefix: string) {
      counts.listings++;
      await answer(prefix, clock);
      counts.successes++;
      yield* [];
    },
  } as unknown as ObjectStore;
  const successesOf = (asked: ObjectStore): number => (asked === store ? counts.successes : 0);
  const context = { clock, openStore: async () => store, successesOf };
  const toolsOf = (name: string) => ({ context, spec: { name } as ClusterSpec, signal: new AbortController().signal });
  return { clock, counts, toolsOf };
}

test('a store that answers nothing is absent after eight seconds', async () => {
  const { clock, toolsOf } = stage(() => new Promise(() => {}));
  let result: unknown;
  void tryListRepository(toolsOf('prod')).then((found) => (result = found));
  await clock.advance(7_999);
  expect(result).toBeUndefined();
  await clock.advance(1);
  expect(result).toMatchObject({ code: 'STORE_UNREACHABLE' });
});

test('a long listing is awaited while the store answers a small one', async () => {
  const { clock, toolsOf } = stage((prefix, time) => time.sleep(prefix.endsWith('/writer/') ? 100 : 60_000));
  const names = tryListRepository(toolsOf('prod'));
  await clock.advance(60_000);
  expect(await names).toMatchObject({ newestTimeline: 0 });
});

test('clusters that wait in the queue of a busy store neither take it for absent nor add probes', async () => {
  let queue = Promise.resolve();
  const { clock, counts, toolsOf } = stage((_, time) => (queue = queue.then(() => time.sleep(1_000))));
  const all = Promise.all(Array.from({ length: 40 }, (_, index) => tryListRepository(toolsOf(`c${index}`))));
  await clock.advance(120_000);
  expect((await all).filter((names) => names instanceof Error)).toEqual([]);
  expect(counts.listings).toBe(40);
});

test('the clusters of a watcher take turns in asking an absent store, and all see its return', async () => {
  const { clock, counts, toolsOf } = stage(async (_, time) => {
    if (time.now() < 60_000) throw new EtcdOpsError('STORE_UNREACHABLE', { message: 'refused' });
  });
  const later = new Pace({ periodMs: 1_000, clock, monotonicMs: () => clock.now(), isSaturated: () => false });
  const all = Promise.all(Array.from({ length: 40 }, (_, index) => awaitStore({ ...toolsOf(`c${index}`), later })));
  await clock.advance(60_000);
  expect(counts.listings).toBeLessThanOrEqual(60);
  await clock.advance(45_000);
  expect(await all).not.toContain(false);
});
