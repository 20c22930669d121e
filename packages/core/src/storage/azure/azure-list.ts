import { decodeEntities, element } from '../common/list-page.ts';
import type { ObjectInfo } from '../common/object-store.ts';
import { describeAnswer, rootElement, WrongAnswer, type WireAnswer } from '../common/wrong-answer.ts';
import type { RemoteVersion } from '../remote/remote-bucket.ts';

/** The version id of a blob that was written while its account had no versioning. */
export const NO_VERSION = 'null';

/** Parses a page of List Blobs. */
export function parseBlobs(answer: WireAnswer): { objects: ObjectInfo[]; next: string | undefined } {
  const { blobs, next } = splitPage(answer);
  return { objects: blobs.map(objectOf), next };
}

/** Parses a page of List Blobs with `include=versions`. */
export function parseBlobVersions(answer: WireAnswer): { versions: RemoteVersion[]; next: string | undefined } {
  const { blobs, next } = splitPage(answer);
  return { versions: blobs.map(versionOf), next };
}

/** Parses a page of List Blobs with a delimiter. */
export function parseFolders(answer: WireAnswer): { folders: string[]; next: string | undefined } {
  const { text, next } = splitPage(answer);
  const folders = text.split('<BlobPrefix>').slice(1);
  return {
    // Each piece begins with the folder's `<Name>`.
    folders: folders.flatMap((folder) => /^\s*<Name>([^<]*)/.exec(folder)?.[1] ?? []).map(decodeEntities),
    next,
  };
}

/** Checks that a response is a listing of blobs, and returns the XML of each blob and the marker of the next page. */
function splitPage(answer: WireAnswer): { text: string; blobs: string[]; next: string | undefined } {
  const { body } = answer;
  if (rootElement(body) !== 'EnumerationResults') {
    throw new WrongAnswer(`${describeAnswer(answer)} instead of EnumerationResults`);
  }
  const text = Buffer.from(body.buffer, body.byteOffset, body.length).toString();
  // Check for the `Blobs` element, because a listing of the account's containers has the same root element.
  if (!/<Blobs[\s/>]/.test(text)) throw new WrongAnswer('a list without blobs');
  const [head = '', ...entries] = text.split('<Blob>');
  // The marker normally follows the last blob, and is empty on the last page.
  const next = element(entries.at(-1) ?? head, 'NextMarker') || element(head, 'NextMarker');
  // Accounts with a hierarchical namespace also list directories, which are skipped. Names that Azure had to encode are skipped too,
  // because they contain characters that etcd-ops never uses in an object key.
  const blobs = entries.filter(
    (blob) => element(blob, 'ResourceType') !== 'directory' && !blob.includes('<Name Encoded="true"'),
  );
  return { text, blobs, next: next === undefined || next === '' ? undefined : decodeEntities(next) };
}

function objectOf(blob: string): ObjectInfo {
  const name = element(blob, 'Name');
  const bytes = Number(element(blob, 'Content-Length'));
  const modifiedAtMs = Date.parse(element(blob, 'Last-Modified') ?? '');
  if (name === undefined || !Number.isSafeInteger(bytes) || Number.isNaN(modifiedAtMs)) {
    throw new WrongAnswer('a list in which a blob has no name, size or time');
  }
  return { key: decodeEntities(name), bytes, modifiedAtMs };
}

function versionOf(blob: string): RemoteVersion {
  const { key, bytes, modifiedAtMs } = objectOf(blob);
  const versionId = element(blob, 'VersionId');
  const contentTag = element(blob, 'Content-MD5') ?? '';
  return {
    key,
    bytes,
    versionId: versionId ?? NO_VERSION,
    createdAtMs: timeOfVersion(versionId) ?? modifiedAtMs,
    isCurrent: versionId === undefined || element(blob, 'IsCurrentVersion') === 'true',
    isDeleteMarker: false,
    ...(contentTag === '' ? {} : { contentTag }),
  };
}

/** Parses a version id, which is the version's creation time, such as `2024-05-01T12:00:00.1234567Z`. Source: "Blob versioning". */
function timeOfVersion(versionId: string | undefined): number | undefined {
  const [, second, fraction] = /^([\d:T-]{19})(\.\d+)Z$/.exec(versionId ?? '') ?? [];
  return second === undefined ? undefined : Date.parse(`${second}Z`) + Number(fraction) * 1000;
}
