import { createHash } from 'node:crypto';
import type { S3Client } from '@aws-sdk/client-s3';

/**
 * Checksum sent with uploads and deletions in addition to the signature. `md5` sends Content-MD5 with all of them. `md5-of-small` omits it
 * for the parts of multipart uploads.
 */
export type UploadChecksums = 'crc32' | 'md5' | 'md5-of-small' | 'none';

const MD5_COMMANDS_SMALL = ['PutObjectCommand', 'DeleteObjectsCommand', 'PutObjectRetentionCommand'];
const MD5_COMMANDS = [...MD5_COMMANDS_SMALL, 'UploadPartCommand'];

/** Adds the middleware that makes an S3 client send the chosen kind of checksum. */
export function useChecksums(client: S3Client, checksums: UploadChecksums): void {
  if (checksums === 'crc32') announceCrc32(client);
  if (checksums === 'md5' || checksums === 'none') dropCrc32(client);
  if (checksums.startsWith('md5')) addContentMd5(client, checksums === 'md5');
}

/** Adds Content-MD5, which the SDK no longer sends. It is the only checksum that every server checks, and some require it. */
function addContentMd5(client: S3Client, ofParts: boolean): void {
  const commands = ofParts ? MD5_COMMANDS : MD5_COMMANDS_SMALL;
  client.middlewareStack.add(
    (next, context) => async (args) => {
      const request = args.request as { body?: unknown; headers: Record<string, string> };
      const { body } = request;
      if (commands.includes(context.commandName ?? '') && (typeof body === 'string' || body instanceof Uint8Array)) {
        request.headers['content-md5'] = createHash('md5').update(body).digest('base64');
      }
      return await next(args);
    },
    { step: 'build', name: 'contentMd5', priority: 'low' },
  );
}

/**
 * The SDK adds a CRC-32 to DeleteObjects regardless of its settings, because S3 requires a checksum there. Servers without CRC-32 support
 * refuse the header.
 */
function dropCrc32(client: S3Client): void {
  client.middlewareStack.add(
    (next) => async (args) => {
      const { headers } = args.request as { headers: Record<string, string> };
      for (const name of Object.keys(headers)) {
        if (/^x-amz-(?:checksum-|sdk-checksum-algorithm)/i.test(name)) delete headers[name];
      }
      return await next(args);
    },
    { step: 'build', name: 'dropCrc32', priority: 'low' },
  );
}

/** The parts of an upload may only carry the kind of checksum that was announced at its start, and the SDK announces none by itself. */
function announceCrc32(client: S3Client): void {
  client.middlewareStack.add(
    (next, context) => async (args) => {
      if (context.commandName !== 'CreateMultipartUploadCommand') return await next(args);
      return await next({ ...args, input: { ...args.input, ChecksumAlgorithm: 'CRC32' } });
    },
    { step: 'initialize', name: 'announceCrc32' },
  );
}
