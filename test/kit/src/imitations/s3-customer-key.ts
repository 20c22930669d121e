import type { S3Request } from './s3-request.ts';
import { StorageServiceError } from './storage-answer.ts';

/** Returns the key with which a request asks for server-side encryption with a customer-provided key (SSE-C). */
export function customerKeyOf({ headers }: S3Request): string | undefined {
  return headers['x-amz-server-side-encryption-customer-key'];
}

/** Refuses a request that does not have the SSE-C key of its object or upload (S3 User Guide, "Specifying server-side encryption with customer-provided keys"). */
export function requireCustomerKey(request: S3Request, stored: { customerKey?: string | undefined }): void {
  if (customerKeyOf(request) === stored.customerKey) return;
  throw new StorageServiceError(400, 'InvalidRequest', 'The encryption parameters are not those of the object.');
}
