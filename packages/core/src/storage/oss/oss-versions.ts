import { element } from '../common/list-page.ts';
import type { BucketFacts, LockExtension, ObjectLock, VersionChoice } from '../common/object-store.ts';
import { parseVersionPage, versionMarkers, type VersionCursor, type VersionPage } from '../common/version-page.ts';
import type { RequestOptions } from '../remote/remote-bucket.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import type { OssCalls } from './oss-calls.ts';

// The ali-oss SDK has no methods for object locks (ObjectWorm), so the functions in this file use its generic `request` method. Sources:
// Alibaba's pages PutObjectRetention and ListObjectVersions, and api_op_object_worm.go and api_op_bucket_objectwormconfiguration.go in its
// SDK for Go.

/** Lists one page of object versions. Needs the permission oss:ListObjectVersions. */
export async function listOssVersions(
  calls: OssCalls,
  { bucket, prefix }: { bucket: string; prefix: string },
  { signal, ...cursor }: RequestOptions & VersionCursor,
): Promise<VersionPage> {
  const { key, versionId } = versionMarkers(cursor);
  const query = {
    'max-keys': '1000',
    'encoding-type': 'url',
    ...(prefix === '' ? {} : { prefix }),
    ...(key === undefined ? {} : { 'key-marker': key }),
    ...(versionId === undefined ? {} : { 'version-id-marker': versionId }),
  };
  return await calls.run<VersionPage>(
    { operation: 'ListObjectVersions', action: 'Listing the versions below', key: prefix, signal },
    async (sdk, exchange) => {
      await sdk.request({ method: 'GET', bucket, subres: { versions: '' }, query, successStatuses: [200] });
      return parseVersionPage(exchange.answer?.body ?? Buffer.alloc(0));
    },
  );
}

/** Returns the parameter that selects an object version. It must be passed as a subresource, or the SDK does not sign it. */
export function ossVersion({ versionId }: VersionChoice): { versionId?: string } {
  return versionId === undefined ? {} : { versionId };
}

/** Reads the bucket's settings for locks of single objects; undefined when it has none. */
export async function readObjectWorm(
  calls: OssCalls,
  bucket: string,
  options: RequestOptions,
): Promise<BucketFacts['objectLock']> {
  const text = await readDocument(
    calls,
    { operation: 'GetBucketObjectWormConfiguration', bucket, subres: { objectWorm: '' } },
    options,
  );
  if (text === undefined || element(text, 'ObjectWormEnabled') !== 'Enabled') return undefined;
  const [mode, days, years] = [element(text, 'Mode'), element(text, 'Days'), element(text, 'Years')];
  // The default period is given either in days or in years.
  const defaultDays = days === undefined ? Number(years) * 365 : Number(days);
  return mode === undefined ? { enabled: true } : { enabled: true, defaultMode: modeOf(mode), defaultDays };
}

/** Reads the lock of an object, if it has one. Needs the permission oss:GetObjectRetention. */
export async function readOssRetention(
  calls: OssCalls,
  { bucket, key }: { bucket: string; key: string },
  options: RequestOptions & VersionChoice,
): Promise<ObjectLock | undefined> {
  const subres = { retention: '', ...ossVersion(options) };
  const text = await readDocument(calls, { operation: 'GetObjectRetention', bucket, object: key, subres }, options);
  const retainUntilMs = Date.parse(element(text ?? '', 'RetainUntilDate') ?? '');
  return Number.isNaN(retainUntilMs)
    ? undefined
    : { retainUntilMs, mode: modeOf(element(text!, 'Mode')), legalHold: false };
}

/** Extends the lock of an object. Needs the permission oss:PutObjectRetention. The SDK adds the Content-MD5 that OSS requires. */
export async function extendOssRetention(
  calls: OssCalls,
  { bucket, key }: { bucket: string; key: string },
  { retainUntilMs, mode }: LockExtension,
  options: RequestOptions & VersionChoice,
): Promise<void> {
  const until = new Date(retainUntilMs).toISOString();
  const content = `<Retention><Mode>${mode.toUpperCase()}</Mode><RetainUntilDate>${until}</RetainUntilDate></Retention>`;
  const subres = { retention: '', ...ossVersion(options) };
  await calls.run(
    { operation: 'PutObjectRetention', action: 'Extending the lock of', key, signal: options.signal },
    async (sdk) =>
      await sdk.request({ method: 'PUT', bucket, object: key, subres, content, mime: 'xml', successStatuses: [200] }),
  );
}

interface DocumentRequest {
  operation: 'GetObjectRetention' | 'GetBucketObjectWormConfiguration';
  bucket: string;
  object?: string;
  subres: Record<string, string>;
}

/**
 * Reads a retention setting, or returns undefined if there is none. The API reference has no error code for a missing setting, and a region
 * without the feature rejects the request, so both cases count as no setting.
 */
async function readDocument(
  calls: OssCalls,
  { operation, ...request }: DocumentRequest,
  { signal }: RequestOptions,
): Promise<string | undefined> {
  try {
    return await calls.run(
      { operation, action: 'Asking for the retention of', key: request.object ?? request.bucket, signal },
      async (sdk, exchange) => {
        await sdk.request({ method: 'GET', ...request, successStatuses: [200] });
        return exchange.answer?.body?.toString();
      },
    );
  } catch (error) {
    if (isEtcdOpsError(error, 'STORE_NOT_FOUND') || isEtcdOpsError(error, 'STORE_REFUSED')) return undefined;
    throw error;
  }
}

function modeOf(mode: string | undefined): LockExtension['mode'] {
  return mode === 'GOVERNANCE' ? 'governance' : 'compliance';
}
