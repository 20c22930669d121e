import { addAbortListener } from 'node:events';
import type { ObjectStore } from '@etcd-ops/core';
import { cancelled } from '@etcd-ops/service-kit';
import type { WriterFence } from './writer-fence.ts';

/**
 * Wraps a store so that each write and deletion first waits for `WriterFence.admit`. That check fails on a cloned host, or on a host that
 * was reverted to an older disk image. `fenceOf` returns the `WriterFence` of the repository that holds a key, if any. The wrapper also
 * adds a counter and a nonce to the daemon's own writer record (`fence.key`), so that the daemon can later tell whether it wrote that
 * record.
 */
export function fencedStore(store: ObjectStore, fenceOf: (key: string) => WriterFence | undefined): ObjectStore {
  const admit = async (key: string, signal?: AbortSignal): Promise<void> => {
    // Concurrent writes wait for the same check. Cancelling one write therefore ends only that write's wait, and the check keeps running.
    const aborted = Promise.withResolvers<never>();
    using _ = signal && addAbortListener(signal, () => aborted.reject(cancelled(signal.reason)));
    await Promise.race([fenceOf(key)?.admit(), aborted.promise]);
  };
  const guarded: Pick<ObjectStore, 'put' | 'putFile' | 'putStream' | 'delete'> = {
    async put(key, body, options) {
      await admit(key, options?.signal);
      const fence = fenceOf(key);
      return await store.put(key, key === fence?.key ? await fence.stamp(body) : body, options);
    },
    async putFile(key, path, options) {
      await admit(key, options?.signal);
      await store.putFile(key, path, options);
    },
    async putStream(key, source, options) {
      await admit(key, options?.signal);
      return await store.putStream(key, source, options);
    },
    async delete(keys) {
      for (const fence of new Set(keys.map(fenceOf))) await fence?.admit();
      await store.delete(keys);
    },
  };
  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(Object.hasOwn(guarded, name) ? guarded : target, name);
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
}
