import { createHash, hash, randomBytes } from 'node:crypto';
import type { BlobClient, ContainerClient, ContainerListBlobsOptions } from '@azure/storage-blob';
import { describeError, isEtcdOpsError } from '../../base/errors.ts';
import type { BucketFacts, LockExtension, ObjectLock, VersionChoice } from '../common/object-store.ts';
import { deleteEach, deletionsAtOnce } from '../remote/delete-each.ts';
import { headerOf, type HttpAnswer } from '../remote/http-connection.ts';
import { downloadOf, emptyRead, isEmptyRange, notFound } from '../remote/http-download.ts';
import type {
  BucketLimits,
  CachedCredentials,
  DeleteFailure,
  PageOptions,
  PartReceipt,
  RemoteBucket,
  RemoteObject,
  RemoteRange,
  RemoteRead,
  RequestOptions,
  UploadPart,
} from '../remote/remote-bucket.ts';
import type { AzureConnection } from './azure-connection.ts';
import { NO_VERSION, parseBlobs, parseBlobVersions, parseFolders } from './azure-list.ts';
import type { AzureSpec } from './azure-settings.ts';

const MEBIBYTE = 1024 * 1024;
/** The number of blobs in one page of a listing. Azure allows 5,000, but the memory limit in remote-list.ts assumes pages of this size. */
const PAGE_BLOBS = 1000;

/**
 * A container of Azure Blob Storage. All requests follow the REST reference of the Blob service.
 *
 * A large object is uploaded as blocks, which are then committed with a block list. Uncommitted blocks cannot be listed by age or deleted,
 * but Azure removes them after a week.
 */
export class AzureBucket implements RemoteBucket {
  readonly limits: BucketLimits;
  readonly conditionalPut: boolean;
  readonly #connection: AzureConnection;
  /** Azure encrypts every blob at rest. A customer-managed key is selected by its encryption scope. */
  readonly #encryption: { encryptionScope?: string };
  /** Whether the account has versioning. It is undefined until the first write, because Azure reports it only in response to one. */
  #keepsVersions: boolean | undefined;

  constructor(connection: AzureConnection, spec: AzureSpec) {
    this.#connection = connection;
    this.conditionalPut = spec.conditionalPut ?? true;
    this.#encryption = spec.sse?.kmsKeyId === undefined ? {} : { encryptionScope: spec.sse.kmsKeyId };
    this.limits = {
      partBytesMin: MEBIBYTE,
      partBytesMax: 4000 * MEBIBYTE,
      partsMax: 50_000,
      deleteKeysMax: deletionsAtOnce(spec),
    };
  }

  get description(): string {
    return this.#connection.description;
  }

  async put(
    key: string,
    body: Uint8Array,
    { signal, ifAbsent = false }: RequestOptions & { ifAbsent?: boolean },
  ): Promise<'created' | 'exists'> {
    const options = {
      ...this.#encryption,
      // Azure verifies this MD5 against the received body, and stores it with the blob.
      blobHTTPHeaders: { blobContentMD5: hash('md5', body, 'buffer') },
      conditions: ifAbsent ? { ifNoneMatch: '*' } : {},
    };
    return await this.#connection.call<'created' | 'exists'>(
      (container) => container.getBlockBlobClient(key).upload(body, body.length, options),
      {
        action: `Writing ${key}`,
        signal,
        statuses: [201],
        // `refusals` maps Azure's error codes to results, instead of errors.
        refusals: ifAbsent ? { BlobAlreadyExists: 'exists', ConditionNotMet: 'exists' } : {},
        read: ({ headers }) => {
          this.#keepsVersions = headers['x-ms-version-id'] !== undefined;
          return 'created';
        },
      },
    );
  }

  /** Reads a byte range. Azure does not support ranges relative to the end of a blob, so for those the blob's size is requested first. */
  async read(key: string, range: RemoteRange, options: RequestOptions & VersionChoice): Promise<RemoteRead> {
    const { signal } = options;
    if ('last' in range || isEmptyRange(range)) {
      const object = await this.#statExisting(key, options);
      if (!('last' in range) || range.last === 0 || object.bytes === 0) return emptyRead(object, range);
      // The blob may have been replaced since its size was requested. The caller detects this, because the range then does not match the
      // new size.
      return await this.read(key, { from: Math.max(0, object.bytes - range.last) }, options);
    }
    const count = range.to === undefined ? undefined : range.to - range.from;
    const found = await this.#connection.call<RemoteRead | 'outside'>(
      (container) => blobOf(container, key, options).download(range.from, count),
      {
        action: `Reading ${key}`,
        signal,
        statuses: [200, 206],
        isDownload: true,
        refusals: { InvalidRange: 'outside' },
        read: (answer) => {
          // The MD5 covers the whole blob, so it cannot be checked for a partial response (206).
          const value = answer.status === 200 ? answer.headers['content-md5']?.toString() : undefined;
          const checksum = value === undefined ? undefined : { name: 'MD5', value, running: createHash('md5') };
          return downloadOf(answer, { key, etag: headerOf(answer, 'etag'), checksum });
        },
      },
    );
    // The range begins after the end of the blob.
    return found === 'outside' ? emptyRead(await this.#statExisting(key, options), range) : found;
  }

  async stat(key: string, options: RequestOptions & VersionChoice): Promise<RemoteObject | undefined> {
    return await this.#properties(key, options, (answer) => {
      // An account with a hierarchical namespace reports a directory as a blob with this header.
      if (answer.headers['x-ms-meta-hdi_isfolder'] === 'true') return undefined;
      const modifiedAtMs = Date.parse(headerOf(answer, 'last-modified'));
      return { key, bytes: Number(headerOf(answer, 'content-length')), modifiedAtMs, etag: headerOf(answer, 'etag') };
    });
  }

  async listPage(prefix: string, options: PageOptions): ReturnType<RemoteBucket['listPage']> {
    const page = await this.#list(`Listing ${prefix}`, listRange(prefix, options), options, parseBlobs);
    // Azure's listing includes the key at which it starts.
    return { ...page, objects: page.objects.filter(({ key }) => key !== options.after) };
  }

  /**
   * Lists one page of folders. An account with a hierarchical namespace lists `prod/` before `prod-eu/`, which is not byte order. Source:
   * "List Blobs", Remarks.
   */
  async listFoldersPage(prefix: string, options: PageOptions): Promise<ReturnType<typeof parseFolders>> {
    return await this.#connection.call(
      (container) => container.listBlobsByHierarchy('/', { prefix }).byPage(pageOptions(options)).next(),
      { action: `Listing ${prefix}`, signal: options.signal, statuses: [200], read: parseFolders },
    );
  }

  async listVersionsPage(prefix: string, options: PageOptions): Promise<ReturnType<typeof parseBlobVersions>> {
    const action = `Listing the versions below ${prefix}`;
    return await this.#list(
      action,
      { ...listRange(prefix, options), includeVersions: true },
      options,
      parseBlobVersions,
    );
  }

  async deleteBatch(keys: readonly string[], { signal }: RequestOptions): Promise<DeleteFailure[]> {
    return await deleteEach(keys, async (key) => {
      await this.#connection.call((container) => container.getBlobClient(key).delete(), {
        action: `Deleting ${key}`,
        signal,
        statuses: [202],
        refusals: { BlobNotFound: undefined },
        read: () => undefined,
      });
    });
  }

  /** Sends no request. The upload id is a random prefix for block ids, so that the blocks of two concurrent uploads do not mix. */
  startUpload(): Promise<string> {
    return Promise.resolve(randomBytes(12).toString('hex'));
  }

  async uploadPart({ key, uploadId, partNumber, body }: UploadPart, { signal }: RequestOptions): Promise<PartReceipt> {
    // All block ids of one blob must have the same length.
    const blockId = Buffer.from(`${uploadId}${String(partNumber).padStart(6, '0')}`).toString('base64');
    const options = { ...this.#encryption, transactionalContentMD5: hash('md5', body, 'buffer') };
    return await this.#connection.call(
      (container) => container.getBlockBlobClient(key).stageBlock(blockId, body, body.length, options),
      // The receipt's `etag` carries the block id to `completeUpload`.
      { action: `Writing ${key}`, signal, statuses: [201], read: () => ({ partNumber, etag: blockId }) },
    );
  }

  async completeUpload(
    { key, parts }: { key: string; parts: readonly PartReceipt[] },
    { signal }: RequestOptions,
  ): Promise<void> {
    const blockIds = parts.map(({ etag }) => etag);
    await this.#connection.call(
      (container) => container.getBlockBlobClient(key).commitBlockList(blockIds, this.#encryption),
      { action: `Writing ${key}`, signal, statuses: [201], read: () => undefined },
    );
  }

  /** Does nothing, because Azure removes uncommitted blocks by itself. */
  abortUpload(): Promise<void> {
    return Promise.resolve();
  }

  async objectLock(key: string, options: RequestOptions & VersionChoice): Promise<ObjectLock | undefined> {
    return await this.#properties(key, options, lockOf);
  }

  /** Extends the lock of a blob. The container must have version-level immutability enabled. */
  async extendLock(
    key: string,
    { retainUntilMs, mode }: LockExtension,
    options: RequestOptions & VersionChoice,
  ): Promise<void> {
    const policy = {
      expiriesOn: new Date(retainUntilMs),
      policyMode: mode === 'compliance' ? 'Locked' : 'Unlocked',
    } as const;
    await this.#connection.call((container) => blobOf(container, key, options).setImmutabilityPolicy(policy), {
      action: `Extending the lock of ${key}`,
      signal: options.signal,
      statuses: [200],
      read: () => undefined,
    });
  }

  async bucketFacts({ signal }: RequestOptions): Promise<BucketFacts> {
    const unreadable = ['lifecycle rules and the default lock period: only Azure Resource Manager shows them'];
    const headers = await this.#connection
      .call((container) => container.getProperties(), {
        action: 'Reading the settings of the container',
        signal,
        statuses: [200],
        read: (answer) => answer.headers,
      })
      .catch((error: unknown) => {
        if (isEtcdOpsError(error, 'CANCELLED')) throw error;
        unreadable.push(`immutability: ${describeError(error)}`);
        return undefined;
      });
    const locksVersions = headers?.['x-ms-immutable-storage-with-versioning-enabled'] === 'true';
    const hasPolicy = ['x-ms-has-immutability-policy', 'x-ms-has-legal-hold'].some(
      (name) => headers?.[name] === 'true',
    );
    // Version-level immutability requires versioning.
    const keepsVersions = locksVersions || this.#keepsVersions;
    if (keepsVersions === undefined) unreadable.push('versioning: Azure reports it only in the response to a write');
    return {
      unreadable,
      ...(keepsVersions === undefined ? {} : { versioning: keepsVersions ? 'on' : 'off' }),
      ...(headers === undefined ? {} : { objectLock: { enabled: locksVersions || hasPolicy, isDefaultUnknown: true } }),
    };
  }

  clockAheadMs(): number | undefined {
    return this.#connection.http.clockAheadMs;
  }

  get credentials(): CachedCredentials {
    return this.#connection.credentials;
  }

  close(): void {
    this.#connection.close();
  }

  async #statExisting(key: string, options: RequestOptions & VersionChoice): Promise<RemoteObject> {
    const object = await this.stat(key, options);
    if (object === undefined) throw notFound(key, this.description);
    return object;
  }

  async #properties<Result>(
    key: string,
    options: RequestOptions & VersionChoice,
    read: (answer: HttpAnswer) => Result | undefined,
  ): Promise<Result | undefined> {
    return await this.#connection.call((container) => blobOf(container, key, options).getProperties(), {
      action: `Reading ${key}`,
      signal: options.signal,
      statuses: [200],
      refusals: { BlobNotFound: undefined },
      read,
    });
  }

  async #list<Page>(
    action: string,
    query: ContainerListBlobsOptions,
    options: PageOptions,
    read: (answer: HttpAnswer) => Page,
  ): Promise<Page> {
    return await this.#connection.call(
      (container) => container.listBlobsFlat(query).byPage(pageOptions(options)).next(),
      {
        action,
        signal: options.signal,
        statuses: [200],
        read,
      },
    );
  }
}

function pageOptions({ next }: PageOptions): { maxPageSize: number; continuationToken?: string } {
  return { maxPageSize: PAGE_BLOBS, ...(next === undefined ? {} : { continuationToken: next }) };
}

/** Azure's `startFrom` is inclusive, and is used only for the first page. Later pages use the continuation marker. */
function listRange(prefix: string, { after, next }: PageOptions): ContainerListBlobsOptions {
  return after === undefined || next !== undefined || after <= prefix ? { prefix } : { prefix, startFrom: after };
}

function blobOf(container: ContainerClient, key: string, { versionId }: VersionChoice): BlobClient {
  const blob = container.getBlobClient(key);
  return versionId === undefined || versionId === NO_VERSION ? blob : blob.withVersion(versionId);
}

/** Returns a blob's lock, if any. A locked immutability policy is reported as `compliance` mode, and an unlocked one as `governance`. */
function lockOf({ headers }: HttpAnswer): ObjectLock | undefined {
  const legalHold = headers['x-ms-legal-hold'] === 'true';
  const retainUntilMs = Date.parse(String(headers['x-ms-immutability-policy-until-date']));
  if (Number.isNaN(retainUntilMs)) return legalHold ? { legalHold } : undefined;
  const isLocked = String(headers['x-ms-immutability-policy-mode']).toLowerCase() === 'locked';
  return { retainUntilMs, mode: isLocked ? 'compliance' : 'governance', legalHold };
}
