import { addAbortListener } from 'node:events';
import type { ObjectStore } from '@etcd-ops/core';
import { cancelled } from '@etcd-ops/service-kit';
import type { WriterFence } from './writer-fence.ts';

/**
 * Wraps a store so that each write and deletion first waits for `WriterFence.admit`. That check fails on a cloned host, or on a host that
 * was reverted to an older disk image. `fenceOf` returns the `WriterFence` of the repository that holds a key, if any. An upload is
 * aborted if the host is fenced meanwhile. The wrapper also adds a counter and a nonce to the daemon's own writer record, so that the
 * daemon can later tell whether it wrote that record.
 */
export function fencedStore(store: ObjectStore, fenceOf: (key: string) => WriterFence | undefined): ObjectStore {
  const admit = async (key: string, signal?: AbortSignal): Promise<void> => {
    // Concurrent writes wait for the same check. Cancelling one write therefore ends only that write's wait, and the check keeps running.
    const aborted = Promise.withResolvers<never>();
    using _ = signal && addAbortListener(signal, () => aborted.reject(cancelled(signal.reason)));
    await Promise.race([fenceOf(key)?.admit(), aborted.promise]);
  };
  const write = async <Options extends { signal?: AbortSignal }, Result>(
    key: string,
    options: Options | undefined,
    upload: (options: Options | undefined) => Promise<Result>,
  ): Promise<Result> => {
    await admit(key, options?.signal);
    const fenced = fenceOf(key)?.fenced;
    if (fenced === undefined) return await upload(options);
    const signal = options?.signal === undefined ? fenced : AbortSignal.any([options.signal, fenced]);
    try {
      return await upload({ ...options!, signal });
    } catch (error) {
      throw fenced.aborted ? fenced.reason : error;
    }
  };
  const guarded: Pick<ObjectStore, 'put' | 'putFile' | 'putStream' | 'delete'> = {
    async put(key, body, options) {
      const fence = fenceOf(key);
      if (fence?.isOwnRecord(key, body) !== true) {
        return await write(key, options, (given) => store.put(key, body, given));
      }
      // Stamping may fence this host, and the record must then still be written, because it ends the lease.
      await admit(key, options?.signal);
      return await store.put(key, await fence.stamp(body), options);
    },
    putFile: (key, path, options) => write(key, options, (given) => store.putFile(key, path, given)),
    putStream: (key, source, options) => write(key, options, (given) => store.putStream(key, source, given)),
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
