import {
  assertDefined,
  assertRefusal,
  isRefusalByStatus,
  WrongAnswer,
  type DefinedAnswer,
} from '../common/wrong-answer.ts';
import type { OssExchange } from './oss-transport.ts';

const document = (element: string): DefinedAnswer => ({ status: [200], body: { element } });

/** The successful responses by operation, as the OSS API reference defines them (section Response elements or headers). */
const DEFINED = {
  PutObject: { status: [200], headers: ['etag'], body: 'none' },
  GetObject: { status: [200, 206], headers: ['etag'], body: 'object' },
  HeadObject: { status: [200], headers: ['etag', 'content-length'], body: 'object' },
  ListObjectsV2: document('ListBucketResult'),
  DeleteMultipleObjects: document('DeleteResult'),
  InitiateMultipartUpload: document('InitiateMultipartUploadResult'),
  UploadPart: { status: [200], headers: ['etag'], body: 'none' },
  CompleteMultipartUpload: document('CompleteMultipartUploadResult'),
  AbortMultipartUpload: { status: [204], body: 'none' },
  ListMultipartUploads: document('ListMultipartUploadsResult'),
  ListParts: document('ListPartsResult'),
  GetBucketVersioning: document('VersioningConfiguration'),
  ListObjectVersions: document('ListVersionsResult'),
  GetObjectRetention: document('Retention'),
  PutObjectRetention: { status: [200], body: 'none' },
  GetBucketObjectWormConfiguration: document('ObjectWormConfiguration'),
  GetBucketWorm: document('WormConfiguration'),
  GetBucketLifecycle: document('LifecycleConfiguration'),
} as const satisfies Record<string, DefinedAnswer>;

export type OssOperation = keyof typeof DEFINED;

/**
 * Detects a response that did not come from OSS, and returns a description of it. The SDK would read such a response as an empty list.
 * Returns undefined for a valid response, or if there was no response.
 */
export function wrongOssAnswer({ answer, failure }: OssExchange, operation: OssOperation): WrongAnswer | undefined {
  if (failure !== undefined || answer === undefined) return undefined;
  const { status, headers, body = Buffer.alloc(0) } = answer;
  const response = { status, headers, body };
  try {
    if (status < 300) assertDefined(response, DEFINED[operation]);
    else if (!isRefusalByStatus(response)) assertRefusal(response);
    return undefined;
  } catch (error) {
    if (error instanceof WrongAnswer) return error;
    throw error;
  }
}
