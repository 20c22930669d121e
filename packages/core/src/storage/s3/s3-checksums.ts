import { createHash } from 'node:crypto';
import type { S3Client } from '@aws-sdk/client-s3';

/**
 * The checksum to send with uploads and deletions, in addition to the signature. `md5` sends Content-MD5 with every such request.
 * `md5-of-small` does the same, except for the parts of multipart uploads.
 */
export type UploadChecksums = 'crc32' | 'md5' | 'md5-of-small' | 'none';

const MD5_COMMANDS_SMALL = ['PutObjectCommand', 'DeleteObjectsCommand', 'PutObjectRetentionCommand'];
const MD5_COMMANDS = [...MD5_COMMANDS_SMALL, 'UploadPartCommand'];

/** Adds the middleware that makes an S3 client send the chosen kind of checksum. */
export function useChecksums(client: S3Client, checksums: UploadChecksums): void {
  if (checksums === 'crc32') announceCrc32(client);
  else replaceCrc32(client, checksums);
}

/**
 * Sends Content-MD5, which the SDK no longer does. It is the only checksum that every server checks, and some require it. The CRC-32 that
 * the SDK always adds to DeleteObjects is removed: some servers do not know it, and Cloudflare R2 refuses a request with two checksums
 * (vectordotdev/vector, issue 23029).
 */
function replaceCrc32(client: S3Client, checksums: Exclude<UploadChecksums, 'crc32'>): void {
  const commands: string[] = { md5: MD5_COMMANDS, 'md5-of-small': MD5_COMMANDS_SMALL, none: [] }[checksums];
  client.middlewareStack.add(
    (next, context) => async (args) => {
      const { body, headers } = args.request as { body?: unknown; headers: Record<string, string> };
      if (commands.includes(context.commandName ?? '') && (typeof body === 'string' || body instanceof Uint8Array)) {
        headers['content-md5'] = createHash('md5').update(body).digest('base64');
      } else if (checksums === 'md5-of-small') {
        // A part of a multipart upload keeps its CRC-32, which s3-unsigned-payload.ts may have added.
        return await next(args);
      }
      for (const name of Object.keys(headers)) {
        if (/^x-amz-(?:checksum-|sdk-checksum-algorithm)/i.test(name)) delete headers[name];
      }
      return await next(args);
    },
    { step: 'build', name: 'replaceCrc32', priority: 'low' },
  );
}

/** Announces CRC-32 when a multipart upload starts. S3 accepts only the announced checksum on the parts, and the SDK announces none. */
function announceCrc32(client: S3Client): void {
  client.middlewareStack.add(
    (next, context) => async (args) => {
      if (context.commandName !== 'CreateMultipartUploadCommand') return await next(args);
      return await next({ ...args, input: { ...args.input, ChecksumAlgorithm: 'CRC32' } });
    },
    { step: 'initialize', name: 'announceCrc32' },
  );
}
