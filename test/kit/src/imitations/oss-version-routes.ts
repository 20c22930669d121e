import { checkBodyMd5, chosenVersion, type OssContext, type OssRoute } from './oss-object-routes.ts';
import type { OssVersion } from './oss-state.ts';
import {
  element,
  elementsOf,
  emptyAnswer,
  StorageServiceError,
  xmlAnswer,
  type StorageAnswer,
} from './storage-answer.ts';

/** The routes for object versions, and for locks on individual objects, which OSS calls ObjectWorm. */
export const VERSION_ROUTES: Readonly<Record<string, OssRoute>> = {
  ListObjectVersions: listVersions,
  GetBucketObjectWormConfiguration: objectWorm,
  GetObjectRetention: getRetention,
  PutObjectRetention: putRetention,
};

/** Lists versions by ascending key, newest version first, with times in whole seconds. A page may end between two versions of a key. */
function listVersions({ request: { query }, bucket }: OssContext): StorageAnswer {
  const [prefix = '', keyMarker = '', idMarker] = ['prefix', 'key-marker', 'version-id-marker'].map((name) =>
    query.get(name),
  );
  const all = bucket
    .keysWithVersions()
    .filter((key) => key.startsWith(prefix) && key >= keyMarker)
    .flatMap((key) => {
      const versions = bucket.versions(key).toReversed();
      const entries = versions.map((version, at) => ({ key, version, isLatest: at === 0 }));
      if (key !== keyMarker) return entries;
      return idMarker === undefined
        ? []
        : entries.slice(versions.findIndex(({ versionId }) => versionId === idMarker) + 1);
    });
  const page = all.slice(0, Math.min(Number(query.get('max-keys') ?? 100), bucket.pageVersionsMax));
  const last = all.length > page.length ? page.at(-1) : undefined;
  const isEncoded = query.get('encoding-type') === 'url';
  const name = (key: string): string => (isEncoded ? encodeURIComponent(key) : key);
  return xmlAnswer('ListVersionsResult', [
    element('Name', bucket.name),
    ...(isEncoded ? [element('EncodingType', 'url')] : []),
    element('IsTruncated', String(last !== undefined)),
    ...(last === undefined
      ? []
      : [element('NextKeyMarker', name(last.key)), element('NextVersionIdMarker', last.version.versionId)]),
    ...page.map(({ key, version, isLatest }) => entryOf(name(key), version, isLatest)),
  ]);
}

function entryOf(
  name: string,
  { versionId, modifiedAtMs, deleted, etag, body }: OssVersion,
  isLatest: boolean,
): string {
  const fields = [
    element('Key', name),
    element('VersionId', versionId),
    element('IsLatest', String(isLatest)),
    element('LastModified', new Date(Math.floor(modifiedAtMs / 1000) * 1000).toISOString()),
  ].join('');
  if (deleted) return `<DeleteMarker>${fields}</DeleteMarker>`;
  return `<Version>${fields}${element('ETag', `"${etag}"`)}${element('Size', body.length)}</Version>`;
}

function objectWorm({ bucket }: OssContext): StorageAnswer {
  if (bucket.objectWorm === undefined) {
    throw new StorageServiceError(404, 'NoSuchObjectWormConfiguration', 'The ObjectWorm configuration does not exist.');
  }
  const { days } = bucket.objectWorm;
  const rule = `<Rule><DefaultRetention>${element('Mode', 'COMPLIANCE')}${element('Days', days ?? 0)}</DefaultRetention></Rule>`;
  return xmlAnswer('ObjectWormConfiguration', [
    element('ObjectWormEnabled', 'Enabled'),
    ...(days === undefined ? [] : [rule]),
  ]);
}

function getRetention({ request, bucket }: OssContext): StorageAnswer {
  const { retainUntilMs } = chosenVersion(request, bucket);
  if (retainUntilMs === undefined) {
    throw new StorageServiceError(404, 'NoSuchObjectRetention', 'The object has no retention.');
  }
  return xmlAnswer('Retention', [
    element('Mode', 'COMPLIANCE'),
    element('RetainUntilDate', new Date(retainUntilMs).toISOString()),
  ]);
}

/** Locks an object. The only mode is COMPLIANCE, in which a lock can be extended but not shortened. */
function putRetention({ request, bucket, nowMs }: OssContext): StorageAnswer {
  checkBodyMd5(request);
  const version = chosenVersion(request, bucket);
  const text = request.body.toString();
  const retainUntilMs = Date.parse(elementsOf(text, 'RetainUntilDate')[0] ?? '');
  const isValid = elementsOf(text, 'Mode')[0] === 'COMPLIANCE' && request.headers['content-md5'] !== undefined;
  if (bucket.objectWorm === undefined || !isValid || !(retainUntilMs >= Math.max(nowMs, version.retainUntilMs ?? 0))) {
    throw new StorageServiceError(400, 'InvalidArgument', 'The retention cannot be set.');
  }
  version.retainUntilMs = retainUntilMs;
  return emptyAnswer(200);
}
