import { expect, test } from 'vitest';
import { EtcdOpsError, type SpecificCode } from '../../base/errors.ts';
import { MemoryStore } from '../../operations/copy/testing/two-stores.ts';
import { faultyStore, type FaultyStore } from '../../storage/testing/faulty-store.ts';
import { ListingCache } from './listing-cache.ts';

const FRESH = { others: 0 };

/** Makes the next listing of the store fail with this code. Later listings succeed. */
function failOnce(store: FaultyStore, code: SpecificCode): void {
  store.faults.push({ call: 'list', nth: 1, kind: 'before', error: new EtcdOpsError(code, { message: code }) });
}

async function outcomesOf(views: readonly Promise<unknown>[]): Promise<string[]> {
  const results = await Promise.allSettled(views);
  return results.map((result) => (result.status === 'fulfilled' ? 'listed' : (result.reason as EtcdOpsError).code));
}

test.each(['STORE_UNREACHABLE', 'STORE_BUSY'] as const)(
  'callers that waited for a listing that failed with %s get its error, and the next caller lists again',
  async (code) => {
    const store = faultyStore(new MemoryStore());
    const cache = new ListingCache(store, 'shop');
    failOnce(store, code);
    expect(await outcomesOf([cache.view(FRESH), cache.view(FRESH), cache.view(FRESH)])).toEqual([code, code, code]);
    expect(store.calls).toEqual(['list shop/']);
    expect(await outcomesOf([cache.view(FRESH)])).toEqual(['listed']);
  },
);

const OTHER_CALLS = {
  probe: (cache: ListingCache) => cache.probe([], undefined, new AbortController().signal),
  listFrom: (cache: ListingCache) => cache.listFrom({ timeline: 1, first: 1 }),
};

test.each(['probe', 'listFrom'] as const)('%s and view share an outage, whichever of them finds it', async (name) => {
  const store = faultyStore(new MemoryStore());
  const cache = new ListingCache(store, 'shop');
  await cache.view(FRESH);
  const [view, other] = [() => cache.view(FRESH), () => OTHER_CALLS[name](cache)];
  for (const calls of [
    [view, other],
    [other, view],
  ]) {
    failOnce(store, 'STORE_UNREACHABLE');
    expect(await outcomesOf(calls.map((call) => call()))).toEqual(['STORE_UNREACHABLE', 'STORE_UNREACHABLE']);
  }
  expect(await outcomesOf([other(), view()])).toEqual(['listed', 'listed']);
});

test.each(['CANCELLED', 'STORE_DENIED'] as const)('%s fails only the caller whose listing it ended', async (code) => {
  const store = faultyStore(new MemoryStore());
  const cache = new ListingCache(store, 'shop');
  failOnce(store, code);
  expect(await outcomesOf([cache.view(FRESH), cache.view(FRESH)])).toEqual([code, 'listed']);
});

test('a caller that accepts the cached listing gets it during an outage', async () => {
  const store = faultyStore(new MemoryStore());
  const cache = new ListingCache(store, 'shop');
  await cache.view(FRESH);
  failOnce(store, 'STORE_UNREACHABLE');
  expect(await outcomesOf([cache.view(FRESH), cache.view({ others: 60_000 })])).toEqual([
    'STORE_UNREACHABLE',
    'listed',
  ]);
});
