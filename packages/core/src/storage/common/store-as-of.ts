import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { assertPrefix } from './key-rules.ts';
import type {
  BucketFacts,
  LockExtension,
  ObjectInfo,
  ObjectLock,
  ObjectStore,
  ReadOptions,
  StoreCapabilities,
  StoreVersions,
  VersionChoice,
} from './object-store.ts';
import { versionAt, type ObjectVersion } from './object-versions.ts';
import { closedOnDispose, type OpenedStore } from './opened-store.ts';

const GET_BYTES_MAX_DEFAULT = 64 * 1024 * 1024;

/**
 * Returns a view of a versioned store as it was at a given time, by the store's clock. Nothing can be written or deleted through the view,
 * but locks can be read and extended. Closing the view closes the store. Amazon S3 and OSS record times in whole seconds, so a view from
 * before a deletion omits the objects that were uploaded in the same second as that deletion. The view can be combined with `--time`,
 * which selects a past state of etcd from the backups in the view.
 * @throws EtcdOpsError CONFIG_INVALID if the store keeps no versions. Without this error, the store's current content would be mistaken for
 * its past content.
 */
export async function storeAsOf(store: ObjectStore, timeMs: number): Promise<OpenedStore> {
  const { versions } = store;
  const versioning = versions === undefined ? 'off' : (await store.bucketFacts?.())?.versioning;
  // Versioning is reported as enabled or suspended, or it is not reported and the listing shows it.
  if (
    versions !== undefined &&
    versioning !== 'off' &&
    (versioning !== undefined || (await showsVersioning(versions)))
  ) {
    return closedOnDispose(new PastStore(store, versions, timeMs));
  }
  throw new EtcdOpsError('CONFIG_INVALID', {
    message: {
      en: `--store-as-of needs a bucket with versioning, but ${store.description} ${versioning === 'off' ? 'keeps' : 'shows'} no versions`,
      zh: `--store-as-of 需要已开启版本控制的 bucket，而 ${store.description} ${versioning === 'off' ? '不保留版本' : '中看不到任何版本'}`,
    },
    remedy: {
      en: 'Omit --store-as-of. To select the state of etcd at an earlier point in time, use --time.',
      zh: '请去掉该参数。若要查看 etcd 在较早时间点的数据，请使用 --time。',
    },
  });
}

/**
 * Infers whether versioning is enabled for a bucket whose versioning setting cannot be read. Azure never reports the setting, and read-only
 * credentials may lack the permission to read it. Without versioning, S3, OSS and Azure list the version id `null`, while Google lists a
 * generation for every object.
 */
async function showsVersioning(versions: StoreVersions): Promise<boolean> {
  try {
    for await (const history of versions.list('')) {
      // An old version shows versioning, and so does an id that is neither `null` nor a generation number.
      if (history.versions.some(({ isCurrent, versionId }) => !isCurrent || !/^(?:null|\d+)$/.test(versionId))) {
        return true;
      }
    }
    return false;
  } catch (error) {
    // Assume versioning if the listing is denied. Credentials that are limited to one cluster's folder must still be able to recover that
    // cluster.
    if (isEtcdOpsError(error, 'STORE_DENIED')) return true;
    throw error;
  }
}

class PastStore implements ObjectStore {
  readonly versions: StoreVersions;
  readonly asOfMs: number;
  readonly #store: ObjectStore;
  /** Caches the listing of each folder, because a past state does not change. */
  readonly #folders = new Map<string, Map<string, ObjectVersion>>();

  constructor(store: ObjectStore, versions: StoreVersions, timeMs: number) {
    this.#store = store;
    this.versions = versions;
    this.asOfMs = timeMs;
  }

  get description(): string {
    return `${this.#store.description}, as of ${new Date(this.asOfMs).toISOString()}`;
  }

  get capabilities(): StoreCapabilities {
    return this.#store.capabilities;
  }

  async get(key: string, options: ReadOptions & { bytesMax?: number } = {}): Promise<Buffer> {
    return Buffer.concat(await Array.fromAsync(this.stream(key, { bytesMax: GET_BYTES_MAX_DEFAULT, ...options })));
  }

  async *stream(key: string, options: ReadOptions & { bytesMax?: number } = {}): AsyncGenerator<Buffer> {
    yield* this.versions.stream(key, (await this.#requireVersion(key)).versionId, options);
  }

  async stat(key: string): Promise<ObjectInfo | undefined> {
    const version = await this.#find(key);
    return version === undefined ? undefined : infoOf(key, version);
  }

  async *list(prefix: string, options: { after?: string; signal?: AbortSignal } = {}): AsyncGenerator<ObjectInfo> {
    assertPrefix(prefix);
    const { after = '', signal } = options;
    for (const [key, version] of this.#cachedFolderOf(prefix) ?? (await this.#listFolder(prefix, signal))) {
      if (key > after && key.startsWith(prefix)) yield infoOf(key, version);
    }
  }

  async objectLock(key: string, { versionId }: VersionChoice = {}): Promise<ObjectLock | undefined> {
    const chosen = versionId ?? (await this.#find(key))?.versionId;
    return chosen === undefined ? undefined : await this.#store.objectLock?.(key, { versionId: chosen });
  }

  async extendLock(key: string, lock: LockExtension, { versionId }: VersionChoice = {}): Promise<void> {
    if (this.#store.extendLock === undefined) throw this.#readOnlyError();
    await this.#store.extendLock(key, lock, { versionId: versionId ?? (await this.#requireVersion(key)).versionId });
  }

  async bucketFacts(options?: { signal?: AbortSignal }): Promise<BucketFacts> {
    return (await this.#store.bucketFacts?.(options)) ?? { unreadable: [] };
  }

  put(): Promise<never> {
    return Promise.reject(this.#readOnlyError());
  }

  putFile(): Promise<never> {
    return Promise.reject(this.#readOnlyError());
  }

  putStream(): Promise<never> {
    return Promise.reject(this.#readOnlyError());
  }

  delete(): Promise<never> {
    return Promise.reject(this.#readOnlyError());
  }

  async close(): Promise<void> {
    await this.#store.close?.();
  }

  /** Returns a cached listing that includes this key or prefix, if there is one. */
  #cachedFolderOf(key: string): Map<string, ObjectVersion> | undefined {
    return [...this.#folders].find(([prefix]) => key.startsWith(prefix))?.[1];
  }

  async #listFolder(prefix: string, signal: AbortSignal | undefined): Promise<Map<string, ObjectVersion>> {
    const found = new Map<string, ObjectVersion>();
    for await (const { key, versions } of this.versions.list(prefix, signal === undefined ? {} : { signal })) {
      const version = versionAt(versions, this.asOfMs);
      if (version !== undefined) found.set(key, version);
    }
    this.#folders.set(prefix, found);
    return found;
  }

  async #find(key: string): Promise<ObjectVersion | undefined> {
    const folder = this.#cachedFolderOf(key);
    return folder === undefined ? versionAt(await this.versions.ofKey(key), this.asOfMs) : folder.get(key);
  }

  async #requireVersion(key: string): Promise<ObjectVersion> {
    const version = await this.#find(key);
    if (version !== undefined) return version;
    throw new EtcdOpsError('STORE_NOT_FOUND', {
      message: `The object ${key} does not exist at ${this.description}`,
      facts: { key },
    });
  }

  #readOnlyError(): EtcdOpsError {
    return new EtcdOpsError('STORE_REFUSED', {
      message: `${this.description}, is read-only`,
      remedy: {
        en: 'Omit --store-as-of, or use a command that does not write to the store.',
        zh: '请去掉 --store-as-of，或改用不写入存储的命令。',
      },
    });
  }
}

/** Rounds the time down to whole seconds, as a listing of objects does. */
function infoOf(key: string, { bytes, createdAtMs }: ObjectVersion): ObjectInfo {
  return { key, bytes, modifiedAtMs: Math.floor(createdAtMs / 1000) * 1000 };
}
