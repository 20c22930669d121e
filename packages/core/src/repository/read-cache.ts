import { orError } from '../base/errors.ts';
import { fetchAll } from '../base/prefetch.ts';
import type { ObjectStore, ReadOptions } from '../storage/common/object-store.ts';
import { parseObjectKey, type ParsedKey } from './keys/object-key.ts';

const MEBIBYTE = 1024 * 1024;
/**
 * The limits of a cache. `total` limits its memory, and `object` limits the size of one cached read. If part of an object of up to `whole`
 * bytes is requested, the entire object is downloaded, because that is cheaper than a second request. For a local store, the kernel caches
 * the files, so this cache only avoids reopening small files.
 */
const REMOTE_BYTES_MAX = { total: 32 * MEBIBYTE, object: 16 * MEBIBYTE, whole: 4 * MEBIBYTE };
const LOCAL_BYTES_MAX = { total: 8 * MEBIBYTE, object: 64 * 1024, whole: 64 * 1024 };
/** Each entry is assumed to take this much memory beside its content. */
const ENTRY_BYTES = 256;
/** A full cache is emptied at this age. Otherwise a long-running web console could never cache newer objects. */
const RENEW_AFTER_MS = 10 * 60_000;
/** Objects of these kinds are never replaced under their name. */
const IMMUTABLE = new Set<ParsedKey['kind'] | undefined>(['full', 'delta', 'leases', 'summary', 'facts', 'proof']);

/**
 * Caches objects as they are stored, so encrypted objects stay encrypted. A full cache adds nothing until `RENEW_AFTER_MS` empties it.
 * Single entries are never evicted, because a restore reads the same backups several times in the same order. If they do not all fit,
 * evicting the oldest entry would always remove the entry that is needed next.
 */
export class ReadCache {
  readonly #reads = new Map<string, Promise<Buffer | undefined>>();
  #bytes = 0;
  #emptiedAtMs = performance.now();

  /** Returns the cached bytes. The result is undefined if the bytes were never read, or if the read failed or was cancelled. */
  find(name: string): Promise<Buffer | undefined> | undefined {
    return this.#reads.get(name);
  }

  /** Reserves memory for an entry, and returns whether enough was available. */
  reserve(bytes: number, totalMax: number): boolean {
    if (this.#bytes + bytes + ENTRY_BYTES > totalMax) {
      if (performance.now() - this.#emptiedAtMs < RENEW_AFTER_MS) return false;
      this.#reads.clear();
      [this.#bytes, this.#emptiedAtMs] = [0, performance.now()];
    }
    this.#bytes += bytes + ENTRY_BYTES;
    return true;
  }

  /** Caches a read that is still in progress, so that other readers can wait for it. The caller must have reserved the memory. */
  async keep(name: string, reading: Promise<Buffer>): Promise<Buffer> {
    this.#reads.set(
      name,
      reading.catch(() => undefined),
    );
    return await reading;
  }
}

/**
 * Returns a view of a store that caches immutable objects in memory, up to a limit. The view does not notice when a cached object is
 * damaged or removed in the store. A store that already has a cache is returned unchanged.
 */
export function withReadCache(store: ObjectStore, cache = new ReadCache()): ObjectStore {
  // Only a cached view has `preload`.
  if (store.preload !== undefined) return store;
  const limits = store.localPath === undefined ? REMOTE_BYTES_MAX : LOCAL_BYTES_MAX;
  const nameOf = (key: string): string => `${store.description} ${key}`;
  const reserve = (bytes: number): boolean => bytes <= limits.object && cache.reserve(bytes, limits.total);

  /** Returns the whole object if it is cached, or worth caching. */
  const getWhole = async (key: string, { offset, length, objectBytes, ...options }: ReadOptions) => {
    const name = nameOf(key);
    const earlierRead = cache.find(name);
    // Await only if the object has been requested before. Otherwise this read must be registered synchronously, so that concurrent readers
    // share one request.
    const cached = earlierRead && (await earlierRead);
    // Without the object's size, no memory can be reserved for it.
    if (cached !== undefined || objectBytes === undefined) return cached;
    // Read the whole object if all of it was requested, or if it is small.
    const isWorthWholeRead = (offset ?? length) === undefined || length === objectBytes || objectBytes <= limits.whole;
    if (!isWorthWholeRead || !reserve(objectBytes)) return undefined;
    return await cache.keep(name, store.get(key, { ...options, objectBytes, bytesMax: objectBytes }));
  };

  // Results are copies, because the caller owns them and may free their memory.
  const get: ObjectStore['get'] = async (key, options = {}) => {
    if (!isImmutable(key)) return await store.get(key, options);
    const { offset, length, bytesMax = Infinity } = options;
    const name = `${nameOf(key)} ${offset} ${length}`;
    // Take the range from the whole object if possible, and otherwise from an earlier read of exactly this range.
    const cached = (await getWhole(key, options))?.subarray(offset).subarray(0, length) ?? (await cache.find(name));
    if (cached !== undefined && cached.length <= bytesMax) return Buffer.from(cached);
    const bytes = await store.get(key, options);
    return reserve(bytes.length) ? Buffer.from(await cache.keep(name, Promise.resolve(bytes))) : bytes;
  };

  // Streams are cached only for whole objects of a remote store.
  async function* stream(key: string, options: ReadOptions = {}): AsyncGenerator<Buffer> {
    const { offset, length, objectBytes = Infinity } = options;
    const isCacheable = store.localPath === undefined && (offset ?? length) === undefined && isImmutable(key);
    const cached = isCacheable ? await cache.find(nameOf(key)) : undefined;
    if (cached !== undefined) return yield Buffer.from(cached);
    if (!isCacheable || !reserve(objectBytes)) return yield* store.stream(key, options);
    const copy = Buffer.allocUnsafe(objectBytes);
    let bytes = 0;
    for await (const chunk of store.stream(key, options)) {
      if (bytes < objectBytes) chunk.copy(copy, bytes);
      bytes += chunk.length;
      yield chunk;
    }
    // Cache the copy only if the object had the expected size.
    if (bytes === objectBytes) await cache.keep(nameOf(key), Promise.resolve(copy));
  }

  const preload: ObjectStore['preload'] = async (objects, signal) => {
    // Only small objects are prefetched. For a larger object the transfer takes most of the time, so prefetching would gain little.
    const small = objects.filter(({ key, bytes }) => bytes <= limits.whole && isImmutable(key));
    await fetchAll(
      small,
      ({ key, bytes }, ahead) => orError(() => getWhole(key, { objectBytes: bytes, signal: ahead })),
      {
        signal,
      },
    );
  };

  const overrides: Partial<ObjectStore> = { get, stream, preload };
  // Every other member, including the optional ones, comes from the store itself.
  return new Proxy(store, {
    get(target, name): unknown {
      const member: unknown = Reflect.get(Object.hasOwn(overrides, name) ? overrides : target, name);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });
}

function isImmutable(key: string): boolean {
  return IMMUTABLE.has(parseObjectKey(key)?.kind);
}
