import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LeafView } from '../../formats/bolt/page.ts';
import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { isTombstoneRow, rowMain } from '../../formats/mvcc/row-key.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { UserKey } from '../restore/user-key.ts';

/** A batch ends at the first of these limits. */
const ROWS_MAX = 4_096;
const KEY_BYTES_MAX = 256 * 1024;
const PAGE_BYTES_MAX = 8 * 1024 * 1024;
/** The sub revision follows the main one and a separator; only its lower half is ever used. */
const SUB_OFFSET = 13;

/** What the index needs of consecutive rows, in arrays that can be handed to another thread. */
export interface ScannedRows {
  count: number;
  /** Size of the pages that were read for them. */
  pageBytes: number;
  /** The user key of row i is at [keyEnds[i], keyEnds[i + 1]). */
  keys: Uint8Array<ArrayBuffer>;
  keyEnds: Int32Array<ArrayBuffer>;
  mains: Float64Array<ArrayBuffer>;
  subs: Uint32Array<ArrayBuffer>;
  /** As in the index: the length of the value, times 2, plus 1 for a tombstone. */
  sizes: Uint32Array<ArrayBuffer>;
  pages: Uint32Array<ArrayBuffer>;
}

/**
 * Reads all rows of a database file in order. The same file always gives the same batches.
 * @param spare returns a batch that is no longer used, if there is one.
 * @throws EtcdOpsError BOLT_DAMAGED, MVCC_DAMAGED, OBJECT_DAMAGED, DISK_FAILED.
 */
export function* scanRows(
  file: BoltFile,
  spare: () => ScannedRows | undefined,
): Generator<ScannedRows, void, undefined> {
  const reader = new RowReader();
  let rows = newBatch();
  for (const leaf of file.bucket(ROW_BUCKET)?.leaves() ?? []) {
    rows.pageBytes += leaf.byteLength;
    for (let entry = reader.read(leaf, 0, rows); isFull(rows); entry = reader.read(leaf, entry, rows)) {
      yield rows;
      rows = Object.assign(spare() ?? newBatch(), { count: 0, pageBytes: 0 });
    }
  }
  yield rows;
}

/** The memory of a batch, to hand it over without a copy. */
export function buffersOf({ keys, keyEnds, mains, subs, sizes, pages }: ScannedRows): ArrayBuffer[] {
  return [keys, keyEnds, mains, subs, sizes, pages].map(({ buffer }) => buffer);
}

function newBatch(): ScannedRows {
  return {
    count: 0,
    pageBytes: 0,
    keys: new Uint8Array(KEY_BYTES_MAX),
    keyEnds: new Int32Array(ROWS_MAX + 1),
    mains: new Float64Array(ROWS_MAX),
    subs: new Uint32Array(ROWS_MAX),
    sizes: new Uint32Array(ROWS_MAX),
    pages: new Uint32Array(ROWS_MAX),
  };
}

function isFull({ count, keyEnds, pageBytes }: ScannedRows): boolean {
  return count === ROWS_MAX || keyEnds[count]! >= KEY_BYTES_MAX || pageBytes >= PAGE_BYTES_MAX;
}

class RowReader {
  readonly #userKey = new UserKey();

  /** Adds the entries of a leaf until the batch is full. Returns the first one that is left. */
  read(leaf: LeafView, first: number, rows: ScannedRows): number {
    const { buffer } = leaf;
    const userKey = this.#userKey;
    let entry = first;
    for (; entry < leaf.count && !isFull(rows); entry++) {
      const main = rowMain(leaf, entry);
      const valueBytes = leaf.valueLength(entry);
      // Rows written by --bump-revision belong to no key.
      if (valueBytes === 0) continue;
      const offset = leaf.keyOffset(entry);
      const start = offset + leaf.keyLength(entry);
      userKey.find(buffer, start, start + valueBytes);
      if (userKey.end > userKey.start) {
        this.#addKey(rows, buffer, userKey.start, userKey.end);
      } else {
        const { key } = scanKeyValue(leaf.value(entry));
        this.#addKey(rows, key, 0, key.length);
      }
      const row = rows.count++;
      rows.mains[row] = main;
      rows.subs[row] = buffer.readUInt32BE(offset + SUB_OFFSET);
      rows.sizes[row] = valueBytes * 2 + (isTombstoneRow(leaf, entry) ? 1 : 0);
      rows.pages[row] = leaf.id;
    }
    return entry;
  }

  #addKey(rows: ScannedRows, bytes: Uint8Array, start: number, end: number): void {
    const row = rows.count;
    let at = rows.keyEnds[row]!;
    if (at + end - start > rows.keys.length) rows.keys = new Uint8Array(rows.keys.buffer.transfer(at + end - start));
    const { keys } = rows;
    // For a key of usual length, this is faster than a call that copies.
    for (let index = start; index < end; index++) keys[at++] = bytes[index]!;
    rows.keyEnds[row + 1] = at;
  }
}
