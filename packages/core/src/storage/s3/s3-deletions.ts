import { DeleteObjectCommand, DeleteObjectsCommand } from '@aws-sdk/client-s3';
import type { DeleteFailure, RequestOptions } from '../remote/remote-bucket.ts';
import { deleteFailuresOf } from './s3-answers.ts';
import type { S3Connection } from './s3-connection.ts';
import { readS3Failure } from './s3-errors.ts';

/** Deletes keys with one DeleteObjects request, and returns those that failed. */
export async function deleteMany(
  connection: S3Connection,
  { Bucket, keys }: { Bucket: string; keys: readonly string[] },
  options: RequestOptions,
): Promise<DeleteFailure[]> {
  const command = new DeleteObjectsCommand({
    Bucket,
    // Do not use quiet mode. It allows an empty response, which could also have come from a server that is not S3.
    Delete: { Objects: keys.map((Key) => ({ Key })), Quiet: false },
  });
  const answer = await connection.request(
    `Deleting ${keys[0]}${keys.length > 1 ? ` and ${keys.length - 1} more` : ''}`,
    options,
    command,
  );
  return deleteFailuresOf(answer);
}

/** Deletes a single key, for servers that do not support the checksum that a batch deletion requires. */
export async function deleteOne(
  connection: S3Connection,
  { Bucket, Key }: { Bucket: string; Key: string },
  options: RequestOptions,
): Promise<DeleteFailure[]> {
  const command = new DeleteObjectCommand({ Bucket, Key });
  return await connection.run(`Deleting ${Key}`, options, async (send) => {
    try {
      await send((client, request) => client.send(command, request));
      return [];
    } catch (error) {
      const { status, reason } = readS3Failure(error);
      if (reason === 'NoSuchKey') return [];
      if (status === 403) return [{ key: Key, reason, denied: true }];
      throw error;
    }
  });
}
