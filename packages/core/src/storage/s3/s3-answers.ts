import type {
  DeleteObjectsCommandOutput,
  HeadObjectCommandOutput,
  ListMultipartUploadsCommandOutput,
  UploadPartCommandOutput,
} from '@aws-sdk/client-s3';
import type { ObjectLock } from '../common/object-store.ts';
import type { DeleteFailure, RemoteObject, UploadsPage } from '../remote/remote-bucket.ts';

export function objectOf(
  key: string,
  answer: { ETag?: string | undefined; LastModified?: Date | undefined },
  bytes: number,
): RemoteObject {
  return { key, bytes, modifiedAtMs: answer.LastModified?.getTime() ?? 0, etag: answer.ETag ?? '' };
}

export function lockOf(found: HeadObjectCommandOutput): ObjectLock | undefined {
  const { ObjectLockMode, ObjectLockRetainUntilDate, ObjectLockLegalHoldStatus } = found;
  const legalHold = ObjectLockLegalHoldStatus === 'ON';
  if (ObjectLockRetainUntilDate === undefined && !legalHold) return undefined;
  return {
    legalHold,
    ...(ObjectLockRetainUntilDate === undefined ? {} : { retainUntilMs: ObjectLockRetainUntilDate.getTime() }),
    ...(ObjectLockMode === undefined ? {} : { mode: ObjectLockMode === 'COMPLIANCE' ? 'compliance' : 'governance' }),
  };
}

const CHECKSUM_FIELDS = [
  'ChecksumCRC32',
  'ChecksumCRC32C',
  'ChecksumCRC64NVME',
  'ChecksumSHA1',
  'ChecksumSHA256',
] as const;

/** Returns the checksums of a part, which the server requires again when the upload is completed. */
export function checksumsOf(answer: UploadPartCommandOutput): Record<string, string> {
  const found = CHECKSUM_FIELDS.flatMap((field) => {
    const value = answer[field];
    return value === undefined ? [] : [[field, value] as const];
  });
  return Object.fromEntries(found);
}

/** Error codes after which a later attempt may succeed. Every other failure is reported as `denied`, and is not retried. */
const TRANSIENT_CODES = ['InternalError', 'SlowDown', 'ServiceUnavailable', 'OperationAborted'];

/** Returns the keys that DeleteObjects failed to delete. A key that did not exist counts as deleted. */
export function deleteFailuresOf({ Errors = [] }: DeleteObjectsCommandOutput): DeleteFailure[] {
  return Errors.filter(({ Code }) => Code !== 'NoSuchKey').map(({ Key, Code, Message }) => ({
    key: Key ?? '',
    reason: Code ?? Message ?? 'no reason given',
    denied: !TRANSIENT_CODES.includes(Code ?? ''),
  }));
}

/** Converts a page of unfinished multipart uploads. `next` is passed back unchanged to request the next page. */
export function uploadsOf(page: ListMultipartUploadsCommandOutput): UploadsPage {
  const uploads = (page.Uploads ?? []).map(({ Key, UploadId, Initiated }) => ({
    key: Key ?? '',
    uploadId: UploadId ?? '',
    // An upload without a start time counts as new.
    startedAtMs: Initiated?.getTime() ?? Date.now(),
  }));
  const markers = [page.NextKeyMarker ?? '', page.NextUploadIdMarker ?? ''];
  return { uploads, next: page.IsTruncated === true ? JSON.stringify(markers) : undefined };
}
