import { randomUUID } from 'node:crypto';
import { monotonicMs } from '../../base/clock.ts';
import { crc32c } from '../../base/crc32c.ts';
import { describeError, isEtcdOpsError } from '../../base/errors.ts';
import type { BucketFacts, LockExtension, ObjectLock, VersionChoice } from '../common/object-store.ts';
import type { VersionPage } from '../common/version-page.ts';
import { describeAnswer, WrongAnswer } from '../common/wrong-answer.ts';
import { deleteEach, deletionsAtOnce } from '../remote/delete-each.ts';
import { headerOf, type HttpAnswer, type ServiceRejection } from '../remote/http-connection.ts';
import {
  downloadOf,
  emptyRead,
  isEmptyRange,
  notFound,
  rangeHeader,
  type StoredChecksum,
} from '../remote/http-download.ts';
import type {
  BucketLimits,
  CachedCredentials,
  DeleteFailure,
  PageOptions,
  RemoteBucket,
  RemoteObject,
  RemoteRange,
  RemoteRead,
  RequestOptions,
  Upload,
  UploadPiece,
} from '../remote/remote-bucket.ts';
import type { GcsConnection } from './gcs-connection.ts';
import {
  factsOf,
  jsonOf,
  LISTED_FIELDS,
  lockOf,
  lockOfPolicy,
  objectOf,
  resourceOf,
  versionsOf,
  type GcsBucketResource,
  type GcsObject,
} from './gcs-resources.ts';
import type { GcsSpec } from './gcs-settings.ts';

const MEBIBYTE = 1024 * 1024;
/** How long the bucket's retention policy is cached, so that reading the locks of thousands of objects fetches the policy only once. */
const POLICY_KEPT_MS = 60_000;
const JSON_TYPE = 'application/json; charset=UTF-8';
const CONTENT_TYPE = 'application/octet-stream';

/**
 * A bucket of Google Cloud Storage. All requests follow the reference of the JSON API, and "Perform resumable uploads".
 *
 * A large object is sent as a resumable upload. An unfinished resumable upload costs nothing, and expires after a week. The alternative
 * would be to upload parts in parallel and compose them. But each part would then be an object, which cannot be deleted from a locked
 * bucket.
 */
export class GcsBucket implements RemoteBucket {
  readonly limits: BucketLimits;
  readonly conditionalPut: boolean;
  readonly #connection: GcsConnection;
  readonly #path: string;
  /** The Cloud KMS key for encryption at rest. Without one, Google encrypts objects with its own keys. */
  readonly #kmsKeyName: string | undefined;
  #policy: { untilMs: number; resource: Promise<GcsBucketResource | undefined> } | undefined;

  constructor(connection: GcsConnection, spec: GcsSpec) {
    this.#connection = connection;
    this.#path = `/storage/v1/b/${spec.bucket}`;
    this.#kmsKeyName = spec.sse?.kmsKeyId;
    this.conditionalPut = spec.conditionalPut ?? true;
    this.limits = {
      partBytesMin: MEBIBYTE,
      partBytesMax: 512 * MEBIBYTE,
      partsMax: Infinity,
      deleteKeysMax: deletionsAtOnce(spec),
    };
  }

  get description(): string {
    return this.#connection.description;
  }

  /** Uploads an object with a multipart request. The request's metadata carries a CRC-32C, which the service checks against the content. */
  async put(
    key: string,
    content: Uint8Array,
    { signal, ifAbsent = false }: RequestOptions & { ifAbsent?: boolean },
  ): Promise<'created' | 'exists'> {
    const boundary = randomUUID();
    const metadata = JSON.stringify({ name: key, crc32c: checksumBytes(crc32c(content)).toString('base64') });
    const head = `--${boundary}\r\nContent-Type: ${JSON_TYPE}\r\n\r\n${metadata}\r\n--${boundary}\r\nContent-Type: ${CONTENT_TYPE}\r\n\r\n`;
    const outcome = await this.#connection.call<'created' | 'no bucket' | ServiceRejection>(
      {
        method: 'POST',
        path: `/upload${this.#path}/o`,
        // Generation 0 matches only if the object does not exist.
        query: { uploadType: 'multipart', ifGenerationMatch: ifAbsent ? '0' : undefined, kmsKeyName: this.#kmsKeyName },
        headers: { 'content-type': `multipart/related; boundary=${boundary}` },
        body: Buffer.concat([Buffer.from(head), content, Buffer.from(`\r\n--${boundary}--\r\n`)]),
      },
      {
        action: `Writing ${key}`,
        signal,
        statuses: ifAbsent ? [200, 412] : [200],
        refusals: { notFound: 'no bucket' },
        read: (answer) => {
          const refusal = answer.status === 412 ? this.#connection.refusalOf(answer) : undefined;
          if (refusal !== undefined) return refusal;
          const { bytes } = objectOf(resourceOf(answer, 'object'));
          if (bytes !== content.length) {
            throw new WrongAnswer(`an object of ${bytes} instead of ${content.length} bytes`);
          }
          return 'created';
        },
      },
    );
    // Any other outcome than these two strings is the rejection with status 412.
    if (typeof outcome === 'string') return this.#requireBucket<'created'>(`Writing ${key}`, outcome);
    // The status 412 normally means that the object already exists. Check that it really does, because an organisation or bucket policy can
    // cause the same status. Source: "HTTP status and error codes for JSON".
    if ((await this.stat(key, { signal })) !== undefined) return 'exists';
    throw this.#connection.http.failure(`Writing ${key}`, { ...outcome, status: 412 });
  }

  async read(key: string, range: RemoteRange, options: RequestOptions & VersionChoice): Promise<RemoteRead> {
    const { signal, versionId } = options;
    const isWhole = 'from' in range && range.from === 0 && range.to === undefined;
    const download = async (): Promise<RemoteRead | number> =>
      await this.#connection.call(
        {
          method: 'GET',
          path: this.#objectPath(key),
          query: { alt: 'media', generation: versionId },
          headers: isWhole ? {} : { range: rangeHeader(range) },
        },
        {
          action: `Reading ${key}`,
          signal,
          statuses: [200, 206, 404, 416],
          isDownload: true,
          read: (answer) =>
            answer.status > 400
              ? answer.status
              : downloadOf(answer, { key, etag: headerOf(answer, 'x-goog-generation'), checksum: checksumOf(answer) }),
        },
      );
    // An empty range needs no download, and is handled like the status 416 (Range Not Satisfiable).
    const readOrStatus = isEmptyRange(range) ? 416 : await download();
    return typeof readOrStatus === 'number' ? await this.#confirmNoContent(key, range, options) : readOrStatus;
  }

  async stat(key: string, options: RequestOptions & VersionChoice): Promise<RemoteObject | undefined> {
    return await this.#metadata(key, options, objectOf);
  }

  async listPage(prefix: string, options: PageOptions): ReturnType<RemoteBucket['listPage']> {
    const { after } = options;
    // `startOffset` is inclusive, so the page may begin with the key `after` itself.
    return await this.#list(`Listing ${prefix}`, { prefix, startOffset: after }, options, (items) => ({
      objects: items
        .filter(({ name }) => name !== after)
        .map(objectOf)
        .map(({ key, bytes, modifiedAtMs }) => ({ key, bytes, modifiedAtMs })),
    }));
  }

  async listVersionsPage(prefix: string, options: PageOptions): Promise<VersionPage> {
    const query = { prefix, startOffset: options.after, versions: 'true' };
    return await this.#list(`Listing the versions below ${prefix}`, query, options, (items) => ({
      versions: versionsOf(items),
    }));
  }

  async deleteBatch(keys: readonly string[], { signal }: RequestOptions): Promise<DeleteFailure[]> {
    return await deleteEach(keys, async (key) => await this.#delete(key, { signal }));
  }

  /** Returns only the query string of the upload session's URL, because behind a proxy its origin differs from the endpoint. */
  async startUpload(key: string, { signal }: RequestOptions): Promise<string> {
    const session = await this.#connection.call(
      {
        method: 'POST',
        path: `/upload${this.#path}/o`,
        query: { uploadType: 'resumable', name: key, kmsKeyName: this.#kmsKeyName },
        headers: { 'content-type': JSON_TYPE, 'x-upload-content-type': CONTENT_TYPE },
        body: '{}',
      },
      {
        action: `Writing ${key}`,
        signal,
        statuses: [200],
        refusals: { notFound: 'no bucket' },
        read: (answer): string => {
          const address = URL.parse(headerOf(answer, 'location'));
          if (address?.searchParams.has('upload_id') !== true) throw new WrongAnswer('a response without an upload id');
          return address.search;
        },
      },
    );
    return this.#requireBucket(`Writing ${key}`, session);
  }

  /** Sends one piece of a resumable upload. Returns how many bytes the store has so far, or `complete`. */
  async appendUpload(
    { key, uploadId, offset, bytes, body, total }: UploadPiece,
    { signal }: RequestOptions,
  ): Promise<number | 'complete'> {
    const action = `Writing ${key}`;
    const checksum = total === undefined ? undefined : checksumBytes(total.crc32c).toString('base64');
    const headers = {
      'content-length': String(bytes),
      // A range of `*` only asks for the state. The total is `*` until it is known, and the last piece carries the checksum.
      'content-range': `bytes ${bytes === 0 ? '*' : `${offset}-${offset + bytes - 1}`}/${total?.bytes ?? '*'}`,
      ...(offset + bytes === total?.bytes ? { 'x-goog-hash': `crc32c=${checksum}` } : {}),
    };
    const stored = await this.#connection.call(
      { method: 'PUT', path: `/upload${this.#path}/o${uploadId}`, headers, body },
      { action, signal, statuses: [200, 201, 308, 410], read: parseUploadState },
    );
    if (typeof stored === 'number') return stored;
    if (stored !== 'gone') {
      if (Number(stored.size) === total?.bytes && stored.crc32c === checksum) return 'complete';
      // Delete the corrupt object. Google itself rejects an upload with a wrong checksum. An emulator ignores the checksum, and may append
      // a retried chunk of the upload twice.
      await this.#delete(key, { signal, versionId: stored.generation });
    }
    const detail =
      stored === 'gone' ? 'the upload session has expired' : 'the stored object differs from the data that was sent';
    // This is the code of S3 for an upload that must be started again.
    throw this.#connection.http.failure(action, { reason: 'NoSuchUpload', detail });
  }

  async abortUpload({ key, uploadId }: Upload, { signal }: RequestOptions): Promise<void> {
    await this.#connection.call(
      { method: 'DELETE', path: `/upload${this.#path}/o${uploadId}`, headers: { 'content-length': '0' } },
      // Google confirms a cancelled upload with the status 499.
      { action: `Ending the upload of ${key}`, signal, statuses: [499, 204, 404, 410], read: () => undefined },
    );
  }

  async objectLock(key: string, options: RequestOptions & VersionChoice): Promise<ObjectLock | undefined> {
    const lock = await this.#metadata(key, options, lockOf);
    if (lock?.ofBucket !== true) return lock;
    // Only the bucket's metadata shows whether its policy can be removed, and whether individual objects can be locked for longer.
    if (this.#policy === undefined || monotonicMs() > this.#policy.untilMs) {
      this.#policy = {
        untilMs: monotonicMs() + POLICY_KEPT_MS,
        resource: this.#readBucketResource({}).catch(() => undefined),
      };
    }
    return lockOfPolicy(lock, await this.#policy.resource);
  }

  /** The bucket must have object retention enabled. The request omits `overrideUnlockedRetention`, so it cannot shorten a lock. */
  async extendLock(
    key: string,
    { retainUntilMs, mode }: LockExtension,
    { signal, versionId }: RequestOptions & VersionChoice,
  ): Promise<void> {
    const retainUntilTime = new Date(retainUntilMs).toISOString();
    await this.#connection.call(
      {
        method: 'PATCH',
        path: this.#objectPath(key),
        query: { generation: versionId },
        headers: { 'content-type': JSON_TYPE },
        body: JSON.stringify({ retention: { mode: mode === 'compliance' ? 'Locked' : 'Unlocked', retainUntilTime } }),
      },
      {
        action: `Extending the lock of ${key}`,
        signal,
        statuses: [200],
        read: (answer) => {
          if (jsonOf(answer)?.['name'] !== key) {
            throw new WrongAnswer(`${describeAnswer(answer)} instead of the object`);
          }
        },
      },
    );
  }

  async bucketFacts({ signal }: RequestOptions): Promise<BucketFacts> {
    return await this.#readBucketResource({ signal })
      .then(factsOf)
      .catch((error: unknown) => {
        if (isEtcdOpsError(error, 'CANCELLED')) throw error;
        return { unreadable: [`versioning, locks and lifecycle rules: ${describeError(error)}`] };
      });
  }

  clockAheadMs(): number | undefined {
    return this.#connection.http.clockAheadMs;
  }

  get credentials(): CachedCredentials {
    return this.#connection.credentials;
  }

  close(): void {
    this.#connection.http.close();
  }

  async #readBucketResource({ signal }: RequestOptions): Promise<GcsBucketResource> {
    return await this.#connection.call(
      { method: 'GET', path: this.#path },
      {
        action: 'Reading the settings of the bucket',
        signal,
        statuses: [200],
        read: (answer) => resourceOf(answer, 'bucket'),
      },
    );
  }

  #objectPath(key: string): string {
    return `${this.#path}/o/${encodeURIComponent(key)}`;
  }

  /** Throws if the bucket is missing. For a request that does not refer to an existing object, a 404 can only mean a missing bucket. */
  #requireBucket<Result>(action: string, result: Result | 'no bucket'): Result {
    if (result !== 'no bucket') return result;
    throw this.#connection.http.failure(action, { reason: 'NoSuchBucket', status: 404, detail: 'it was not found' });
  }

  /** Confirms a download's status 404 or 416 with the object's metadata, because any server could have sent such a plain response. */
  async #confirmNoContent(
    key: string,
    range: RemoteRange,
    options: RequestOptions & VersionChoice,
  ): Promise<RemoteRead> {
    const object = await this.stat(key, options);
    if (object === undefined) throw notFound(key, this.description);
    if (isEmptyRange(range) || object.bytes <= ('from' in range ? range.from : 0)) return emptyRead(object, range);
    const detail = 'the store returned no content for an object that exists';
    throw this.#connection.http.failure(`Reading ${key}`, { reason: 'WrongAnswer', detail });
  }

  async #metadata<Result>(
    key: string,
    { signal, versionId }: RequestOptions & VersionChoice,
    read: (object: GcsObject) => Result | undefined,
  ): Promise<Result | undefined> {
    return await this.#connection.call(
      { method: 'GET', path: this.#objectPath(key), query: { generation: versionId } },
      {
        action: `Reading ${key}`,
        signal,
        statuses: [200],
        refusals: { notFound: undefined },
        read: (answer) => read(resourceOf(answer, 'object')),
      },
    );
  }

  async #list<Page extends object>(
    action: string,
    query: Record<string, string | undefined>,
    { signal, next }: PageOptions,
    read: (items: GcsObject[]) => Page,
  ): Promise<Page & { next: string | undefined }> {
    const page = await this.#connection.call<(Page & { next: string | undefined }) | 'no bucket'>(
      {
        method: 'GET',
        path: `${this.#path}/o`,
        query: { ...query, pageToken: next, fields: LISTED_FIELDS, prettyPrint: 'false' },
      },
      {
        action,
        signal,
        statuses: [200],
        refusals: { notFound: 'no bucket' },
        read: (answer) => {
          const { items, nextPageToken } = resourceOf(answer, 'objects');
          return { ...read(items ?? []), next: nextPageToken || undefined };
        },
      },
    );
    return this.#requireBucket(action, page);
  }

  async #delete(key: string, { signal, versionId }: RequestOptions & VersionChoice): Promise<void> {
    await this.#connection.call(
      { method: 'DELETE', path: this.#objectPath(key), query: { generation: versionId } },
      {
        action: `Deleting ${key}`,
        signal,
        statuses: [204, 200],
        refusals: { notFound: undefined },
        read: (answer) => {
          // Google answers with 204; fake-gcs-server with 200 and `null`.
          if (answer.status === 200 && answer.body.toString().trim() !== 'null') {
            throw new WrongAnswer(describeAnswer(answer));
          }
        },
      },
    );
  }
}

/** Returns the bytes stored so far (status 308), the finished object, or `gone` if the upload session has expired. */
function parseUploadState(answer: HttpAnswer): number | GcsObject | 'gone' {
  if (answer.status === 410) return 'gone';
  if (answer.status !== 308) return resourceOf(answer, 'object');
  // The header is `bytes=0-<last byte>`, and is missing if nothing has been stored.
  const [, last = -1] = /^bytes=0-(\d+)$/.exec(answer.headers.range ?? '') ?? [];
  return Number(last) + 1;
}

function checksumBytes(checksum: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(checksum);
  return bytes;
}

/** Reads the CRC-32C from the header `x-goog-hash`, and pairs it with a running checksum for the download. */
function checksumOf({ headers }: HttpAnswer): StoredChecksum | undefined {
  const [, value] = /crc32c=([\w+/]+=*)/.exec(String(headers['x-goog-hash'])) ?? [];
  let sum = 0;
  const running = { update: (chunk: Uint8Array) => (sum = crc32c(chunk, sum)), digest: () => checksumBytes(sum) };
  return value === undefined ? undefined : { name: 'CRC-32C', value, running };
}
