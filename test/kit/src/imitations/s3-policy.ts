import type { S3Request } from './s3-request.ts';
import { elementsOf, StorageServiceError, unescapeXml } from './storage-answer.ts';

/** An IAM policy. A resource may end in `*`, and statements with a condition are ignored. */
export interface S3Policy {
  Statement: { Effect: 'Allow' | 'Deny'; Resource: string; Action: string | string[]; Condition?: object }[];
}

/** The IAM action of each operation whose action has a different name. */
const ACTIONS: Readonly<Record<string, string>> = {
  HeadObject: 'GetObject',
  CreateMultipartUpload: 'PutObject',
  UploadPart: 'PutObject',
  CompleteMultipartUpload: 'PutObject',
  DeleteObjects: 'DeleteObject',
  ListParts: 'ListMultipartUploadParts',
  ListObjectsV2: 'ListBucket',
  ListMultipartUploads: 'ListBucketMultipartUploads',
  GetObjectLockConfiguration: 'GetBucketObjectLockConfiguration',
  GetBucketLifecycleConfiguration: 'GetLifecycleConfiguration',
};

/** @throws StorageServiceError unless a statement allows the request, and none denies it. */
export function checkS3Policy({ operation, bucket, key, body }: S3Request, { Statement }: S3Policy): void {
  const action = `s3:${ACTIONS[operation] ?? operation}`;
  const statements = Statement.filter(
    ({ Action, Condition }) => Condition === undefined && [Action].flat().includes(action),
  );
  for (const one of operation === 'DeleteObjects' ? elementsOf(body.toString(), 'Key').map(unescapeXml) : [key]) {
    const arn = `arn:aws:s3:::${bucket}${one === undefined ? '' : `/${one}`}`;
    const matching = statements.filter(({ Resource }) =>
      Resource.endsWith('*') ? arn.startsWith(Resource.slice(0, -1)) : arn === Resource,
    );
    if (matching.length === 0 || matching.some(({ Effect }) => Effect === 'Deny')) {
      throw new StorageServiceError(403, 'AccessDenied', 'Access Denied');
    }
  }
}
