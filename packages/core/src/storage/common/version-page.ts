import { decodeEntities, decodeUrlName, element } from './list-page.ts';
import type { ObjectVersion } from './object-versions.ts';
import { WrongAnswer } from './wrong-answer.ts';

export interface VersionPage {
  versions: (ObjectVersion & { key: string })[];
  /** The token for the next page. */
  next?: string | undefined;
}

/** Where a page of versions starts: at the token `next` from the previous page if there is one, and otherwise after the key `after`. */
export interface VersionCursor {
  after?: string | undefined;
  next?: string | undefined;
}

/** Matches a `<Version>` or `<DeleteMarker>` element, and captures its name and its content. */
const ENTRY = /<(Version|DeleteMarker)(?:\s[^>]*)?>([^]*?)<\/\1>/g;

/**
 * Parses a page of ListObjectVersions, which has the same format in S3 and OSS. The SDKs' parsers are not used, because they put versions
 * and delete markers into separate lists. The order of a version and a delete marker from the same second would then be lost.
 * @throws WrongAnswer if the body is not a valid listing of S3 or OSS.
 */
export function parseVersionPage(body: Buffer): VersionPage {
  const text = body.toString('utf8');
  // What remains without the entries describes the whole page.
  const pageElements = text.replaceAll(ENTRY, '');
  if (!pageElements.includes('</ListVersionsResult>')) throw new WrongAnswer('a list of versions without an end');
  const decode = element(pageElements, 'EncodingType') === 'url' ? decodeUrlName : decodeEntities;
  const versions = Array.from(text.matchAll(ENTRY), ([, kind, entry]) => parseEntry(entry!, kind!, decode));
  if (element(pageElements, 'IsTruncated') !== 'true') return { versions };
  const keyMarker = element(pageElements, 'NextKeyMarker') ?? '';
  if (keyMarker === '') throw new WrongAnswer('a truncated list of versions without a marker');
  // The token includes the version id as well as the key. With the key alone, the next page would skip the remaining versions of that key.
  return {
    versions,
    next: JSON.stringify([decode(keyMarker), decode(element(pageElements, 'NextVersionIdMarker') ?? '')]),
  };
}

/** Returns the key marker and the version id marker with which to request a page of versions. */
export function versionMarkers({ after, next }: VersionCursor): { key?: string; versionId?: string } {
  if (next === undefined) return after === undefined ? {} : { key: after };
  const [key, versionId] = JSON.parse(next) as [string, string];
  return versionId === '' ? { key } : { key, versionId };
}

function parseEntry(text: string, kind: string, decode: (name: string) => string): VersionPage['versions'][number] {
  const isDeleteMarker = kind === 'DeleteMarker';
  const [name, etag] = [element(text, 'Key'), element(text, 'ETag') ?? ''];
  const bytes = isDeleteMarker ? 0 : Number(element(text, 'Size'));
  const createdAtMs = Date.parse(element(text, 'LastModified') ?? '');
  if (name === undefined || !Number.isSafeInteger(bytes) || Number.isNaN(createdAtMs)) {
    throw new WrongAnswer('a version without a name, size or time');
  }
  return {
    key: decode(name),
    // An object that was written without versioning has the id `null`.
    versionId: decodeEntities(element(text, 'VersionId') ?? '') || 'null',
    createdAtMs,
    isCurrent: element(text, 'IsLatest') === 'true',
    isDeleteMarker,
    bytes,
    ...(isDeleteMarker || etag === '' ? {} : { contentTag: decodeEntities(etag) }),
  };
}
