import type { SpecificCode } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';
import type { ListPage } from '../common/list-page.ts';
import type { BucketFacts, LockExtension, ObjectInfo, ObjectLock, VersionChoice } from '../common/object-store.ts';
import type { ObjectVersion } from '../common/object-versions.ts';
import type { VersionCursor, VersionPage } from '../common/version-page.ts';

/** Limits of one kind of server. */
export interface BucketLimits {
  /** Minimum size of a part of a multipart upload, except the last. */
  partBytesMin: number;
  partBytesMax: number;
  partsMax: number;
  /** Maximum number of keys in one call of `deleteBatch`. */
  deleteKeysMax: number;
}

export interface RemoteObject extends ObjectInfo {
  /** The object's ETag, which changes when the object is replaced. */
  etag: string;
}

export interface RemoteVersion extends ObjectVersion {
  key: string;
}

/** The bytes [start, end) of an object, as returned by one request. */
export interface RemoteRead {
  object: RemoteObject;
  start: number;
  end: number;
  /** The content. The stream may end early, even without an error, so the caller must count the bytes. */
  body: AsyncIterable<Uint8Array>;
  /** Closes the connection if the body is not read to its end. */
  discard(): void;
}

/** `from` counts from 0 and `to` is exclusive; `last` requests that many bytes from the end. */
export type RemoteRange = { from: number; to?: number } | { last: number };

export interface Upload {
  key: string;
  uploadId: string;
}

export interface PartReceipt {
  /** Number of the part, from 1. */
  partNumber: number;
  etag: string;
  /** Checksums of the part that the server requires again when the upload is completed. */
  checksums?: Readonly<Record<string, string>>;
}

/** Size and checksum of a whole object. */
export interface UploadTotal {
  bytes: number;
  crc32c: number;
}

/** A chunk of a resumable upload, which the server appends to the bytes that it has already received. */
export interface UploadPiece extends Upload {
  offset: number;
  bytes: number;
  /** The bytes to send. An iterable can be sent only once, so its request is not retried. */
  body: Uint8Array | AsyncIterable<Uint8Array>;
  /**
   * The size and checksum of the whole object. It is set as soon as they are known, and at the latest on the final piece, which may be
   * empty.
   */
  total: UploadTotal | undefined;
}

export interface UploadPart extends Upload {
  partNumber: number;
  body: Uint8Array;
}

export interface UploadedParts extends Upload {
  parts: readonly PartReceipt[];
}

export interface UnfinishedUpload extends Upload {
  startedAtMs: number;
}

export type UploadsPage = { uploads: UnfinishedUpload[]; next?: string | undefined };
export type PartTimesPage = { partsMs: number[]; next?: string | undefined };

export interface DeleteFailure {
  key: string;
  /** The server's reason. */
  reason: string;
  /** Set if the store denied the deletion, so that a retry will not help. */
  denied: boolean;
  /** The advice for this provider or reason, if it is not the general one. */
  remedy?: LocalizedText;
}

export interface RequestOptions {
  signal?: AbortSignal | undefined;
}

export interface PageOptions extends RequestOptions {
  after?: string | undefined;
  next?: string | undefined;
  /** The maximum number of keys in the page. An adapter may ignore it. */
  pageKeysMax?: number | undefined;
}

/** Keys or tokens that an adapter keeps between requests. */
export interface CachedCredentials {
  /** The error codes after which a request may succeed with renewed credentials. */
  readonly refusals: readonly SpecificCode[];
  /** Makes the next request use the current credentials from their source. Returns false if they are known to be unchanged. */
  renew(): Promise<boolean>;
}

/**
 * A bucket of an object storage service. Each adapter implements it with single requests, and decorators add retries and limits.
 * `RemoteStore` turns it into an ObjectStore.
 *
 * - Each call MUST send exactly one request: no retries, no paging, no splitting. Retries, parts, pages and key rules are handled outside
 *   the adapter. The exceptions are a batch of deletions (`deleteEach`), and a `stat` that a read or a refused put needs to learn a size or a cause.
 * - An adapter has either `uploadPart` and `completeUpload`, or `appendUpload`.
 * - Keys are complete keys in the bucket. `prefix` is '' or ends in `/`.
 * - `versionId` is passed only to an adapter that has `listVersionsPage`, and never names a delete marker.
 * - Errors MUST be EtcdOpsError with the codes of `store-failures.ts`, and `retriable` exactly when the same request may succeed later.
 */
export interface RemoteBucket {
  /** Description for people: `S3 backups at https://s3.example.com`. Contains no secret. */
  readonly description: string;
  readonly limits: BucketLimits;
  /** Whether the server is expected to make `put` with `ifAbsent` atomic. etcd-ops tests this before relying on it. */
  readonly conditionalPut: boolean;
  /** The adapter's cached credentials. The wrappers around an adapter do not have this field. */
  readonly credentials?: CachedCredentials;

  /**
   * Uploads an object. With `ifAbsent`, it returns `exists` if the object already exists, and `unsupported` if the server does not accept
   * the condition.
   */
  put(
    key: string,
    body: Uint8Array,
    options: RequestOptions & { ifAbsent?: boolean },
  ): Promise<'created' | 'exists' | 'unsupported'>;
  /**
   * Reads a range. A range beyond the end is clipped. It is empty if it begins at or after the end, or if the object is empty.
   * @throws EtcdOpsError STORE_NOT_FOUND
   */
  read(key: string, range: RemoteRange, options: RequestOptions & VersionChoice): Promise<RemoteRead>;
  stat(key: string, options: RequestOptions & VersionChoice): Promise<RemoteObject | undefined>;
  /**
   * Lists one page of keys greater than `after`, in the server's order. If there are further pages, the result has a token `next`. Pass
   * that token to get the following page.
   */
  listPage(prefix: string, options: PageOptions): Promise<ListPage>;
  /**
   * Lists one page of the folders directly below `prefix`, each ending in `/`. An adapter provides this method if its `listPage` may not
   * return folders in byte order.
   */
  listFoldersPage?(prefix: string, options: PageOptions): Promise<{ folders: string[]; next?: string | undefined }>;
  /**
   * Deletes at most `limits.deleteKeysMax` keys.
   * @returns the keys that could not be deleted, with the server's reasons; missing keys are no failure.
   */
  deleteBatch(keys: readonly string[], options: RequestOptions): Promise<DeleteFailure[]>;

  startUpload(key: string, options: RequestOptions): Promise<string>;
  /**
   * Appends a chunk to a resumable upload, for a store that accepts the bytes of an object only in order. The object is complete when it
   * has reached the size given in `total`.
   * @returns the number of bytes that the store has so far, which may be before or after the end of this chunk.
   * @throws EtcdOpsError STORE_NOT_FOUND if the upload does not exist.
   */
  appendUpload?(piece: UploadPiece, options: RequestOptions): Promise<number | 'complete'>;
  uploadPart?(part: UploadPart, options: RequestOptions): Promise<PartReceipt>;
  /**
   * Completes a multipart upload. The results of `uploadPart` must be passed in ascending order of their part numbers.
   * @throws EtcdOpsError STORE_NOT_FOUND if the upload does not exist.
   */
  completeUpload?(upload: UploadedParts, options: RequestOptions): Promise<void>;
  /** Aborts an upload. It is not an error if the upload does not exist. */
  abortUpload(upload: Upload, options: RequestOptions): Promise<void>;
  /**
   * Lists one page of uploads that were neither completed nor aborted. `next` requests the following page. This method and `listPartTimes`
   * are absent if the service removes such uploads by itself.
   */
  listUploads?(prefix: string, options: PageOptions): Promise<UploadsPage>;

  /**
   * Lists one page of the arrival times of an unfinished upload's parts, in milliseconds.
   * @throws EtcdOpsError STORE_NOT_FOUND when the upload does not exist.
   */
  listPartTimes?(upload: Upload, options: PageOptions): Promise<PartTimesPage>;

  /** Present if the service supports object lock. */
  objectLock?(key: string, options: RequestOptions & VersionChoice): Promise<ObjectLock | undefined>;
  /**
   * Sets the expiry of an object's lock, without asking to override an existing lock. The method is present if the service can lock
   * individual objects.
   * @throws EtcdOpsError STORE_NOT_FOUND
   */
  extendLock?(key: string, lock: LockExtension, options: RequestOptions & VersionChoice): Promise<void>;
  /**
   * Lists one page of the versions and delete markers, including current ones, of all keys that begin with `prefix`, which here may be any
   * text. It is present if the service can keep versions. The pages follow the order of the keys. Within a page any order is allowed, with
   * one exception: if two versions of a key have the same `createdAtMs`, the newer one MUST come first or have the higher `ordinal`.
   *
   * `next` requests the following page. `after` is a key with that prefix at which the first page begins. The page may still include that
   * key, and also earlier keys if the server ignores `after`.
   */
  listVersionsPage?(prefix: string, options: RequestOptions & VersionCursor): Promise<VersionPage>;
  /** Returns whether a delete marker hides an object. It is present if the service reports this in its response for a missing object. */
  hasDeleteMarker?(key: string, options: RequestOptions): Promise<boolean>;
  clockAheadMs?(): number | undefined;
  bucketFacts?(options: RequestOptions): Promise<BucketFacts>;
  close(): void;
}
