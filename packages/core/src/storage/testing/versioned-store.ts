import { EtcdOpsError } from '../../base/errors.ts';
import type { ObjectInfo, ObjectStore } from '../common/object-store.ts';

export interface VersionedStore extends ObjectStore {
  /** The number of versions of each key that has ever existed, including delete markers. */
  readonly versionCounts: Map<string, number>;
  /** The kind of each request so far. */
  readonly requests: string[];
  /** Like MinIO, the store refuses a write or a deletion that would exceed this number of versions. */
  versionsMax: number;
  mayDelete: boolean;
}

/** Returns a store in memory for small records, which counts versions like a bucket with versioning. `now` is the store's clock. */
export function versionedStore(now: () => number, beforeRequest?: () => Promise<void>): VersionedStore {
  const objects = new Map<string, ObjectInfo & { body: Buffer }>();
  const request = async (kind: string): Promise<void> => {
    await beforeRequest?.();
    store.requests.push(kind);
  };
  const addVersion = (key: string): void => {
    const count = store.versionCounts.get(key) ?? 0;
    if (count >= store.versionsMax) throw new EtcdOpsError('STORE_REFUSED', { message: `${key}: MaxVersionsExceeded` });
    store.versionCounts.set(key, count + 1);
  };
  const infoOf = ({ key, bytes, modifiedAtMs }: ObjectInfo): ObjectInfo => ({ key, bytes, modifiedAtMs });
  const unsupported = (): never => {
    throw new Error('This store is only for small records');
  };
  const store: VersionedStore = {
    description: 'versioned',
    capabilities: { conditionalPut: false, multipart: false, objectLock: false },
    versionCounts: new Map(),
    requests: [],
    versionsMax: Infinity,
    mayDelete: true,
    async put(key, body) {
      await request('put');
      addVersion(key);
      objects.set(key, { key, bytes: body.length, modifiedAtMs: now(), body: Buffer.from(body) });
      return 'created';
    },
    async get(key) {
      await request('get');
      const found = objects.get(key);
      if (found === undefined) throw new EtcdOpsError('STORE_NOT_FOUND', { message: `${key} does not exist` });
      return found.body;
    },
    async stat(key) {
      await request('stat');
      const found = objects.get(key);
      return found && infoOf(found);
    },
    async *list(prefix) {
      await request('list');
      const keys = [...objects.keys()].filter((key) => key.startsWith(prefix)).toSorted();
      yield* keys.map((key) => infoOf(objects.get(key)!));
    },
    async delete(keys) {
      await request('delete');
      if (!store.mayDelete) throw new EtcdOpsError('STORE_DENIED', { message: 'AccessDenied' });
      for (const key of keys) {
        addVersion(key);
        objects.delete(key);
      }
    },
    putFile: unsupported,
    putStream: unsupported,
    stream: unsupported,
  };
  return store;
}
