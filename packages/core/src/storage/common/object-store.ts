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
  /** The reader of a stream is done with each chunk when it asks for the next, so the store may use that memory again. */
  mayReuseChunks?: boolean;
  signal?: AbortSignal;
}

export interface ListOptions {
  /** Only keys above this one are listed. */
  after?: string;
  /** Marks objects that the caller does not need. A store MAY leave them out, and with each the rest of its folder. */
  isIgnored?: ((key: string) => boolean) | undefined;
  /** The caller keeps the whole list, so a store MAY fetch all pages first. No order of theirs can then fail the call. */
  readsAll?: boolean;
  /** Asks for short pages, so that a probe can try paging with few objects. A store MAY ignore it. */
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
   * Upper limit of the stream's size, from which a store chooses the size of its parts. It may refuse (LIMIT_EXCEEDED) a longer stream.
   * Default 64 GiB.
   */
  bytesMax?: number;
}

/** Capabilities of a store. They may change from true to false during use, when a server turns out to ignore a condition. */
export interface StoreCapabilities {
  /** `put` with `ifAbsent` is atomic. Without it, two writers at the same moment may both get `created`. */
  readonly conditionalPut: boolean;
  /** Large objects are uploaded in parts. An interrupted upload leaves parts behind, which `sweepAbandoned` removes. */
  readonly multipart: boolean;
  /** The store can protect objects; `objectLock` returns until when. */
  readonly objectLock: boolean;
}

/** Protection of an object against deletion by the store itself. */
export interface ObjectLock {
  /** Milliseconds since the epoch. Until then, a deletion is refused or only hides the object. */
  retainUntilMs?: number;
  /** `governance` can be lifted with a special permission; `compliance` cannot be lifted. */
  mode?: 'governance' | 'compliance';
  legalHold: boolean;
  /** It follows from one policy for the whole bucket, and cannot be extended for this object alone. */
  ofBucket?: boolean;
}

/** A later end for a lock. Azure and Google call the two modes unlocked and locked. */
export interface LockExtension {
  /** Milliseconds since the epoch, in whole seconds. */
  retainUntilMs: number;
  mode: 'governance' | 'compliance';
}

/** Names one version of an object; without an id, the current one. */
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
  /** Whether every older version goes in the end. It is set only where the days above do not tell that. */
  expiresAllVersions?: boolean;
  /** Days after which unfinished multipart uploads are removed. This rule is useful. */
  abortUploadsAfterDays?: number;
}

/** Settings of the bucket. A setting that may not be read is undefined, and `unreadable` gives the reason. */
export interface BucketFacts {
  versioning?: 'off' | 'on' | 'suspended';
  objectLock?: {
    enabled: boolean;
    defaultMode?: 'governance' | 'compliance';
    defaultDays?: number;
    /** The store does not tell whether new objects are locked by default. */
    isDefaultUnknown?: boolean;
    /** New objects get an event hold, which lasts until it is released. */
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
  /** Description for people: `Local /var/backups/etcd`, `S3 backups/prod at https://s3.example.com`. Contains no secret. */
  readonly description: string;
  readonly capabilities: StoreCapabilities;
  /** Set for a view of the past (`storeAsOf`), which can only be read. */
  readonly asOfMs?: number | undefined;

  /**
   * Stores a small object (held in memory). Use only this method to commit something, because it is conditional where the store supports
   * that; a completed multipart upload is not conditional everywhere. With `ifAbsent`, an existing object is kept and the result is
   * `exists`.
   */
  put(key: string, body: Uint8Array, options?: WriteOptions & { ifAbsent?: boolean }): Promise<'created' | 'exists'>;
  /** Stores a local file of any size with bounded memory. With `move`, the store MAY move the file instead of copying it. */
  putFile(key: string, path: string, options?: WriteOptions & { move?: boolean }): Promise<void>;
  /**
   * Stores a stream of any size with bounded memory. If the stream throws, so does this method, and nothing becomes visible.
   * @returns the number of bytes stored.
   */
  putStream(key: string, source: AsyncIterable<Uint8Array>, options?: StreamWriteOptions): Promise<number>;

  /** Reads a whole small object or a range into a buffer that the caller owns; refuses (LIMIT_EXCEEDED) more than `bytesMax` bytes (default 64 MiB). */
  get(key: string, options?: ReadOptions & { bytesMax?: number }): Promise<Buffer>;
  /** Streams an object with bounded memory. */
  stream(key: string, options?: ReadOptions): AsyncIterable<Buffer>;
  stat(key: string): Promise<ObjectInfo | undefined>;
  /** Lists the objects whose key begins with `prefix` (which MUST be empty or end in `/`), in ascending key order. */
  list(prefix: string, options?: ListOptions): AsyncIterable<ObjectInfo>;
  /** Present where `listFolders` cannot skip from folder to folder, because the store may list their names in another order. */
  folders?: ((prefix: string, options?: { signal?: AbortSignal }) => Promise<string[]>) | undefined;
  /**
   * Deletes any number of objects; a missing key is no error. If some cannot be deleted, the others are still deleted, and the call
   * rejects.
   */
  delete(keys: readonly string[]): Promise<void>;

  /**
   * Removes invisible remains of writers that died while writing keys below `prefix`: temporary files and parts of uploads. Remains that
   * grew within `olderThanMs` are kept, however long ago the write began. The limit must be far above the longest pause of a writer.
   * @returns the number of removed remains.
   */
  sweepAbandoned?(prefix: string, options: SweepOptions): Promise<number>;
  /** Returns the store's protection of an object; undefined when there is none. Only with `capabilities.objectLock`. */
  objectLock?(key: string, version?: VersionChoice): Promise<ObjectLock | undefined>;
  /**
   * Locks an object until a later time, or for the first time. A bucket without locks of single objects refuses. Callers MUST NOT ask for
   * an earlier time than the object has.
   * @throws EtcdOpsError STORE_NOT_FOUND
   */
  extendLock?(key: string, lock: LockExtension, version?: VersionChoice): Promise<void>;
  /** Present if the provider can keep versions, whether or not this bucket does. */
  readonly versions?: StoreVersions | undefined;
  /** Reads the bucket's settings, for a check of the configuration. */
  bucketFacts?(options?: { signal?: AbortSignal }): Promise<BucketFacts>;
  /** Returns the path of an object that is an ordinary local file, so that a restore can clone it; undefined for remote stores. */
  localPath?(key: string): string | undefined;
  /** Present with a cache (`withReadCache`). Fetches objects that will probably be read, as far as they fit, and ignores failures. */
  preload?(objects: readonly Pick<ObjectInfo, 'key' | 'bytes'>[], signal?: AbortSignal): Promise<void>;
  /** Closes idle connections. The store must not be used afterwards. */
  close?(): Promise<void>;
}

/** Access to the versions of a store. The keys are the store's. A bucket without versioning shows each object as its only version. */
export interface StoreVersions {
  /** Lists every key below `prefix` (empty or ending in `/`) that has a version, also deleted keys, in ascending key order. */
  list(prefix: string, options?: { signal?: AbortSignal }): AsyncIterable<KeyHistory>;
  /**
   * Lists with one request the first keys above `after` that begin with `prefix`, which may be any text. Each of them has all its versions.
   * `isLast`: no key follows.
   */
  page(
    prefix: string,
    options: { after: string; signal?: AbortSignal },
  ): Promise<{ histories: KeyHistory[]; isLast: boolean }>;
  /** Returns the versions of one key, oldest first; none if it never existed. */
  ofKey(key: string, options?: { signal?: AbortSignal }): Promise<ObjectVersion[]>;
  /** Returns whether a delete marker hides the key. It needs no permission to list versions. Undefined where the provider does not tell. */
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
