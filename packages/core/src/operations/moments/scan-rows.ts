import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LeafView } from '../../formats/bolt/page.ts';
import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { isTombstoneRow, rowMain } from '../../formats/mvcc/row-key.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { encodeRevisionKey } from '../../formats/rows/revision.ts';
import { UserKey } from '../restore/user-key.ts';
import { PACKED_BYTES, packKey, wordsFor } from './packed-key.ts';

/**
 * Offsets of the fields of a scanned row, in 32-bit words: main revision (two words), sub-revision, size, and bbolt page. The size is the
 * length of the value times 2, plus 1 for a tombstone.
 */
const MAIN_HIGH = 0;
const MAIN_LOW = 1;
export const SCANNED_SUB = 2;
export const SCANNED_SIZE = 3;
export const SCANNED_PAGE = 4;
/** The offset of the etcd key in the record for a scanned row. The key is the last field, in the format of `packKey`. */
export const SCANNED_KEY = 5;

/** A batch ends when it reaches either of these limits. */
const BATCH_WORDS = 64 * 1024;
const PAGE_BYTES_MAX = 8 * 1024 * 1024;
/** Extra space at the end of a batch, enough for one more record with a key of typical length. */
const SPARE_WORDS = 256;
/**
 * The offset of the lower 32 bits of the sub-revision in a key of etcd's `key` bucket. Such a key consists of the main revision, a
 * separator and the sub-revision. The upper 32 bits of the sub-revision are always zero.
 */
const SUB_OFFSET = 13;
const TWO_POW_32 = 2 ** 32;

/** A batch of consecutive rows, with the fields that the key index needs. Its memory can be transferred to another thread. */
export interface ScannedRows {
  /** One record for each row. The records are stored back to back, up to the offset `end`. */
  words: Int32Array<ArrayBuffer>;
  end: number;
  /** The size of the bbolt pages that were read for this batch. */
  pageBytes: number;
  /** The bbolt key at which the scan continues after this batch. It is undefined if nothing has been scanned yet. */
  nextKey: Uint8Array | undefined;
}

/** Returns the main revision from the record that begins at the offset `at` in a batch. */
export function scannedMain(words: Int32Array, at: number): number {
  return words[at + MAIN_HIGH]! * TWO_POW_32 + (words[at + MAIN_LOW]! >>> 0);
}

/**
 * Reads the rows of a database in revision order, and packs them into batches for the key index. A scan can start in one file and continue
 * in another, if the second file begins with the same rows.
 */
export class RowScanner {
  /** The buffer of a finished batch, to be reused for the next one. */
  spare: Int32Array<ArrayBuffer> | undefined;
  #nextKey: Uint8Array | undefined;
  readonly #userKey = new UserKey();
  #words = new Int32Array(BATCH_WORDS + SPARE_WORDS);
  #end = 0;
  #lastRecordOffset = 0;
  #pageBytes = 0;

  constructor(fromKey?: Uint8Array) {
    this.#nextKey = fromKey;
  }

  /** Yields the rows in batches. The last batch may be empty. */
  *batches(file: BoltFile): Generator<ScannedRows, void, undefined> {
    const from = this.#nextKey === undefined ? {} : { fromKey: this.#nextKey };
    for (const leaf of file.bucket(ROW_BUCKET)?.leaves(from) ?? []) {
      this.#pageBytes += leaf.byteLength;
      for (let entry = leaf.first; entry < leaf.count; entry++) {
        this.#add(leaf, entry);
        if (this.#end >= BATCH_WORDS || this.#pageBytes >= PAGE_BYTES_MAX) yield* this.#flushBatch();
      }
    }
    yield* this.#flushBatch();
  }

  *#flushBatch(): Generator<ScannedRows, void, undefined> {
    const words = this.#words;
    if (this.#end > 0) {
      // The scan continues at the sub revision after the last row.
      this.#nextKey = encodeRevisionKey(
        scannedMain(words, this.#lastRecordOffset),
        (words[this.#lastRecordOffset + SCANNED_SUB]! >>> 0) + 1,
      );
    }
    yield { words, end: this.#end, pageBytes: this.#pageBytes, nextKey: this.#nextKey };
    this.#words = this.spare ?? new Int32Array(BATCH_WORDS + SPARE_WORDS);
    this.spare = undefined;
    this.#end = 0;
    this.#pageBytes = 0;
  }

  #add(leaf: LeafView, entry: number): void {
    // This call throws if the entry's key is not a valid revision.
    rowMain(leaf, entry);
    const valueBytes = leaf.valueLength(entry);
    // Skip the placeholder entries that `--bump-revision` writes, which belong to no etcd key.
    if (valueBytes === 0) return;
    const { view } = leaf;
    const offset = leaf.keyOffset(entry);
    const start = offset + leaf.keyLength(entry);
    const userKey = this.#userKey;
    userKey.find(leaf.buffer, start, start + valueBytes);
    const at = this.#end;
    // If the fast search found no key, decode the whole KeyValue.
    if (userKey.end > userKey.start) {
      this.#addKey(view, userKey.start, userKey.end);
    } else {
      const { key } = scanKeyValue(leaf.value(entry));
      this.#addKey(new DataView(key.buffer, key.byteOffset, key.length), 0, key.length);
    }
    const words = this.#words;
    words[at + MAIN_HIGH] = view.getInt32(offset);
    words[at + MAIN_LOW] = view.getInt32(offset + 4);
    words[at + SCANNED_SUB] = view.getInt32(offset + SUB_OFFSET);
    words[at + SCANNED_SIZE] = (valueBytes << 1) | (isTombstoneRow(leaf, entry) ? 1 : 0);
    words[at + SCANNED_PAGE] = leaf.id;
    this.#lastRecordOffset = at;
  }

  /** Appends the key to the current record, and enlarges the batch if the key is very long. */
  #addKey(source: DataView, start: number, end: number): void {
    const at = this.#end + SCANNED_KEY;
    const needed = at + PACKED_BYTES + wordsFor(end - start);
    if (needed > this.#words.length) this.#words = new Int32Array(this.#words.buffer.transfer(needed * 4));
    this.#end = packKey(source, start, end, this.#words, at);
  }
}
