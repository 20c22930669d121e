import { randomBytes } from 'node:crypto';
import { buffer } from 'node:stream/consumers';
import { expect, test, vi } from 'vitest';
import { freeBuffer } from '../base/free-buffer.ts';
import type { ObjectStore, ReadOptions } from '../storage/common/object-store.ts';
import { clusterRecordKey, deltaKey } from './keys/object-key.ts';
import { withReadCache } from './read-cache.ts';

const MEBIBYTE = 1024 * 1024;
const keyOf = (first: number): string => deltaKey({ cluster: 'a', timeline: 1, first, last: first, lastObservedMs: 0 });

/** Returns a cached remote store in which every object has these bytes, with the sizes of the answers that were fetched. */
function cachedStoreOf(body: Buffer): { store: ObjectStore; fetched: number[] } {
  const fetched: number[] = [];
  const get = async (_: string, { offset, length, signal }: ReadOptions = {}): Promise<Buffer> => {
    signal?.throwIfAborted();
    const bytes = Buffer.from(body.subarray(offset).subarray(0, length));
    fetched.push(bytes.length);
    return bytes;
  };
  async function* stream(key: string, options?: ReadOptions): AsyncGenerator<Buffer> {
    yield await get(key, options);
  }
  const inner: Partial<ObjectStore> = { description: 'remote', get, stream };
  return { store: withReadCache(inner as ObjectStore), fetched };
}

test('a small object is fetched once for all its ranges, also if a reader frees what it got', async () => {
  const body = randomBytes(100_000);
  const { store, fetched } = cachedStoreOf(body);
  const read = (range: ReadOptions): Promise<Buffer> => store.get(keyOf(1), { ...range, objectBytes: body.length });
  const ends = await Promise.all([read({ offset: 3, length: 5 }), read({ offset: -7 })]);
  expect(ends).toEqual([body.subarray(3, 8), body.subarray(-7)]);
  freeBuffer(await read({}));
  expect(body.equals(await buffer(withReadCache(store).stream(keyOf(1))))).toBe(true);
  expect(fetched).toEqual([body.length]);
});

test('a stream is kept only if it had the listed size', async () => {
  const body = randomBytes(9);
  const { store, fetched } = cachedStoreOf(body);
  for (const objectBytes of [8, 10, 9, 9]) expect(await buffer(store.stream(keyOf(1), { objectBytes }))).toEqual(body);
  expect(fetched).toEqual([9, 9, 9]);
});

test('preloading fetches small objects for their readers, and leaves large ones', async () => {
  const { store, fetched } = cachedStoreOf(Buffer.alloc(9));
  await store.preload!([9, 5 * MEBIBYTE].map((bytes) => ({ key: keyOf(bytes), bytes })));
  expect(fetched).toEqual([9]);
  await store.get(keyOf(9));
  expect(fetched).toEqual([9]);
});

test('of a large object, only the wanted range is fetched', async () => {
  const { store, fetched } = cachedStoreOf(Buffer.alloc(5 * MEBIBYTE));
  for (const length of [10, 10, 20]) await store.get(keyOf(1), { offset: 0, length, objectBytes: 5 * MEBIBYTE });
  expect(fetched).toEqual([10, 20]);
});

test('a record that may be replaced is fetched each time', async () => {
  const { store, fetched } = cachedStoreOf(Buffer.alloc(9));
  await store.get(clusterRecordKey('a'));
  await store.get(clusterRecordKey('a'));
  expect(fetched).toEqual([9, 9]);
});

test('a cancelled reader does not fail another one of the same object', async () => {
  const { store } = cachedStoreOf(Buffer.alloc(9));
  const reads = [{ signal: AbortSignal.abort() }, {}].map((own) => store.get(keyOf(1), { ...own, objectBytes: 9 }));
  expect((await Promise.allSettled(reads)).map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
});

test('a second pass over a long chain fetches only what had no space, until the cache is renewed', async () => {
  const { store, fetched } = cachedStoreOf(Buffer.alloc(10 * MEBIBYTE));
  const fetchesOf = async (...firsts: number[]): Promise<number> => {
    for (const first of firsts) await store.get(keyOf(first), { objectBytes: 10 * MEBIBYTE });
    return fetched.splice(0).length;
  };
  expect([await fetchesOf(1, 2, 3, 4), await fetchesOf(1, 2, 3, 4)]).toEqual([4, 1]);
  const laterMs = performance.now() + 11 * 60_000;
  using _ = vi.spyOn(performance, 'now').mockReturnValue(laterMs);
  expect(await fetchesOf(4, 4)).toBe(1);
});
