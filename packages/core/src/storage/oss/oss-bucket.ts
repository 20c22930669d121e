import { createHash } from 'node:crypto';
import { asBuffer } from '../../base/byte-slice.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import type { BucketFacts, LockExtension, ObjectLock, VersionChoice } from '../common/object-store.ts';
import type { VersionCursor, VersionPage } from '../common/version-page.ts';
import { ossBucketFacts, readWorm } from './oss-bucket-facts.ts';
import type { OssCalls } from './oss-calls.ts';
import { combineCrc64, crc64 } from './oss-crc64.ts';
import { decodeUrlName, parseListPage, type ListPage } from '../common/list-page.ts';
import { ossRead, remoteObject } from './oss-read.ts';
import { extendOssRetention, listOssVersions, ossVersion, readOssRetention } from './oss-versions.ts';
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

const PAGE_KEYS = '1000';

export interface OssEncryption {
  mode: 'AES256' | 'KMS';
  kmsKeyId?: string;
}

/** A bucket of Alibaba Cloud's OSS; each method sends one request. */
export class OssBucket implements RemoteBucket {
  readonly description: string;
  readonly conditionalPut: boolean;
  readonly limits: BucketLimits = {
    partBytesMin: 100 * 1024,
    partBytesMax: 5 * 1024 ** 3,
    partsMax: 10_000,
    deleteKeysMax: 1000,
  };
  readonly #bucket: string;
  readonly #calls: OssCalls;
  readonly #sseHeaders: Record<string, string>;

  constructor(
    calls: OssCalls,
    { bucket, sse, conditionalPut }: { bucket: string; sse?: OssEncryption | undefined; conditionalPut: boolean },
  ) {
    this.#bucket = bucket;
    this.#calls = calls;
    this.description = `OSS ${bucket} at ${calls.endpointUrl}`;
    this.conditionalPut = conditionalPut;
    this.#sseHeaders = {
      ...(sse === undefined ? {} : { 'x-oss-server-side-encryption': sse.mode }),
      ...(sse?.kmsKeyId === undefined ? {} : { 'x-oss-server-side-encryption-key-id': sse.kmsKeyId }),
    };
  }

  /** Uploads an object. The SDK sends an MD5 of the body, so that OSS rejects data that was corrupted in transit. */
  async put(
    key: string,
    body: Uint8Array,
    { ifAbsent = false, signal }: RequestOptions & { ifAbsent?: boolean },
  ): Promise<'created' | 'exists'> {
    const headers = { ...this.#sseHeaders, ...(ifAbsent ? { 'x-oss-forbid-overwrite': 'true' } : {}) };
    const bytes = asBuffer(body);
    const done = await this.#calls.run(
      { operation: 'PutObject', action: 'Writing', key, signal, expected: ifAbsent ? ['FileAlreadyExists'] : [] },
      async (sdk) => await sdk.put(key, bytes, { headers }),
    );
    if (done === 'FileAlreadyExists') return 'exists';
    // Do not retry a conditional put after a checksum mismatch. The retry would find the corrupted object, and assume that another daemon
    // wrote it.
    this.#checkCrc(key, done.res.headers['x-oss-hash-crc64ecma'], crc64(bytes), { again: !ifAbsent });
    return 'created';
  }

  async read(key: string, range: RemoteRange, options: RequestOptions & VersionChoice): Promise<RemoteRead> {
    return await ossRead(this.#calls, { key, range, ...options, stat: async () => await this.stat(key, options) });
  }

  async stat(key: string, { signal, versionId }: RequestOptions & VersionChoice): Promise<RemoteObject | undefined> {
    const found = await this.#calls.run(
      { operation: 'HeadObject', action: 'Looking at', key, signal, expected: ['NoSuchKey'] },
      async (sdk) => await sdk.head(key, { subres: ossVersion({ versionId }) }),
    );
    return found === 'NoSuchKey' ? undefined : remoteObject(key, found.res.headers);
  }

  /** Requests URL-encoded names, because objects from other programs may have names that XML cannot represent. */
  async listPage(prefix: string, { after, next, signal }: PageOptions): Promise<ListPage> {
    const from = next === undefined ? { 'start-after': after } : { 'continuation-token': next };
    const query = queryOf({ prefix, 'max-keys': PAGE_KEYS, 'encoding-type': 'url', ...from });
    const page = await this.#calls.run(
      { operation: 'ListObjectsV2', action: 'Listing', key: prefix, signal, readsBody: true },
      async (sdk, exchange) => {
        await sdk.listV2(query);
        return parseListPage(exchange.answer?.body ?? Buffer.alloc(0), 'url');
      },
    );
    return page;
  }

  /** Deletes a batch of objects. OSS lists the deleted keys in its response, so any requested key that is missing there was not deleted. */
  async deleteBatch(keys: readonly string[], { signal }: RequestOptions): Promise<DeleteFailure[]> {
    const { deleted } = await this.#calls.run(
      { operation: 'DeleteMultipleObjects', action: 'Deleting', key: keys[0] ?? '', signal },
      async (sdk) => await sdk.deleteMulti([...keys], { quiet: false }),
    );
    const gone = new Set(deleted.map(({ Key }) => Key));
    return keys
      .filter((key) => !gone.has(key))
      .map((key) => ({ key, reason: 'OSS did not delete it; a retention policy may protect it', denied: true }));
  }

  async startUpload(key: string, { signal }: RequestOptions): Promise<string> {
    const { uploadId } = await this.#calls.run(
      { operation: 'InitiateMultipartUpload', action: 'Starting the upload of', key, signal },
      async (sdk) => await sdk.initMultipartUpload(key, { headers: { ...this.#sseHeaders } }),
    );
    return uploadId;
  }

  async uploadPart({ key, uploadId, partNumber, body }: UploadPart, { signal }: RequestOptions): Promise<PartReceipt> {
    const bytes = asBuffer(body);
    const headers = { 'Content-MD5': createHash('md5').update(bytes).digest('base64') };
    const done = await this.#calls.run(
      { operation: 'UploadPart', action: `Uploading part ${partNumber} of`, key, signal },
      async (sdk) => await sdk.uploadPart(key, uploadId, partNumber, bytes, 0, bytes.length, { headers }),
    );
    const sentCrc = crc64(bytes);
    this.#checkCrc(key, done.res.headers['x-oss-hash-crc64ecma'], sentCrc, { again: true });
    return { partNumber, etag: done.etag, checksums: { crc64: sentCrc, bytes: String(bytes.length) } };
  }

  /**
   * Completes a multipart upload, and checks the object's checksum against the checksums of its parts. If the connection breaks during this
   * call, the outcome is unknown, because OSS may complete the upload anyway.
   */
  async completeUpload({ key, uploadId, parts }: UploadedParts, { signal }: RequestOptions): Promise<void> {
    const list = parts.map(({ partNumber, etag }) => ({ number: partNumber, etag }));
    const done = await this.#calls.run(
      { operation: 'CompleteMultipartUpload', action: 'Completing the upload of', key, signal },
      async (sdk) => await sdk.completeMultipartUpload(key, uploadId, list, {}),
    );
    this.#checkCrc(key, done.res.headers['x-oss-hash-crc64ecma'], crcOfParts(parts), { again: false });
  }

  async abortUpload({ key, uploadId }: Upload, { signal }: RequestOptions): Promise<void> {
    const expected = ['NoSuchUpload'] as const;
    await this.#calls.run(
      { operation: 'AbortMultipartUpload', action: 'Aborting the upload of', key, signal, expected },
      async (sdk) => await sdk.abortMultipartUpload(key, uploadId),
    );
  }

  async listUploads(prefix: string, { next, signal }: PageOptions): Promise<UploadsPage> {
    // `next` is the pair of markers that this method encodes below.
    const [keyMarker, uploadIdMarker] = next === undefined ? [] : (JSON.parse(next) as [string, string]);
    const query = queryOf({
      prefix,
      'max-uploads': PAGE_KEYS,
      'encoding-type': 'url',
      'key-marker': keyMarker,
      'upload-id-marker': uploadIdMarker,
    });
    const page = await this.#calls.run(
      { operation: 'ListMultipartUploads', action: 'Listing the uploads of', key: prefix, signal },
      async (sdk) => await sdk.listUploads(query),
    );
    const uploads = page.uploads.map(({ name, uploadId, initiated }) => ({
      key: decodeUrlName(name),
      uploadId,
      startedAtMs: Date.parse(initiated),
    }));
    if (!page.isTruncated) return { uploads };
    return { uploads, next: JSON.stringify([decodeUrlName(page.nextKeyMarker ?? ''), page.nextUploadIdMarker ?? '']) };
  }

  async listPartTimes({ key, uploadId }: Upload, { next, signal }: PageOptions): Promise<PartTimesPage> {
    const page = await this.#calls.run(
      { operation: 'ListParts', action: 'Listing the parts of', key, signal },
      async (sdk) => await sdk.listParts(key, uploadId, queryOf({ 'part-number-marker': next })),
    );
    // The SDK does not wrap a single part in a list.
    const partsMs = [page.parts].flat().map(({ LastModified }) => Date.parse(LastModified));
    return { partsMs, next: page.isTruncated === 'true' ? page.nextPartNumberMarker : undefined };
  }

  /**
   * Returns the lock of an object. A bucket either locks objects individually, or has one retention policy. Such a policy locks each object
   * for a number of days after it was written.
   */
  async objectLock(key: string, options: RequestOptions & VersionChoice): Promise<ObjectLock | undefined> {
    const worm = await readWorm(this.#calls, this.#bucket, options);
    if (worm === undefined) return await readOssRetention(this.#calls, { bucket: this.#bucket, key }, options);
    const object = await this.stat(key, options);
    if (object === undefined) return undefined;
    const retainUntilMs = object.modifiedAtMs + worm.days * 86_400_000;
    // An unlocked policy counts as `governance`, because the bucket's owner can still withdraw it.
    return { retainUntilMs, mode: worm.enabled ? 'compliance' : 'governance', legalHold: false, ofBucket: true };
  }

  async extendLock(key: string, lock: LockExtension, options: RequestOptions & VersionChoice): Promise<void> {
    await extendOssRetention(this.#calls, { bucket: this.#bucket, key }, lock, options);
  }

  async listVersionsPage(prefix: string, options: RequestOptions & VersionCursor): Promise<VersionPage> {
    return await listOssVersions(this.#calls, { bucket: this.#bucket, prefix }, options);
  }

  async bucketFacts(options: RequestOptions): Promise<BucketFacts> {
    return await ossBucketFacts(this.#calls, this.#bucket, options);
  }

  clockAheadMs(): number | undefined {
    return this.#calls.clockAheadMs;
  }

  get credentials(): CachedCredentials {
    return this.#calls.credentials;
  }

  close(): void {
    this.#calls.close();
  }

  /** @throws EtcdOpsError when OSS stored something other than what was sent. A server that returns no checksum is trusted. */
  #checkCrc(
    key: string,
    storedCrc: string | string[] | undefined,
    sentCrc: string,
    { again: isRetriable }: { again: boolean },
  ): void {
    if (typeof storedCrc !== 'string' || storedCrc === sentCrc) return;
    throw new EtcdOpsError(isRetriable ? 'STORE_FAILED' : 'OBJECT_DAMAGED', {
      message: `${this.description} received corrupted data for ${key}: its CRC-64 is ${storedCrc}, not ${sentCrc}`,
      remedy: {
        en: 'Something between this host and the store is modifying the data. Check for a proxy, and for faulty memory.',
        zh: '数据在本机与存储之间的传输途中被改动：请排查代理和内存故障。',
      },
    });
  }
}

function crcOfParts(parts: readonly PartReceipt[]): string {
  return parts.reduce(
    (whole, { checksums }) => combineCrc64(whole, checksums?.['crc64'] ?? '0', Number(checksums?.['bytes'] ?? 0)),
    '0',
  );
}

/** Builds query parameters without empty values, because the SDK and OSS calculate different signatures for empty values. */
function queryOf(query: Record<string, string | undefined>): Record<string, string> {
  return Object.fromEntries(
    Object.entries(query).filter((entry): entry is [string, string] => (entry[1] ?? '') !== ''),
  );
}
