import type { ObjectInfo, ObjectStore, ReadOptions } from './object-store.ts';

/** Returns a view of a store that also shows objects from memory. They are only read. All writes go to the store itself. */
export function overlayView(store: ObjectStore, objects: ReadonlyMap<string, Buffer>): ObjectStore {
  const modifiedAtMs = Date.now();
  const infoOf = (key: string): ObjectInfo => ({ key, bytes: objects.get(key)!.length, modifiedAtMs });
  // The bytes are copied, because a reader owns its buffer and may free it.
  const read = (key: string, { offset = 0, length = Infinity }: ReadOptions = {}): Buffer =>
    Buffer.from(objects.get(key)!.subarray(offset).subarray(0, length));
  const overrides: Partial<ObjectStore> = {
    get: async (key, options) => (objects.has(key) ? read(key, options) : await store.get(key, options)),
    async *stream(key, options) {
      if (objects.has(key)) yield read(key, options);
      else yield* store.stream(key, options);
    },
    stat: async (key) => (objects.has(key) ? infoOf(key) : await store.stat(key)),
    async *list(prefix, options) {
      const added = [...objects.keys()]
        .filter((key) => key.startsWith(prefix) && key > (options?.after ?? ''))
        .toSorted();
      for await (const found of store.list(prefix, options)) {
        while (added.length > 0 && added[0]! <= found.key) yield infoOf(added.shift()!);
        if (!objects.has(found.key)) yield found;
      }
      yield* added.map(infoOf);
    },
    ...(store.localPath && { localPath: (key) => (objects.has(key) ? undefined : store.localPath!(key)) }),
    ...(store.preload && {
      preload: (wanted, signal) =>
        store.preload!(
          wanted.filter(({ key }) => !objects.has(key)),
          signal,
        ),
    }),
  };
  return new Proxy(store, {
    get(target, name) {
      const value: unknown = Reflect.get(overrides, name) ?? Reflect.get(target, name);
      return typeof value === 'function' ? (value.bind(target) as unknown) : value;
    },
  });
}
