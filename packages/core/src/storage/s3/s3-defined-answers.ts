import type { S3Client } from '@aws-sdk/client-s3';
import {
  assertDefined,
  assertRefusal,
  isRefusalByStatus,
  rootElement,
  WrongAnswer,
  type DefinedAnswer,
} from '../common/wrong-answer.ts';

/** The maximum size of a response. It is far larger than a listing of a thousand names of maximum length. */
const ANSWER_BYTES_MAX = 16 * 1024 * 1024;

const EMPTY = new Uint8Array(0);

const document = (element: string): DefinedAnswer => ({ status: [200], body: { element } });

/** The successful responses by command, as the Response Syntax sections of the Amazon S3 API Reference define them. */
const DEFINED: Readonly<Record<string, DefinedAnswer>> = {
  PutObjectCommand: { status: [200], headers: ['etag'], body: 'none' },
  GetObjectCommand: { status: [200, 206], headers: ['etag'], body: 'object' },
  HeadObjectCommand: { status: [200], headers: ['etag', 'content-length'], body: 'object' },
  ListObjectsV2Command: document('ListBucketResult'),
  ListObjectVersionsCommand: document('ListVersionsResult'),
  PutObjectRetentionCommand: { status: [200, 204], body: 'none' },
  DeleteObjectCommand: { status: [204], body: 'none' },
  DeleteObjectsCommand: document('DeleteResult'),
  // `rclone serve s3` 1.73 uses a shorter name for the response's root element than S3 does, so both names are accepted.
  CreateMultipartUploadCommand: {
    status: [200],
    body: { element: 'InitiateMultipartUploadResult', alias: 'InitiateMultipartUpload' },
  },
  UploadPartCommand: { status: [200], headers: ['etag'], body: 'none' },
  CompleteMultipartUploadCommand: document('CompleteMultipartUploadResult'),
  AbortMultipartUploadCommand: { status: [204], body: 'none' },
  ListMultipartUploadsCommand: document('ListMultipartUploadsResult'),
  ListPartsCommand: document('ListPartsResult'),
  GetBucketVersioningCommand: document('VersioningConfiguration'),
  GetObjectLockConfigurationCommand: document('ObjectLockConfiguration'),
  GetBucketLifecycleConfigurationCommand: document('LifecycleConfiguration'),
};

/** Result of the SDK's HTTP handler. */
export interface WireResponse {
  statusCode: number;
  headers: Record<string, string | undefined>;
  body?: AsyncIterable<Uint8Array> | Uint8Array;
}

/**
 * Rejects responses that S3 does not define for the command. The SDK would read a sign-in page or the list of all buckets as an empty list
 * of objects, and would treat any response to a PUT as success.
 */
export function refuseWrongAnswers(client: S3Client): void {
  client.middlewareStack.add(
    (next, context) => async (args) => {
      const result = await next(args);
      await checkResponse(context.commandName ?? '', result.response as WireResponse);
      return result;
    },
    { step: 'deserialize', name: 'refuseWrongAnswers', priority: 'low' },
  );
}

async function checkResponse(command: string, response: WireResponse): Promise<void> {
  const defined = DEFINED[command];
  if (defined === undefined) throw new Error(`No response is defined for ${command}`);
  const { statusCode: status, headers } = response;
  if (status >= 300) {
    // A response to HEAD has no body, so only the status is known.
    if (isRefusalByStatus({ status, headers }) || command === 'HeadObjectCommand') return;
    assertRefusal({ status, headers, body: await readWhole(response) });
    return;
  }
  if (defined.body === 'object') {
    assertDefined({ status, headers, body: EMPTY }, defined);
    // Without a length, a truncated object could not be distinguished from a complete one.
    if ((headers['content-length'] ?? headers['content-range']) === undefined) {
      throw new WrongAnswer('an object without its length');
    }
    return;
  }
  const body = await readWhole(response);
  // S3 may send the status 200 and then an error in the body. The SDK handles that case.
  if (rootElement(body) !== 'Error') assertDefined({ status, headers, body }, defined);
}

/** Reads the whole body, up to `ANSWER_BYTES_MAX`, and replaces the stream by its bytes, which the SDK accepts as well. */
export async function readWhole(response: WireResponse): Promise<Buffer> {
  const { body = EMPTY } = response;
  if (body instanceof Uint8Array) return Buffer.from(body.buffer, body.byteOffset, body.length);
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > ANSWER_BYTES_MAX) throw new WrongAnswer(`a response of more than ${ANSWER_BYTES_MAX} bytes`);
    chunks.push(chunk);
  }
  const whole = Buffer.concat(chunks, bytes);
  response.body = whole;
  return whole;
}
