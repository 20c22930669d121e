import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { responseTimeout } from '../../base/response-timer.ts';
import { throwIfAborted } from '../common/local-errors.ts';
import type { WriteOptions } from '../common/object-store.ts';
import type { PartReader } from '../common/part-reader.ts';
import type { PartReceipt, RemoteBucket, RemoteObject, Upload } from './remote-bucket.ts';

/** The timeout for removing the parts of a failed upload. `sweepAbandoned` later removes any parts that remain. */
const ABORT_TIMEOUT_MS = 30_000;

/** The memory for the parts of one upload, unless the settings ask for more, or a single part is larger. */
const BUFFERS_BYTES = 64 * 1024 * 1024;
const PAGE_BYTES = 4096;

interface PartSizes {
  partBytes: number;
  partsInFlightMax: number;
}

export interface MultipartUpload extends WriteOptions, PartSizes {
  bucket: RemoteBucket;
  /** Complete key in the bucket. */
  key: string;
  parts: PartReader;
  /** The buffer into which the first part was read. The first worker reuses it. */
  firstBuffer: Buffer;
}

/**
 * Uploads the parts of an object in parallel. Each worker has its own buffer, so memory use is `partBytes` times `partsInFlightMax`,
 * whatever the object's size. The object becomes visible only when all parts have arrived and the source has ended without an error. After
 * any failure, all workers are stopped, the upload is aborted, and the error is thrown.
 * @returns the size of the object.
 */
export async function uploadInParts(upload: MultipartUpload): Promise<number> {
  const { bucket, key, signal } = upload;
  // If the response to the completion is lost, only a changed ETag distinguishes the new object from an older one.
  const before = await bucket.stat(key, { signal });
  const uploadId = await bucket.startUpload(key, { signal });
  try {
    const parts = await sendParts(upload, uploadId);
    throwIfAborted(signal, 'Writing', key);
    await completeAndConfirm(upload, { uploadId, parts, before });
    return upload.parts.bytes;
  } catch (error) {
    await abandonUpload(bucket, { key, uploadId });
    throw error;
  }
}

/** Aborts an upload and ignores failures. It has its own timeout, because the caller's signal may already be aborted. */
export async function abandonUpload(bucket: RemoteBucket, upload: Upload): Promise<void> {
  await bucket.abortUpload(upload, { signal: responseTimeout(ABORT_TIMEOUT_MS) }).catch(() => undefined);
}

async function sendParts(upload: MultipartUpload, uploadId: string): Promise<PartReceipt[]> {
  const { bucket, key, parts } = upload;
  const failed = new AbortController();
  const signal = upload.signal === undefined ? failed.signal : AbortSignal.any([upload.signal, failed.signal]);
  const receipts: PartReceipt[] = [];
  let sentBytes = 0;

  async function work(buffer: Buffer): Promise<void> {
    for (;;) {
      const part = await parts.next(buffer, signal);
      if (part === undefined) return;
      if (part.partNumber > bucket.limits.partsMax) throw tooManyParts(upload);
      receipts.push(await bucket.uploadPart!({ key, uploadId, ...part }, { signal }));
      sentBytes += part.body.length;
      upload.onProgress?.(sentBytes);
    }
  }

  // All workers must have ended before the upload is aborted: a part that arrives later would remain, and cost money.
  let failure: { error: unknown } | undefined;
  const guarded = async (_: unknown, index: number): Promise<void> => {
    try {
      await work(index === 0 ? upload.firstBuffer : Buffer.allocUnsafeSlow(upload.partBytes));
    } catch (error) {
      failure ??= { error };
      failed.abort(error);
    }
  };
  await Promise.all(Array.from({ length: upload.partsInFlightMax }, guarded));
  if (failure !== undefined) throw failure.error;
  return receipts.toSorted((left, right) => left.partNumber - right.partNumber);
}

async function completeAndConfirm(
  { bucket, key, parts: { bytes }, signal }: MultipartUpload,
  done: { uploadId: string; parts: PartReceipt[]; before: RemoteObject | undefined },
): Promise<void> {
  let notFoundError: unknown;
  try {
    await bucket.completeUpload!({ key, uploadId: done.uploadId, parts: done.parts }, { signal });
  } catch (error) {
    // "Not found" may mean that an earlier attempt completed the upload, and only its response was lost.
    if (!isEtcdOpsError(error, 'STORE_NOT_FOUND')) throw error;
    notFoundError = error;
  }
  const found = await bucket.stat(key, { signal });
  // After "not found", the right size is not enough, because an older object may have it too.
  if (found?.bytes === bytes && (notFoundError === undefined || found.etag !== done.before?.etag)) return;
  throw new EtcdOpsError('STORE_FAILED', {
    message: `Writing ${key} failed at ${bucket.description}: the upload was completed, but ${found === undefined ? 'the object does not exist' : `the object has ${found.bytes} bytes instead of ${bytes} bytes`}`,
    ...(notFoundError === undefined ? {} : { cause: notFoundError }),
  });
}

function tooManyParts({ key, partBytes, bucket }: MultipartUpload): EtcdOpsError {
  return new EtcdOpsError('LIMIT_EXCEEDED', {
    message: `${key} is too large to upload: it does not fit into the store's limit of ${bucket.limits.partsMax} parts of ${partBytes} bytes`,
    remedy: { en: 'Increase --min-chunk-size.', zh: '请调大 --min-chunk-size。' },
  });
}

/**
 * Chooses the parts for an object of up to `bytesMax` bytes. All parts but the last have one size, as Cloudflare R2 requires. It is the
 * wanted size, or else the smallest that stays within the store's number of parts. Fewer of such larger parts are sent in parallel.
 */
export function partsFor(bytesMax: number, wanted: PartSizes, limits: RemoteBucket['limits']): PartSizes {
  const needed = Math.ceil(bytesMax / limits.partsMax / PAGE_BYTES) * PAGE_BYTES;
  const partBytes = Math.min(limits.partBytesMax, Math.max(needed, wanted.partBytes, limits.partBytesMin));
  const buffersBytes = Math.max(BUFFERS_BYTES, wanted.partBytes * wanted.partsInFlightMax);
  const affordable = Math.max(1, Math.floor(buffersBytes / partBytes));
  return { partBytes, partsInFlightMax: Math.min(wanted.partsInFlightMax, affordable) };
}
