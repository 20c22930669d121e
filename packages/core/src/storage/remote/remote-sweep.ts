import { isEtcdOpsError } from '../../base/errors.ts';
import type { SweepOptions } from '../common/object-store.ts';
import type { RemoteBucket, UnfinishedUpload } from './remote-bucket.ts';

/** An upload that is this many times as old as `olderThanMs` is aborted even if it may still be active. */
const AGE_FACTOR_MAX = 7;

/**
 * Aborts unfinished uploads below a prefix that received no part for `olderThanMs`. The age of the upload itself normally does not count,
 * because a large object on a slow connection takes days. If a store does not report when parts arrived, an upload is aborted once it is
 * seven times as old as `olderThanMs`.
 * @returns the number of aborted uploads.
 * @throws EtcdOpsError of the store.
 */
export async function sweepUploads(
  bucket: RemoteBucket,
  prefix: string,
  { olderThanMs, nowMs, signal }: SweepOptions,
): Promise<number> {
  if (bucket.listUploads === undefined) return 0;
  let swept = 0;
  let next: string | undefined;
  do {
    const page = await bucket.listUploads(prefix, { signal, next });
    for (const upload of page.uploads) {
      const ageMs = nowMs - upload.startedAtMs;
      if (ageMs <= olderThanMs) continue;
      if (ageMs < AGE_FACTOR_MAX * olderThanMs && (await mayBeActive(bucket, upload, nowMs - olderThanMs, signal))) {
        continue;
      }
      await bucket.abortUpload({ key: upload.key, uploadId: upload.uploadId }, { signal });
      swept++;
    }
    next = page.next;
  } while (next !== undefined);
  return swept;
}

/**
 * Returns whether an upload may still be running. That is the case if one of its parts arrived after the cutoff time, or if the arrival
 * times are unknown.
 */
async function mayBeActive(
  bucket: RemoteBucket,
  { key, uploadId }: UnfinishedUpload,
  sinceMs: number,
  signal: AbortSignal | undefined,
): Promise<boolean> {
  try {
    let next: string | undefined;
    do {
      const page = await bucket.listPartTimes!({ key, uploadId }, { signal, next });
      if (page.partsMs.some((partMs) => partMs >= sinceMs)) return true;
      next = page.next;
    } while (next !== undefined);
    return false;
  } catch (error) {
    // Not found: the upload was completed or aborted in the meantime.
    const codes = ['STORE_NOT_FOUND', 'STORE_DENIED', 'STORE_REFUSED'] as const;
    if (codes.some((code) => isEtcdOpsError(error, code))) return true;
    throw error;
  }
}
