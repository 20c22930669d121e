import type { ObjectStore } from '@etcd-ops/core';
import { RecentlyUsed } from './recently-used.ts';

const READS = new RecentlyUsed<Uint8Array>(16 * 1024 * 1024);
/** Each cache entry is assumed to take this much memory in addition to its content. */
const ENTRY_BYTES = 512;

/** Returns a store that answers a repeated `get` from memory. Only for objects that never change, such as deltas and their summaries. */
export function withRememberedReads(store: ObjectStore): ObjectStore {
  const get: ObjectStore['get'] = async (key, options = {}) => {
    const { signal: _, ...part } = options;
    const name = `${store.description} ${key} ${JSON.stringify(part)}`;
    const known = READS.get(name);
    // Copies, because a reader may free the buffer that it gets.
    if (known !== undefined) return Buffer.from(known);
    const bytes = await store.get(key, options);
    READS.set(name, new Uint8Array(bytes), bytes.length + ENTRY_BYTES);
    return bytes;
  };
  return new Proxy(store, {
    get(target, name): unknown {
      const member: unknown = name === 'get' ? get : Reflect.get(target, name);
      return typeof member === 'function' ? member.bind(target) : member;
    },
  });
}
