import type { KeyHistory, ObjectVersion } from './object-versions.ts';

export interface ObjectInfo {
  key: string;
  bytes: number;
  /** Milliseconds since the epoch, by the store's clock. */
  modifiedAtMs: number;
}

export interface ReadOptions {
  /** Offset of the first byte, from 0. A negative offset counts from the end. */
  offset?: number;
  /** Number of bytes; default: up to the end. */
  length?: number;
  /** The size of the whole object, if the caller has it from a listing. */
  objectBytes?: number;
  /** Allows the store to reuse the memory of a chunk. Set it only if the caller is done with each chunk before it requests the next. */
  mayReuseChunks?: boolean;
  signal?: AbortSignal;
}

export interface ListOptions {
  /** Only keys that sort after this key are listed. */
  after?: string;
  /** Identifies objects that the caller does not need. A store MAY skip such an object together with the rest of its folder. */
  isIgnored?: ((key: string) => boolean) | undefined;
  /** Set if the caller keeps the whole list. A store MAY then fetch all pages first, so that out-of-order pages cannot fail the call. */
  readsAll?: boolean;
  /** The maximum number of keys per page. A store MAY ignore it. The self-test sets it low, to test pagination with few objects. */
  pageKeysMax?: number;
  signal?: AbortSignal;
}

export interface WriteOptions {
  signal?: AbortSignal;
  /** Called with the bytes written so far. */
  onProgress?: (bytes: number) => void;
}

export interface StreamWriteOptions extends WriteOptions {
  /**
   * The maximum size of the stream, by default 64 GiB. The store uses it to choose the part size of a multipart upload, and may reject a
   * longer stream with LIMIT_EXCEEDED.
   */
  bytesMax?: number;
}

/**
 * The capabilities of a store. A capability may change from true to false during use, for example when a server turns out to ignore the
 * condition of a conditional write.
 */
export interface StoreCapabilities {
  /** Whether `put` with `ifAbsent` is atomic. If it is not, two concurrent callers may both get `created`. */
  readonly conditionalPut: boolean;
  /** Large objects are uploaded in parts. An interrupted upload leaves parts behind, which `sweepAbandoned` removes. */
  readonly multipart: boolean;
  /** Whether the store can lock objects against deletion. If so, the method `objectLock` reports the expiry time of a lock. */
  readonly objectLock: boolean;
}

/** Protection of an object against deletion by the store itself. */
export interface ObjectLock {
  /** The expiry of the lock, in milliseconds since the epoch. Before that time, a deletion is refused or only hides the object. */
  retainUntilMs?: number;
  /** `governance` can be lifted with a special permission; `compliance` cannot be lifted. */
  mode?: 'governance' | 'compliance';
  legalHold: boolean;
  /** Set if the lock comes from a bucket-wide policy, and so cannot be extended for this object alone. */
  ofBucket?: boolean;
}

/** A later expiry time for a lock. Azure and Google call the two lock modes unlocked and locked. */
export interface LockExtension {
  /** Milliseconds since the epoch, in whole seconds. */
  retainUntilMs: number;
  mode: 'governance' | 'compliance';
}

/** Selects one version of an object. Without an id, it selects the current version. */
export interface VersionChoice {
  versionId?: string | undefined;
}

/** A rule by which the store itself deletes or moves objects, regardless of a cluster's retention policy. */
export interface LifecycleRule {
  id: string;
  /** Prefix of the keys to which the rule applies; '' for all. */
  prefix: string;
  /** Size limits: the rule applies only to objects of more or fewer bytes. */
  bytesAbove?: number;
  bytesBelow?: number;
  /** Days after which objects are deleted. */
  expireAfterDays?: number;
  /** Alternatively, the date (`2027-01-31`) from which they are deleted. */
  expireByDate?: string;
  /** Days after which objects move to another storage class, which may require a restore before they can be read. */
  moveAfterDays?: number;
  moveByDate?: string;
  storageClass?: string;
  /** Days after which a version that was deleted or replaced is removed for good, unless it is locked. */
  expireVersionsAfterDays?: number;
  /**
   * Whether all noncurrent object versions are eventually deleted. The field is set only if `expireVersionsAfterDays` does not already
   * answer that question.
   */
  expiresAllVersions?: boolean;
  /** Days after which unfinished multipart uploads are removed. This is the only lifecycle action that etcd-ops recommends. */
  abortUploadsAfterDays?: number;
}

/** The settings of the bucket. A setting that cannot be read is undefined, and `unreadable` gives the reason. */
export interface BucketFacts {
  versioning?: 'off' | 'on' | 'suspended';
  objectLock?: {
    enabled: boolean;
    defaultMode?: 'governance' | 'compliance';
    defaultDays?: number;
    /** Set if the store does not report whether new objects are locked by default. */
    isDefaultUnknown?: boolean;
    /** Set if new objects get an event-based hold, which prevents their deletion until the hold is released. */
    hasDefaultHold?: boolean;
  };
  lifecycle?: LifecycleRule[];
  /** Difference between the store's clock and ours; positive when the store is ahead. */
  clockAheadMs?: number;
  unreadable: string[];
}

/**
 * Stores snapshots. Keys are `/`-separated paths of letters, digits and `._=-`; a key never begins or ends with `/`.
 *
 * - An object MUST become visible only as a whole: a failed or killed `put` leaves nothing that `list` shows.
 * - An object MUST be durable when `put`, `putFile` or `putStream` resolves. A failed or aborted call MUST reject.
 * - `list` MUST return keys in ascending byte order and MUST include every put that resolved before it began.
 * - Errors MUST be EtcdOpsError: STORE_... (naming bucket or key), LIMIT_EXCEEDED or CANCELLED. No error contains a secret.
 * - A store retries by itself whatever may succeed later; its errors are final for this call.
 */
export interface ObjectStore {
  /** A description for users, such as `Local /var/backups/etcd` or `S3 backups/prod at https://s3.example.com`. It contains no secret. */
  readonly description: string;
  readonly capabilities: StoreCapabilities;
  /** Set for a read-only view of the store at an earlier time (`storeAsOf`). */
  readonly asOfMs?: number | undefined;

  /**
   * Stores a small object from memory. With `ifAbsent`, an existing object is kept and the result is `exists`. A write that must never
   * overwrite an object has to use this method. The other methods may use a multipart upload, which not every store can make conditional.
   */
  put(key: string, body: Uint8Array, options?: WriteOptions & { ifAbsent?: boolean }): Promise<'created' | 'exists'>;
  /** Stores a local file of any size with bounded memory. With `move`, the store MAY move the file instead of copying it. */
  putFile(key: string, path: string, options?: WriteOptions & { move?: boolean }): Promise<void>;
  /**
   * Stores a stream of any size with bounded memory. If the stream throws, so does this method, and nothing becomes visible.
   * @returns the number of bytes stored.
   */
  putStream(key: string, source: AsyncIterable<Uint8Array>, options?: StreamWriteOptions): Promise<number>;

  /** Reads a small object or a range into a buffer that the caller owns. More than `bytesMax` (default 64 MiB) is LIMIT_EXCEEDED. */
  get(key: string, options?: ReadOptions & { bytesMax?: number }): Promise<Buffer>;
  /** Streams an object with bounded memory. */
  stream(key: string, options?: ReadOptions): AsyncIterable<Buffer>;
  stat(key: string): Promise<ObjectInfo | undefined>;
  /** Lists the objects whose key begins with `prefix` (which MUST be empty or end in `/`), in ascending key order. */
  list(prefix: string, options?: ListOptions): AsyncIterable<ObjectInfo>;
  /**
   * Lists the folders below a prefix. This method is optional, because `listFolders` can find the folders by listing the first key after
   * each one. That technique requires listings in byte order, so a store that cannot guarantee this order provides this method instead.
   */
  folders?: ((prefix: string, options?: { signal?: AbortSignal }) => Promise<string[]>) | undefined;
  /**
   * Deletes any number of objects; a missing key is no error. If some cannot be deleted, the others are still deleted, and the call
   * rejects.
   */
  delete(keys: readonly string[]): Promise<void>;

  /**
   * Removes what interrupted uploads have left below `prefix`: temporary files and uploaded parts, which listings do not show. An upload
   * that received data within `olderThanMs` is kept, however long ago it began. `olderThanMs` must therefore be far longer than any pause
   * in a running upload.
   * @returns the number of leftovers removed.
   */
  sweepAbandoned?(prefix: string, options: SweepOptions): Promise<number>;
  /**
   * Returns the lock that protects an object from deletion, or undefined if there is none. This method exists only if
   * `capabilities.objectLock` is set.
   */
  objectLock?(key: string, version?: VersionChoice): Promise<ObjectLock | undefined>;
  /**
   * Locks an object, or extends its lock. The call fails if the bucket cannot lock individual objects. Callers MUST NOT request an earlier
   * expiry than the object already has.
   * @throws EtcdOpsError STORE_NOT_FOUND
   */
  extendLock?(key: string, lock: LockExtension, version?: VersionChoice): Promise<void>;
  /** Access to old object versions. It is present if the provider supports versioning, even if this bucket has not enabled it. */
  readonly versions?: StoreVersions | undefined;
  /** Returns how far the store's clock was ahead of ours at its last response. It sends no request, and a local store does not know. */
  clockAheadMs?(): number | undefined;
  /** Reads the bucket's settings, for a check of the configuration. */
  bucketFacts?(options?: { signal?: AbortSignal }): Promise<BucketFacts>;
  /** Returns the path of an object that is an ordinary local file, so that a restore can clone it; undefined for remote stores. */
  localPath?(key: string): string | undefined;
  /**
   * Downloads the given objects into the read cache, as far as they fit, because they will probably be read soon. Failures are ignored.
   * Only a store wrapped by `withReadCache` has this method.
   */
  preload?(objects: readonly Pick<ObjectInfo, 'key' | 'bytes'>[], signal?: AbortSignal): Promise<void>;
  /** Closes idle connections. The store must not be used afterwards. */
  close?(): Promise<void>;
}

/**
 * Access to the object versions of a store. Keys are relative to the store's prefix. In a bucket without versioning, each object has
 * exactly one version.
 */
export interface StoreVersions {
  /** Lists every key below `prefix` (empty or ending in `/`) that has a version, also deleted keys, in ascending key order. */
  list(prefix: string, options?: { signal?: AbortSignal }): AsyncIterable<KeyHistory>;
  /**
   * Lists one page of keys with all their versions, using one request. The keys begin with `prefix`, which may be any text, and sort after
   * `after`. `isLast` is set if no further key follows.
   */
  page(
    prefix: string,
    options: { after: string; signal?: AbortSignal },
  ): Promise<{ histories: KeyHistory[]; isLast: boolean }>;
  /** Returns the versions of one key, oldest first; none if it never existed. */
  ofKey(key: string, options?: { signal?: AbortSignal }): Promise<ObjectVersion[]>;
  /**
   * Returns whether a delete marker hides the key, or undefined if the provider does not report it. It needs no permission to list
   * versions.
   */
  isHidden(key: string): Promise<boolean | undefined>;
  /**
   * Streams a version, or a range of it.
   * @throws EtcdOpsError STORE_NOT_FOUND when it is gone; LIMIT_EXCEEDED, before the first byte, for more than `bytesMax` bytes.
   */
  stream(key: string, versionId: string, options?: ReadOptions & { bytesMax?: number }): AsyncIterable<Buffer>;
}

export interface SweepOptions {
  olderThanMs: number;
  nowMs: number;
  signal?: AbortSignal;
}
