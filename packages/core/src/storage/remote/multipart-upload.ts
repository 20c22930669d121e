import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { responseTimeout } from '../../base/response-timer.ts';
import { throwIfAborted } from '../common/local-errors.ts';
import type { WriteOptions } from '../common/object-store.ts';
import type { PartReader } from '../common/part-reader.ts';
import type { PartReceipt, RemoteBucket, RemoteObject, Upload } from './remote-bucket.ts';

/** The timeout for removing the parts of a failed upload. `sweepAbandoned` later removes any parts that remain. */
const ABORT_TIMEOUT_MS = 30_000;

export interface MultipartUpload extends WriteOptions {
  bucket: RemoteBucket;
  /** Complete key in the bucket. */
  key: string;
  parts: PartReader;
  partBytes: number;
  partsInFlightMax: number;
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

  async function work(): Promise<void> {
    const buffer = Buffer.allocUnsafeSlow(upload.partBytes);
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
  const guarded = async (): Promise<void> => {
    try {
      await work();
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
 * Returns the part size for an object of up to `bytesMax` bytes. It is the smallest whole number of MiB that keeps the upload within the
 * maximum number of parts.
 */
export function partBytesFor(bytesMax: number, partBytesWanted: number, limits: RemoteBucket['limits']): number {
  const mebibyte = 1024 * 1024;
  const needed = Math.ceil(bytesMax / limits.partsMax / mebibyte) * mebibyte;
  return Math.min(limits.partBytesMax, Math.max(needed, partBytesWanted, limits.partBytesMin));
}
