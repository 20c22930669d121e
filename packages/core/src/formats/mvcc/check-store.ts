import { crc32c } from '../../base/crc32c.ts';
import { EtcdOpsError, isEtcdOpsError } from '../../base/errors.ts';
import { checkBoltFile } from '../bolt/check.ts';
import type { BoltFile } from '../bolt/bolt-file.ts';
import type { LeafView } from '../bolt/page.ts';
import { hashEntries } from './hash-kv.ts';
import { scanKeyValue } from './key-value.ts';
import { isTombstoneRow, rowMain } from './row-key.ts';
import { readStoreRevisions, ROW_BUCKET } from './store-info.ts';

/**
 * Checks all pages of a database as `checkBoltFile` does, and hashes all its rows, in one pass.
 * @returns the HashKV that an etcd with exactly these rows would report, assuming that it was either never compacted, or compacted at its
 * last revision.
 */
export async function checkAndHashRows(
  file: BoltFile,
  options: { signal?: AbortSignal | undefined } = {},
): Promise<number> {
  let hash = crc32c(Buffer.from(ROW_BUCKET));
  await checkPages(file, options.signal, (leaf) => (hash = hashEntries(leaf, 0, leaf.count, hash)));
  return hash;
}

/** Checks all pages and rows of a database in one pass. bbolt has no checksums, so a changed byte inside a value goes unnoticed. */
export async function checkPagesAndRows(file: BoltFile, signal: AbortSignal | undefined): Promise<void> {
  // The revisions after the compact revision must have no gaps, because etcd stores a change for each revision, and only compaction removes
  // changes. etcd's first write has revision 2.
  let previous = Math.max(readStoreRevisions(file).compactRevision, 1);
  await checkPages(file, signal, (leaf) => {
    for (let entry = 0; entry < leaf.count; entry++) {
      checkRow(leaf, entry);
      const revision = rowMain(leaf, entry);
      if (revision > previous + 1) throw damagedRow(leaf, entry, `follows revision ${previous}`);
      // The rows at or below the compact revision must not lower the starting value.
      previous = Math.max(previous, revision);
    }
  });
}

/** @throws EtcdOpsError MVCC_DAMAGED unless the row holds a KeyValue that has a key and matches the row's revision. */
export function checkRow(leaf: LeafView, entry: number): void {
  const value = leaf.value(entry);
  // The placeholder entries that `--bump-revision` writes have no value.
  if (value.length === 0) return;
  let keyValue;
  try {
    keyValue = scanKeyValue(value);
  } catch (error) {
    if (!isEtcdOpsError(error, 'MVCC_DAMAGED')) throw error;
    throw damagedRow(leaf, entry, `has a value that is not an mvccpb.KeyValue: ${error.message}`);
  }
  if (keyValue.key.length === 0) throw damagedRow(leaf, entry, 'has an empty key');
  if (!isTombstoneRow(leaf, entry) && keyValue.modRevision !== rowMain(leaf, entry)) {
    throw damagedRow(leaf, entry, `has the mod_revision ${keyValue.modRevision}`);
  }
}

function damagedRow(leaf: LeafView, entry: number, rule: string): EtcdOpsError {
  return new EtcdOpsError('MVCC_DAMAGED', {
    message: `Bucket key, page ${leaf.id}, entry ${entry}: the row of revision ${rowMain(leaf, entry)} ${rule}`,
  });
}

/** Checks all pages of the database, and passes each leaf page of etcd's `key` bucket to `onRows`, in order. */
async function checkPages(
  file: BoltFile,
  signal: AbortSignal | undefined,
  onRows: (leaf: LeafView) => void,
): Promise<void> {
  const rows = file.bucket(ROW_BUCKET);
  await checkBoltFile(file, {
    signal,
    onLeaf: (rootPage, leaf) => {
      if (rootPage === rows?.rootPage) onRows(leaf);
    },
  });
  // An inline bucket has no pages of its own, so the page check did not report its rows. Pass them on here.
  if (rows?.rootPage === 0) for (const leaf of rows.leaves()) onRows(leaf);
}
