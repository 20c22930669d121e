import { crc32c } from '../../base/crc32c.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { Yielder } from '../../base/yielding.ts';
import type { BoltFile } from '../bolt/bolt-file.ts';
import type { Bucket } from '../bolt/bucket.ts';
import type { LeafView } from '../bolt/page.ts';
import type { Revision } from '../rows/revision.ts';
import { isTombstoneRow, rowMain } from './row-key.ts';
import { readStoreRevisions, ROW_BUCKET } from './store-info.ts';
import { findSupersededRows, type RevisionRange, type SupersededRows } from './superseded-rows.ts';

export interface HashKVOptions {
  /** The newest revision to include. If it is 0 or undefined, the file's current revision is used. */
  revision?: Revision | undefined;
  /** Computes the hash as if etcd had been compacted at this revision, or never for -1. The default is the file's compact revision. */
  compactRevision?: Revision | undefined;
  signal?: AbortSignal | undefined;
}

/** The result of a HashKV. Two hashes can be compared only if they have the same revision and the same compact revision. */
export interface HashKVResult {
  hash: number;
  revision: Revision;
  compactRevision: Revision;
}

/**
 * Computes what etcd's HashKV would return for this database. The hash is a CRC-32C over the name of the `key` bucket and the rows up to
 * `revision`. A version at or below the compact revision is left out if it is no longer current at `revision`. If the file has any versions
 * at or below the compact revision, it is read twice instead of once. Source: etcd server/storage/mvcc/hash.go.
 * @throws EtcdOpsError ETCD_COMPACTED if `revision` is below the compact revision, REVISION_NOT_RESTORABLE if it is above the file's last
 * revision.
 */
export async function hashKV(file: BoltFile, options: HashKVOptions = {}): Promise<HashKVResult> {
  const store = readStoreRevisions(file);
  const compactRevision = options.compactRevision ?? store.compactRevision;
  const revision = options.revision || store.revision;
  if (revision < compactRevision) {
    throw new EtcdOpsError('ETCD_COMPACTED', {
      message: `${file.path}: revision ${revision} is below the compact revision ${compactRevision}`,
    });
  }
  if (revision > store.revision) {
    throw new EtcdOpsError('REVISION_NOT_RESTORABLE', {
      message: `${file.path}: revision ${revision} is above the file's last revision, ${store.revision}`,
    });
  }
  const yielder = new Yielder({ signal: options.signal });
  yielder.throwIfCancelled();
  const bucket = file.bucket(ROW_BUCKET)!;
  const range = { compactRevision, revision };
  const superseded = hasRowsUpTo(bucket, compactRevision)
    ? await findSupersededRows(bucket, range, yielder)
    : undefined;
  return { hash: await hashRows(bucket, range, superseded, yielder), revision, compactRevision };
}

/** Returns whether the bucket has a row at or below `revision`. Only the first row needs to be read. */
function hasRowsUpTo(bucket: Bucket, revision: Revision): boolean {
  for (const leaf of bucket.leaves()) return rowMain(leaf, 0) <= revision;
  return false;
}

/** Hashes the rows up to `range.revision`. `superseded` is undefined if no row is at or below the compact revision. */
async function hashRows(
  bucket: Bucket,
  range: RevisionRange,
  superseded: SupersededRows | undefined,
  yielder: Yielder,
): Promise<number> {
  let hash = crc32c(Buffer.from(ROW_BUCKET));
  let ordinal = 0;
  for (const leaf of bucket.leaves()) {
    const end = rowMain(leaf, leaf.count - 1) <= range.revision ? leaf.count : firstAbove(leaf, range.revision);
    const compactedEntries = superseded === undefined ? 0 : Math.min(end, firstAbove(leaf, range.compactRevision));
    // Only the first `compactedEntries` can be skipped. Hash the entries between the skipped ones together.
    let unhashedFrom = 0;
    for (let entry = 0; entry < compactedEntries; entry++) {
      if (!isSkipped(leaf, entry, ordinal++, range, superseded!)) continue;
      hash = hashEntries(leaf, unhashedFrom, entry, hash);
      unhashedFrom = entry + 1;
    }
    hash = hashEntries(leaf, unhashedFrom, end, hash);
    if (end < leaf.count) break;
    if (yielder.due(leaf.byteLength)) await yielder.turn();
  }
  return hash;
}

/** Returns whether HashKV skips a row. It is called only for rows at or below the compact revision. */
function isSkipped(
  leaf: LeafView,
  entry: number,
  ordinal: number,
  range: RevisionRange,
  superseded: SupersededRows,
): boolean {
  if (superseded.has(ordinal)) return true;
  // etcd 3.4.34, 3.5.16 and newer keep a tombstone that is exactly at the compact revision, while older versions remove it. HashKV skips
  // that tombstone.
  return isTombstoneRow(leaf, entry) && rowMain(leaf, entry) === range.compactRevision;
}

/** Adds the keys and values of the entries [from, to) of a leaf to a hash. Contiguous entries are hashed together. */
export function hashEntries(leaf: LeafView, from: number, to: number, hash: number): number {
  if (leaf.contiguous) return from < to ? crc32c(leaf.run(from, to), hash) : hash;
  for (let entry = from; entry < to; entry++) hash = crc32c(leaf.value(entry), crc32c(leaf.key(entry), hash));
  return hash;
}

/** The first entry of the leaf whose main revision is above `revision`. */
function firstAbove(leaf: LeafView, revision: Revision): number {
  let low = 0;
  let high = leaf.count;
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (rowMain(leaf, middle) > revision) high = middle;
    else low = middle + 1;
  }
  return low;
}
