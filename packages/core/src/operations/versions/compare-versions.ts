import { z } from 'zod';
import { decodeDocument, DOCUMENT_BYTES_MAX, recordKind } from '../../base/checked-json.ts';
import { isEtcdOpsError } from '../../base/errors.ts';
import { lazily } from '../../base/lazily.ts';
import type { ParsedKey } from '../../repository/keys/object-key.ts';
import { decodeClusterRecord } from '../../repository/repository-records.ts';
import { decodeHold, decodeMark } from '../../repository/retention-records.ts';
import type { StoreVersions } from '../../storage/common/object-store.ts';
import type { ObjectVersion } from '../../storage/common/object-versions.ts';

/** This many bytes include the first recipient stanza of an age header, whose ephemeral key differs with each encryption. */
const HEAD_BYTES = 128;
const AGE_MAGIC = Buffer.from('age-encryption.org/v1\n');
/** The maximum time between two uploads of the same delta, as happens when two services merge or upload it concurrently. */
const DUPLICATE_UPLOAD_MS_MAX = 15 * 60_000;
const PIECE_BYTES = 8 * 1024 * 1024;
/** When searching for a valid version of a metadata record, at most this many of its newest object versions are read. */
const RECORD_VERSIONS_READ_MAX = 50;

type Signal = AbortSignal | undefined;

/**
 * Returns whether the later of two object versions is just a second upload of the same content, as after a retry or a copy. Equal content
 * tags (such as ETags) show that it is. If the tags differ, the bytes are compared, because KMS encryption or different part sizes give
 * equal bytes different tags. Encrypting a delta twice with the `age` tool always gives different bytes. So encrypted deltas count as equal
 * if they have the same size and were uploaded at about the same time.
 */
export async function isSameObject(
  versions: StoreVersions,
  key: string,
  pair: readonly [original: ObjectVersion, later: ObjectVersion],
  signal: Signal,
): Promise<boolean> {
  const [original, later] = pair;
  if (original.bytes !== later.bytes) return false;
  if (original.contentTag !== undefined && original.contentTag === later.contentTag) return true;
  const read = async (offset: number, length: number): Promise<Buffer[]> =>
    await Promise.all(pair.map((version) => readVersion(versions, key, version, { offset, length, signal })));
  const heads = await read(0, HEAD_BYTES);
  if (!heads[0]!.equals(heads[1]!)) {
    // Different encryptions already differ in their first bytes.
    const areEncrypted = heads.every((head) => head.subarray(0, AGE_MAGIC.length).equals(AGE_MAGIC));
    return (
      areEncrypted && later.createdAtMs - original.createdAtMs <= DUPLICATE_UPLOAD_MS_MAX && key.includes('/delta/')
    );
  }
  for (let offset = HEAD_BYTES; offset < original.bytes; offset += PIECE_BYTES) {
    const [left, right] = await read(offset, PIECE_BYTES);
    if (!left!.equals(right!)) return false;
  }
  return true;
}

/** The records of standbys, candidates and fences are named like those of writers, so only their checksum is tested. */
const ANY_RECORD = recordKind(
  'record',
  lazily(() => z.object({})),
);

const DECODERS: Partial<Record<ParsedKey['kind'], (bytes: Uint8Array) => unknown>> = {
  cluster: decodeClusterRecord,
  writer: (bytes) => decodeDocument(ANY_RECORD, bytes),
  hold: decodeHold,
  mark: decodeMark,
};

/**
 * Finds the object version with which a metadata record became corrupt. It goes back from the newest version in `contents` for as long as
 * the versions cannot be decoded, and returns the earliest of them.
 */
export async function firstUnreadableRecord(
  versions: StoreVersions,
  { key, kind, contents }: { key: string; kind: ParsedKey['kind']; contents: readonly ObjectVersion[] },
  signal: Signal,
): Promise<ObjectVersion | undefined> {
  let first: ObjectVersion | undefined;
  // The oldest version is skipped, because it is the original.
  for (const version of contents.slice(1).slice(-RECORD_VERSIONS_READ_MAX).toReversed()) {
    if ((await readRecord(versions, { key, version, decode: DECODERS[kind]! }, signal)) !== undefined) break;
    first = version;
  }
  return first;
}

/** Reads one version of a record; undefined if it cannot be decoded. */
export async function readRecord<Record>(
  versions: StoreVersions,
  { key, version, decode }: { key: string; version: ObjectVersion; decode: (bytes: Uint8Array) => Record },
  signal: Signal,
): Promise<Record | undefined> {
  if (version.bytes > DOCUMENT_BYTES_MAX) return undefined;
  try {
    return decode(await readVersion(versions, key, version, { signal }));
  } catch (error) {
    if (isEtcdOpsError(error, 'MANIFEST_DAMAGED')) return undefined;
    throw error;
  }
}

async function readVersion(
  versions: StoreVersions,
  key: string,
  { versionId }: ObjectVersion,
  { signal, ...range }: { offset?: number; length?: number; signal: Signal },
): Promise<Buffer> {
  const cancel = signal === undefined ? {} : { signal };
  return Buffer.concat(await Array.fromAsync(versions.stream(key, versionId, { ...range, ...cancel })));
}
