import type { LeafView } from '../bolt/page.ts';
import { compareBytes } from '../../base/compare-bytes.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { REVISION_KEY_BYTES, readMain, TOMBSTONE_KEY_BYTES, type Revision } from '../rows/revision.ts';

/** The bytes `_` and `t`. */
const SEPARATOR = 0x5f;
const TOMBSTONE_MARK = 0x74;

/**
 * Returns the main revision of a row. Its bbolt key must be `<main>_<sub>`, followed by `t` for a tombstone. It allocates nothing, because
 * a scan has millions of rows.
 */
export function rowMain(leaf: LeafView, entry: number): Revision {
  const offset = leaf.keyOffset(entry);
  const length = leaf.keyLength(entry);
  const wellFormed =
    (length === REVISION_KEY_BYTES ||
      (length === TOMBSTONE_KEY_BYTES && leaf.buffer[offset + REVISION_KEY_BYTES] === TOMBSTONE_MARK)) &&
    leaf.buffer[offset + 8] === SEPARATOR &&
    !leaf.isBucket(entry);
  if (!wellFormed) {
    const key = leaf.key(entry).subarray(0, 32).toString('hex');
    throw new EtcdOpsError('MVCC_DAMAGED', {
      message: `Bucket key, page ${leaf.id}: entry ${entry} is not a row: ${key}`,
    });
  }
  return readMain(leaf.buffer, offset);
}

export function isTombstoneRow(leaf: LeafView, entry: number): boolean {
  return leaf.keyLength(entry) === TOMBSTONE_KEY_BYTES;
}

/** Checks that the keys within a leaf page are in order. The order between leaves is checked by the scan. */
export function requireRowsInOrder(leaf: LeafView): void {
  const { buffer } = leaf;
  let previousOffset = 0;
  let previousBytes = 0;
  for (let entry = 0; entry < leaf.count; entry++) {
    // This call throws if the entry is not a row.
    rowMain(leaf, entry);
    const offset = leaf.keyOffset(entry);
    const bytes = leaf.keyLength(entry);
    if (
      entry > 0 &&
      compareBytes(buffer, previousOffset, previousOffset + previousBytes, buffer, offset, offset + bytes) >= 0
    ) {
      throw new EtcdOpsError('MVCC_DAMAGED', {
        message: `Bucket key, page ${leaf.id}: row ${entry} does not come after the row before it`,
      });
    }
    previousOffset = offset;
    previousBytes = bytes;
  }
}
