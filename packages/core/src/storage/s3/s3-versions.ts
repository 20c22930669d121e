import { HeadObjectCommand, ListObjectVersionsCommand, PutObjectRetentionCommand } from '@aws-sdk/client-s3';
import type { LockExtension } from '../common/object-store.ts';
import { parseVersionPage, versionMarkers, type VersionCursor, type VersionPage } from '../common/version-page.ts';
import type { RequestOptions } from '../remote/remote-bucket.ts';
import type { S3Connection } from './s3-connection.ts';
import { readWhole, type WireResponse } from './s3-defined-answers.ts';

/** An empty listing. etcd-ops parses the real response itself, and gives this placeholder to the SDK. */
const EMPTY = Buffer.from('<?xml version="1.0" encoding="UTF-8"?><ListVersionsResult></ListVersionsResult>');

/** Lists one page of object versions. Needs the permission s3:ListBucketVersions. Directory buckets have no versions. */
export async function listS3Versions(
  connection: S3Connection,
  { bucket, prefix }: { bucket: string; prefix: string },
  options: RequestOptions & VersionCursor,
): Promise<VersionPage> {
  const { key: KeyMarker, versionId: VersionIdMarker } = versionMarkers(options);
  const command = new ListObjectVersionsCommand({ Bucket: bucket, Prefix: prefix, KeyMarker, VersionIdMarker });
  let body: Buffer = EMPTY;
  command.middlewareStack.add(
    (next) => async (args) => {
      const result = await next(args);
      const response = result.response as WireResponse;
      if (response.statusCode !== 200) return result;
      body = await readWhole(response);
      // Any other body is left unchanged, so that it is rejected as an invalid response.
      if (body.includes('<ListVersionsResult')) response.body = EMPTY;
      return result;
    },
    // Run closest to the network, so that the response is seen here before the SDK parses it.
    { step: 'deserialize', name: 'keepVersionList', priority: 'low' },
  );
  return await connection.run(`Listing the versions below ${prefix}`, options, async (send) => {
    await send((client, request) => client.send(command, request));
    return parseVersionPage(body);
  });
}

/**
 * Extends the lock of an object. Needs the permission s3:PutObjectRetention. The request never asks to bypass a governance lock, so it
 * cannot shorten one.
 */
export async function extendS3Lock(
  connection: S3Connection,
  object: { Bucket: string; Key: string; VersionId?: string },
  { retainUntilMs, mode }: LockExtension,
  options: RequestOptions,
): Promise<void> {
  const command = new PutObjectRetentionCommand({
    ...object,
    Retention: { Mode: mode === 'compliance' ? 'COMPLIANCE' : 'GOVERNANCE', RetainUntilDate: new Date(retainUntilMs) },
  });
  await connection.request(`Extending the lock of ${object.Key}`, options, command);
}

/**
 * Returns whether a delete marker hides an object. The 404 response to HEAD then has the header x-amz-delete-marker (S3 User Guide,
 * "Working with delete markers").
 */
export async function hasS3DeleteMarker(
  connection: S3Connection,
  object: { Bucket: string; Key: string },
  options: RequestOptions,
): Promise<boolean> {
  return await connection.run(`Reading ${object.Key}`, options, async (send) => {
    try {
      await send((client, request) => client.send(new HeadObjectCommand(object), request));
      return false;
    } catch (error) {
      const { $response } = error as { $response?: WireResponse };
      if ($response?.statusCode !== 404) throw error;
      return $response.headers['x-amz-delete-marker'] === 'true';
    }
  });
}
