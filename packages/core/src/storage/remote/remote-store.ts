import { open, rm, type FileHandle } from 'node:fs/promises';
import { EtcdOpsError } from '../../base/errors.ts';
import { assertKey, assertPrefix, isKey } from '../common/key-rules.ts';
import { skipThroughFolders } from '../common/list-folders.ts';
import { storeError, throwIfAborted } from '../common/local-errors.ts';
import { ConditionalPuts } from './conditional-puts.ts';
import { partsFor, uploadInParts } from './multipart-upload.ts';
import type {
  BucketFacts,
  ListOptions,
  LockExtension,
  ObjectInfo,
  ObjectLock,
  ObjectStore,
  ReadOptions,
  StoreCapabilities,
  StoreVersions,
  StreamWriteOptions,
  SweepOptions,
  VersionChoice,
  WriteOptions,
} from '../common/object-store.ts';
import { fileParts, withStreamParts, type PartReader } from '../common/part-reader.ts';
import type { DeleteFailure, RemoteBucket } from './remote-bucket.ts';
import { readRange } from './remote-read.ts';
import { uploadResumably, type ResumableUpload } from './resumable-upload.ts';
import { sweepUploads } from './remote-sweep.ts';
import { remoteVersions } from './remote-versions.ts';
import { SortedListings } from './sorted-listings.ts';

const GET_BYTES_MAX_DEFAULT = 64 * 1024 * 1024;
const MEBIBYTE = 1024 * 1024;
const DENIED_SHOWN_MAX = 3;

export interface RemoteStoreOptions {
  /** Prefix of all keys of this store in the bucket: '' or ending in `/`. */
  prefix: string;
  partBytes: number;
  partsInFlightMax: number;
  /** The maximum number of connections for one download. */
  connectionsMax?: number;
  /** Set if the upload rate is limited. The limiter can only delay whole requests, so no request may be larger than one upload part. */
  isPaced?: boolean;
}

/**
 * Implements ObjectStore on a bucket whose methods each send one request. It adds key validation, range reads, multipart uploads and
 * pagination.
 */
export class RemoteStore implements ObjectStore {
  readonly versions: StoreVersions | undefined;
  readonly folders: ObjectStore['folders'];
  readonly #bucket: RemoteBucket;
  readonly #options: RemoteStoreOptions;
  readonly #conditionalPuts: ConditionalPuts;
  readonly #listings: SortedListings;

  constructor(bucket: RemoteBucket, options: RemoteStoreOptions) {
    assertPrefix(options.prefix);
    this.#bucket = bucket;
    this.#options = options;
    this.#conditionalPuts = new ConditionalPuts(bucket);
    this.#listings = new SortedListings(bucket);
    this.versions =
      bucket.listVersionsPage === undefined
        ? undefined
        : remoteVersions(bucket, options.prefix, options.connectionsMax);
    this.folders = (prefix, call) =>
      bucket.listFoldersPage === undefined
        ? this.#foldersFromKeys(prefix, call)
        : this.#foldersFromBucket(prefix, call);
  }

  get description(): string {
    const { prefix } = this.#options;
    return prefix === '' ? this.#bucket.description : `${this.#bucket.description}, folder ${prefix}`;
  }

  get capabilities(): StoreCapabilities {
    return {
      conditionalPut: this.#conditionalPuts.supported,
      multipart: true,
      objectLock: this.#bucket.objectLock !== undefined,
    };
  }

  async put(
    key: string,
    body: Uint8Array,
    options: WriteOptions & { ifAbsent?: boolean } = {},
  ): Promise<'created' | 'exists'> {
    const { signal, ifAbsent = false } = options;
    const fullKey = this.#checkedFullKey('Writing', key, signal);
    const outcome = ifAbsent
      ? await this.#conditionalPuts.put(fullKey, body, signal)
      : await this.#bucket.put(fullKey, body, { signal });
    options.onProgress?.(body.length);
    return outcome === 'exists' ? 'exists' : 'created';
  }

  async putFile(key: string, path: string, options: WriteOptions & { move?: boolean } = {}): Promise<void> {
    const fullKey = this.#checkedFullKey('Writing', key, options.signal);
    const { file, bytes } = await openSource(path);
    try {
      await this.#upload(fullKey, fileParts(file, path, bytes), bytes, options, { handle: file, bytes });
    } finally {
      await file.close();
    }
    if (options.move === true) await rm(path, { force: true });
  }

  async putStream(key: string, source: AsyncIterable<Uint8Array>, options: StreamWriteOptions = {}): Promise<number> {
    const fullKey = this.#checkedFullKey('Writing', key, options.signal);
    return await withStreamParts(source, options, async (parts, bytesMax) => {
      await this.#upload(fullKey, parts, bytesMax, options);
      return parts.bytes;
    });
  }

  async get(key: string, options: ReadOptions & { bytesMax?: number } = {}): Promise<Buffer> {
    const fullKey = this.#checkedFullKey('Reading', key, options.signal);
    const bytesMax = options.bytesMax ?? GET_BYTES_MAX_DEFAULT;
    return Buffer.concat(await Array.fromAsync(readRange(this.#bucket, fullKey, { ...options, bytesMax })));
  }

  async *stream(key: string, options: ReadOptions = {}): AsyncGenerator<Buffer> {
    const fullKey = this.#checkedFullKey('Reading', key, options.signal);
    yield* readRange(this.#bucket, fullKey, { ...options, connectionsMax: this.#options.connectionsMax });
  }

  async stat(key: string): Promise<ObjectInfo | undefined> {
    const found = await this.#bucket.stat(this.#checkedFullKey('Reading', key), {});
    return found === undefined ? undefined : { key, bytes: found.bytes, modifiedAtMs: found.modifiedAtMs };
  }

  async *list(prefix: string, options: ListOptions = {}): AsyncGenerator<ObjectInfo> {
    assertPrefix(prefix);
    throwIfAborted(options.signal, 'Listing', prefix, this);
    const { prefix: storePrefix } = this.#options;
    const after = options.after === undefined ? undefined : storePrefix + options.after;
    const isIgnored = (key: string): boolean => options.isIgnored?.(key.slice(storePrefix.length)) === true;
    const listing = this.#listings.list(storePrefix + prefix, { ...options, after, isIgnored, signal: options.signal });
    for await (const object of listing) {
      yield { ...object, key: object.key.slice(storePrefix.length) };
    }
  }

  async delete(keys: readonly string[]): Promise<void> {
    const fullKeys = keys.map((key) => this.#checkedFullKey('Deleting', key));
    const { deleteKeysMax } = this.#bucket.limits;
    const failures: DeleteFailure[] = [];
    // Batches are deleted sequentially, because callers rely on the order of deletions.
    for (let start = 0; start < fullKeys.length; start += deleteKeysMax) {
      failures.push(...(await this.#bucket.deleteBatch(fullKeys.slice(start, start + deleteKeysMax), {})));
    }
    if (failures.length > 0) throw notDeleted(failures, this.description);
  }

  async sweepAbandoned(prefix: string, options: SweepOptions): Promise<number> {
    assertPrefix(prefix);
    return await sweepUploads(this.#bucket, this.#options.prefix + prefix, options);
  }

  async objectLock(key: string, version: VersionChoice = {}): Promise<ObjectLock | undefined> {
    return await this.#bucket.objectLock?.(this.#checkedFullKey('Reading', key), version);
  }

  async extendLock(key: string, lock: LockExtension, version: VersionChoice = {}): Promise<void> {
    if (this.#bucket.extendLock === undefined) {
      throw new EtcdOpsError('STORE_REFUSED', { message: `${this.description} cannot lock individual objects` });
    }
    await this.#bucket.extendLock(this.#checkedFullKey('Locking', key), lock, version);
  }

  clockAheadMs(): number | undefined {
    return this.#bucket.clockAheadMs?.();
  }

  async bucketFacts({ signal }: { signal?: AbortSignal } = {}): Promise<BucketFacts> {
    const facts = await this.#bucket.bucketFacts?.({ signal });
    if (facts === undefined) return { unreadable: [`${this.description} does not report its settings`] };
    const clockAheadMs = this.clockAheadMs();
    return { ...facts, ...(clockAheadMs !== undefined && { clockAheadMs }) };
  }

  close(): Promise<void> {
    this.#bucket.close();
    return Promise.resolve();
  }

  /** Finds folders in a listing of keys, by jumping from each folder to the next. If the order is unreliable, it lists all keys. */
  async #foldersFromKeys(prefix: string, options?: { signal?: AbortSignal }): Promise<string[]> {
    const names = new Set(this.#listings.trustsOrder ? await skipThroughFolders(this, prefix, options) : []);
    // Use this result only if the server still appears to list in byte order. A server that lists `prod/` before `prod-eu/` could have made
    // the search skip a folder.
    if (this.#listings.trustsOrder) return [...names];
    for await (const { key } of this.list(prefix, options)) {
      const end = key.indexOf('/', prefix.length);
      if (end !== -1) names.add(key.slice(prefix.length, end));
    }
    return [...names];
  }

  async #foldersFromBucket(prefix: string, options?: { signal?: AbortSignal }): Promise<string[]> {
    assertPrefix(prefix);
    const fullPrefix = this.#options.prefix + prefix;
    const names: string[] = [];
    let next: string | undefined;
    do {
      const page = await this.#bucket.listFoldersPage!(fullPrefix, { ...options, next });
      names.push(...page.folders.map((folder) => folder.slice(fullPrefix.length, -1)));
      next = page.next;
    } while (next !== undefined);
    return names.filter((name) => isKey(name));
  }

  /** Uploads a small object in one piece, a large one in parts. */
  async #upload(
    key: string,
    parts: PartReader,
    bytesMax: number,
    options: WriteOptions,
    file?: ResumableUpload['file'],
  ): Promise<void> {
    const { signal, onProgress } = options;
    const bucket = this.#bucket;
    const { isPaced = false } = this.#options;
    const { partBytes: neededPartBytes, partsInFlightMax } = partsFor(bytesMax, this.#options, bucket.limits);
    // The parts of a resumable upload must be multiples of 256 KiB.
    const partBytes =
      bucket.appendUpload === undefined ? neededPartBytes : Math.ceil(neededPartBytes / MEBIBYTE) * MEBIBYTE;
    // Read one byte more than expected, to detect a file that has grown.
    const firstBuffer = Buffer.allocUnsafeSlow(Math.min(bytesMax + 1, partBytes));
    const body = await parts.whole(firstBuffer, signal);
    // `body` is set if the whole content has fitted into the buffer.
    if (body !== undefined) {
      await bucket.put(key, body, { signal });
      onProgress?.(body.length);
    } else if (bucket.appendUpload === undefined) {
      await uploadInParts({ bucket, key, parts, firstBuffer, partBytes, partsInFlightMax, ...options });
    } else {
      const pace = isPaced ? { partsPerPiece: 1 } : { partsPerPiece: partsInFlightMax, file };
      await uploadResumably({ bucket, key, parts, partBytes, ...pace, ...options });
    }
  }

  #checkedFullKey(action: string, key: string, signal?: AbortSignal): string {
    assertKey(key);
    throwIfAborted(signal, action, key, this);
    return this.#options.prefix + key;
  }
}

async function openSource(path: string): Promise<{ file: FileHandle; bytes: number }> {
  try {
    const file = await open(path, 'r');
    const found = await file.stat();
    if (found.isFile()) return { file, bytes: found.size };
    await file.close();
  } catch (error) {
    throw new EtcdOpsError('STORE_FAILED', {
      message: `The file ${path} cannot be read`,
      cause: storeError('Reading', path, error),
    });
  }
  throw new EtcdOpsError('STORE_FAILED', { message: `${path} is not a regular file` });
}

function notDeleted(failures: readonly DeleteFailure[], store: string): EtcdOpsError {
  const shown = failures.slice(0, DENIED_SHOWN_MAX).map(({ key, reason }) => `${key} (${reason})`);
  const rest = failures.length > shown.length ? ` and ${failures.length - shown.length} more` : '';
  const remedy = failures.find((one) => one.remedy !== undefined)?.remedy;
  return new EtcdOpsError(failures.some(({ denied }) => denied) ? 'STORE_DENIED' : 'STORE_FAILED', {
    message: `Deleting failed at ${store}: ${shown.join(', ')}${rest}`,
    ...(remedy && { remedy }),
  });
}
