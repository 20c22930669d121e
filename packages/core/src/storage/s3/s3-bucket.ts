import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  ListPartsCommand,
  PutObjectCommand,
  UploadPartCommand,
  type HeadObjectCommandOutput,
} from '@aws-sdk/client-s3';
import { Readable } from 'node:stream';
import { EtcdOpsError } from '../../base/errors.ts';
import type { ListPage } from '../common/list-page.ts';
import type { BucketFacts, LockExtension, ObjectLock, VersionChoice } from '../common/object-store.ts';
import type { VersionCursor, VersionPage } from '../common/version-page.ts';
import type {
  BucketLimits,
  CachedCredentials,
  DeleteFailure,
  PageOptions,
  PartReceipt,
  PartTimesPage,
  RemoteBucket,
  RemoteObject,
  RemoteRange,
  RemoteRead,
  RequestOptions,
  Upload,
  UploadPart,
  UploadedParts,
  UploadsPage,
} from '../remote/remote-bucket.ts';
import { readBucketFacts } from './s3-bucket-facts.ts';
import { checksumsOf, lockOf, objectOf, uploadsOf } from './s3-answers.ts';
import { contentRange, rangeHeader } from '../remote/http-download.ts';
import { encryptionOf } from './s3-client.ts';
import { S3Connection } from './s3-connection.ts';
import { deleteMany, deleteOne } from './s3-deletions.ts';
import { readListHere, sdkListPage } from './s3-list.ts';
import { readS3Failure } from './s3-errors.ts';
import { extendS3Lock, hasS3DeleteMarker, listS3Versions } from './s3-versions.ts';
import type { Environment } from '../common/proxy-environment.ts';
import { awsEnvironment } from './s3-env.ts';
import type { S3StoreSpec } from '../common/store-spec.ts';

const MEBIBYTE = 1024 ** 2;
/** The error codes of servers that do not support conditional puts at all. */
const CONDITION_UNSUPPORTED = ['NotImplemented', 'UnsupportedOperation'];

/** MinIO lists unfinished uploads only for an exact object key, not for a prefix (ListMultipartUploads in cmd/erasure-multipart.go). */
const UPLOADS_OF_MINIO =
  'unfinished uploads: MinIO does not list them by folder, so etcd-ops cannot remove them; MinIO itself removes them after a day (see its setting api stale_uploads_expiry)';

function isMinio(product: string | undefined): boolean {
  return /^minio/i.test(product ?? '');
}

/** A bucket of S3 or a compatible server, using the SDK's client. */
export class S3Bucket implements RemoteBucket {
  readonly limits: BucketLimits;
  readonly conditionalPut: boolean;
  readonly #spec: S3StoreSpec;
  readonly #connection: S3Connection;

  constructor(spec: S3StoreSpec, environment: Environment = awsEnvironment()) {
    this.#spec = spec;
    const connection = (this.#connection = new S3Connection(spec, environment));
    this.limits = {
      partBytesMin: 5 * MEBIBYTE,
      partBytesMax: 5 * 1024 * MEBIBYTE,
      // No request tells a server's limit. The lowest known one is Scaleway's (its manual, "Managing multipart uploads").
      get partsMax() {
        return connection.isKnownAsAmazon ? 10_000 : 1_000;
      },
      // Deleting several keys in one request requires a checksum; deleting a single key does not.
      deleteKeysMax: spec.checksums === 'none' ? 1 : 1000,
    };
    this.conditionalPut = spec.conditionalPut ?? true;
  }

  get description(): string {
    return this.#connection.description;
  }

  async put(
    key: string,
    body: Uint8Array,
    options: RequestOptions & { ifAbsent?: boolean },
  ): Promise<'created' | 'exists' | 'unsupported'> {
    const command = new PutObjectCommand({
      ...this.#objectParams(key),
      ...encryptionOf(this.#spec),
      Body: body,
      ContentLength: body.length,
      ...(options.ifAbsent === true ? { IfNoneMatch: '*' } : {}),
    });
    return await this.#connection.run(`Writing ${key}`, options, async (send) => {
      try {
        await send((client, request) => client.send(command, request));
        return 'created';
      } catch (error) {
        const { status, reason } = readS3Failure(error);
        if (options.ifAbsent !== true) throw error;
        if (status === 412) return 'exists';
        if (CONDITION_UNSUPPORTED.includes(reason)) return 'unsupported';
        throw error;
      }
    });
  }

  async read(key: string, range: RemoteRange, options: RequestOptions & VersionChoice): Promise<RemoteRead> {
    if ('to' in range && range.to !== undefined && range.to <= range.from) return await this.#readNothing(key, options);
    const command = new GetObjectCommand({ ...this.#objectParams(key, options), Range: rangeHeader(range) });
    const answer = await this.#connection.run(`Reading ${key}`, options, async (send) => {
      try {
        return await send((client, request) => client.send(command, request));
      } catch (error) {
        // 416 means that the range is outside the object.
        if (readS3Failure(error).status === 416) return undefined;
        throw error;
      }
    });
    // rclone 1.73 rejects a suffix range that is longer than the object, although RFC 9110 requires it to return the whole object.
    if (answer === undefined && 'last' in range) return await this.read(key, { from: 0 }, options);
    if (answer === undefined) return await this.#readNothing(key, options);
    // An abort must also stop the body, which is still being read after the request has returned.
    const body = answer.Body as unknown as Readable;
    const stop = (): void => void body.destroy();
    options.signal?.addEventListener('abort', stop, { once: true });
    body.once('close', () => options.signal?.removeEventListener('abort', stop));
    const { bytes, ...part } = contentRange(answer.ContentRange, answer.ContentLength);
    return { object: objectOf(key, answer, bytes), ...part, body, discard: stop };
  }

  async stat(key: string, options: RequestOptions & VersionChoice): Promise<RemoteObject | undefined> {
    const found = await this.#head(key, options);
    return found === undefined ? undefined : objectOf(key, found, found.ContentLength ?? 0);
  }

  async listPage(prefix: string, options: PageOptions): Promise<ListPage> {
    const command = new ListObjectsV2Command({
      Bucket: this.#spec.bucket,
      Prefix: prefix,
      MaxKeys: options.pageKeysMax,
      ...(options.next === undefined ? {} : { ContinuationToken: options.next }),
      ...(options.after === undefined || options.next !== undefined ? {} : { StartAfter: options.after }),
    });
    // Our faster parser takes the response from the SDK, and sets `parsed.page`. If it cannot, the SDK's result is used.
    const parsed = readListHere(command);
    const page = await this.#connection.request(`Listing ${prefix}`, options, command);
    return parsed.page ?? sdkListPage(page, { prefix, store: this.description });
  }

  async deleteBatch(keys: readonly string[], options: RequestOptions): Promise<DeleteFailure[]> {
    const { bucket: Bucket } = this.#spec;
    if (keys.length === 0) return [];
    return this.limits.deleteKeysMax === 1
      ? await deleteOne(this.#connection, this.#objectParams(keys[0]!), options)
      : await deleteMany(this.#connection, { Bucket, keys }, options);
  }

  async startUpload(key: string, options: RequestOptions): Promise<string> {
    const command = new CreateMultipartUploadCommand({ ...this.#objectParams(key), ...encryptionOf(this.#spec) });
    const { UploadId } = await this.#connection.request(`Writing ${key}`, options, command);
    if (UploadId !== undefined) return UploadId;
    throw new EtcdOpsError('STORE_REFUSED', { message: `Writing ${key}: ${this.description} returned no upload id` });
  }

  async uploadPart(part: UploadPart, options: RequestOptions): Promise<PartReceipt> {
    const { key, uploadId: UploadId, partNumber, body } = part;
    const command = new UploadPartCommand({
      ...this.#objectParams(key),
      UploadId,
      PartNumber: partNumber,
      Body: body,
      ContentLength: body.length,
    });
    const answer = await this.#connection.request(`Writing part ${partNumber} of ${key}`, options, command);
    return { partNumber, etag: answer.ETag ?? '', checksums: checksumsOf(answer) };
  }

  async completeUpload(upload: UploadedParts, options: RequestOptions): Promise<void> {
    const command = new CompleteMultipartUploadCommand({
      ...this.#objectParams(upload.key),
      UploadId: upload.uploadId,
      MultipartUpload: {
        Parts: upload.parts.map(({ partNumber, etag, checksums }) => ({
          PartNumber: partNumber,
          ETag: etag,
          ...checksums,
        })),
      },
    });
    await this.#connection.request(`Writing ${upload.key}`, options, command);
  }

  async abortUpload({ key, uploadId }: Upload, options: RequestOptions): Promise<void> {
    const command = new AbortMultipartUploadCommand({ ...this.#objectParams(key), UploadId: uploadId });
    await this.#connection.run(`Aborting the upload of ${key}`, options, async (send) => {
      try {
        await send((client, request) => client.send(command, request));
      } catch (error) {
        // The upload is already gone.
        if (readS3Failure(error).status !== 404) throw error;
      }
    });
  }

  async listUploads(prefix: string, options: PageOptions): Promise<UploadsPage> {
    const [KeyMarker, UploadIdMarker] = options.next === undefined ? [] : (JSON.parse(options.next) as string[]);
    const command = new ListMultipartUploadsCommand({
      Bucket: this.#spec.bucket,
      Prefix: prefix,
      ...(KeyMarker === undefined ? {} : { KeyMarker }),
      ...(UploadIdMarker === undefined ? {} : { UploadIdMarker }),
    });
    const page = await this.#connection.request(`Listing the unfinished uploads below ${prefix}`, options, command);
    return uploadsOf(page);
  }

  async listPartTimes({ key, uploadId: UploadId }: Upload, { next, ...options }: PageOptions): Promise<PartTimesPage> {
    const from = next === undefined ? {} : { PartNumberMarker: next };
    const command = new ListPartsCommand({ ...this.#objectParams(key), UploadId, ...from });
    const page = await this.#connection.request(`Listing the parts of ${key}`, options, command);
    const partsMs = (page.Parts ?? []).map(({ LastModified }) => LastModified?.getTime() ?? Date.now());
    return { partsMs, next: page.IsTruncated === true ? page.NextPartNumberMarker : undefined };
  }

  async objectLock(key: string, options: RequestOptions & VersionChoice): Promise<ObjectLock | undefined> {
    const found = await this.#head(key, options);
    return found === undefined ? undefined : lockOf(found);
  }

  async extendLock(key: string, lock: LockExtension, options: RequestOptions & VersionChoice): Promise<void> {
    await extendS3Lock(this.#connection, this.#objectParams(key, options), lock, options);
  }

  async listVersionsPage(prefix: string, options: RequestOptions & VersionCursor): Promise<VersionPage> {
    return await listS3Versions(this.#connection, { bucket: this.#spec.bucket, prefix }, options);
  }

  async hasDeleteMarker(key: string, options: RequestOptions): Promise<boolean> {
    return await hasS3DeleteMarker(this.#connection, this.#objectParams(key), options);
  }

  async bucketFacts(options: RequestOptions): Promise<BucketFacts> {
    const facts = await readBucketFacts(async (what, work) => {
      return await this.#connection.run(what, options, (send) =>
        send((client, request) => work(client, this.#spec.bucket, request)),
      );
    });
    const unreadable = [...facts.unreadable, ...(isMinio(this.#connection.product) ? [UPLOADS_OF_MINIO] : [])];
    return { ...facts, unreadable };
  }

  clockAheadMs(): number | undefined {
    return this.#connection.clockAheadMs;
  }

  get credentials(): CachedCredentials {
    return this.#connection.credentials;
  }

  close(): void {
    this.#connection.close();
  }

  #objectParams(key: string, { versionId }: VersionChoice = {}): { Bucket: string; Key: string; VersionId?: string } {
    return { Bucket: this.#spec.bucket, Key: key, ...(versionId === undefined ? {} : { VersionId: versionId }) };
  }

  async #head(key: string, options: RequestOptions & VersionChoice): Promise<HeadObjectCommandOutput | undefined> {
    const command = new HeadObjectCommand(this.#objectParams(key, options));
    return await this.#connection.run(`Reading ${key}`, options, async (send) => {
      try {
        return await send((client, request) => client.send(command, request));
      } catch (error) {
        const { status, reason } = readS3Failure(error);
        if (status === 404 && reason !== 'NoSuchBucket') return undefined;
        throw error;
      }
    });
  }

  /** Handles a range that contains no bytes, by checking only that the object exists. */
  async #readNothing(key: string, options: RequestOptions & VersionChoice): Promise<RemoteRead> {
    const object = await this.stat(key, options);
    if (object === undefined) {
      throw new EtcdOpsError('STORE_NOT_FOUND', { message: `The object ${key} does not exist at ${this.description}` });
    }
    return { object, start: 0, end: 0, body: Readable.from([]), discard: () => {} };
  }
}
