import type { ObjectInfo, ObjectStore } from './object-store.ts';

/**
 * Shows the folder `real` of a store under the name `shown`. This makes a repository readable after its folder was copied or renamed by
 * hand to a name that is not a valid cluster name. Both names end in `/`. All other keys are unchanged.
 */
export function folderView(store: ObjectStore, { shown, real }: { shown: string; real: string }): ObjectStore {
  const toRealKey = (key: string): string => (key.startsWith(shown) ? real + key.slice(shown.length) : key);
  const toShownKey = (key: string): string => (key.startsWith(real) ? shown + key.slice(real.length) : key);
  const toShownInfo = (found: ObjectInfo): ObjectInfo => ({ ...found, key: toShownKey(found.key) });
  const { versions } = store;
  return {
    description: store.description,
    capabilities: store.capabilities,
    asOfMs: store.asOfMs,
    clockAheadMs: () => store.clockAheadMs?.(),
    ...(store.bucketFacts === undefined ? {} : { bucketFacts: async (options) => await store.bucketFacts!(options) }),
    put: async (key, body, options) => await store.put(toRealKey(key), body, options),
    putFile: async (key, path, options) => await store.putFile(toRealKey(key), path, options),
    putStream: async (key, source, options) => await store.putStream(toRealKey(key), source, options),
    get: async (key, options) => await store.get(toRealKey(key), options),
    stream: (key, options) => store.stream(toRealKey(key), options),
    stat: async (key) => {
      const found = await store.stat(toRealKey(key));
      return found === undefined ? undefined : toShownInfo(found);
    },
    async *list(prefix, { after, ...options } = {}) {
      const from = after === undefined ? {} : { after: toRealKey(after) };
      for await (const found of store.list(toRealKey(prefix), { ...options, ...from })) yield toShownInfo(found);
    },
    delete: async (keys) => await store.delete(keys.map(toRealKey)),
    ...(store.objectLock === undefined
      ? {}
      : { objectLock: async (key, version) => await store.objectLock!(toRealKey(key), version) }),
    ...(store.extendLock === undefined
      ? {}
      : { extendLock: async (key, lock, version) => await store.extendLock!(toRealKey(key), lock, version) }),
    versions: versions && {
      async *list(prefix, options) {
        for await (const found of versions.list(toRealKey(prefix), options)) {
          yield { ...found, key: toShownKey(found.key) };
        }
      },
      async page(prefix, { after, ...options }) {
        const { histories, isLast } = await versions.page(toRealKey(prefix), { ...options, after: toRealKey(after) });
        return { histories: histories.map((found) => ({ ...found, key: toShownKey(found.key) })), isLast };
      },
      isHidden: async (key) => await versions.isHidden(toRealKey(key)),
      ofKey: async (key, options) => await versions.ofKey(toRealKey(key), options),
      stream: (key, versionId, options) => versions.stream(toRealKey(key), versionId, options),
    },
    ...(store.localPath === undefined ? {} : { localPath: (key) => store.localPath!(toRealKey(key)) }),
    ...(store.close === undefined ? {} : { close: async () => await store.close!() }),
  };
}
