import { EtcdOpsError } from '../../base/errors.ts';
import { Yielder } from '../../base/yielding.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LeafView } from '../../formats/bolt/page.ts';
import { scanKeyValue } from '../../formats/mvcc/key-value.ts';
import { isTombstoneRow, rowMain } from '../../formats/mvcc/row-key.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';
import { REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES } from '../../formats/rows/revision.ts';
import { UserKey } from '../restore/user-key.ts';
import { AppendFile } from './append-file.ts';
import {
  HEADER_BYTES,
  INDEX_MAGIC,
  KEY_BYTES,
  KEY_LENGTH,
  KEY_MAIN,
  KEY_NEWEST,
  KEY_PAGE,
  KEY_ROW_BYTES,
  KEY_ROWS,
  KEY_SIZE,
  KEY_SUB,
  ROW_BYTES,
} from './index-format.ts';
import { PendingRows } from './pending-rows.ts';
import { sortKeys } from './sort-keys.ts';
import { UserKeys } from './user-keys.ts';

export interface BuildIndexOptions {
  signal?: AbortSignal | undefined;
  onProgress?: ((bytesDone: number, bytesTotal: number) => void) | undefined;
}

const KEY_DOUBLES = KEY_BYTES / 8;
const KEY_WORDS = KEY_BYTES / 4;
/** Row numbers have 32 bits. */
const ROWS_MAX = 2 ** 32 - 65_536;
/** The sub revision follows the main one and a separator; only its lower half is ever used. */
const SUB_OFFSET = 13;

/**
 * Reads all rows of a database file once and writes an index by user key to `path`, which must not exist. Memory: the bytes of each key
 * plus about 60, whatever the number of rows.
 * @throws EtcdOpsError BOLT_DAMAGED, MVCC_DAMAGED, DISK_FAILED, LIMIT_EXCEEDED, CANCELLED.
 */
export async function buildIndex(file: BoltFile, path: string, options: BuildIndexOptions = {}): Promise<void> {
  using output = new AppendFile(path);
  output.append(Buffer.alloc(HEADER_BYTES));
  const rows = new RowsByKey(output, file.meta.highWaterMark);
  const yielder = new Yielder({ signal: options.signal });
  let bytesDone = 0;
  options.onProgress?.(0, file.fileBytes);
  for (const leaf of file.bucket(ROW_BUCKET)?.leaves() ?? []) {
    rows.addLeaf(leaf);
    bytesDone += leaf.byteLength;
    if (!yielder.due(leaf.byteLength)) continue;
    options.onProgress?.(Math.min(bytesDone, file.fileBytes), file.fileBytes);
    await yielder.turn();
  }
  rows.finish();
}

/** Links the rows of each key as they are read, newest to oldest. */
class RowsByKey {
  readonly #output: AppendFile;
  readonly #keys: UserKeys;
  readonly #userKey = new UserKey();
  readonly #batch = new PendingRows();
  #rowCount = 0;

  constructor(output: AppendFile, pages: number) {
    // Typical databases have a key for every one to four pages.
    this.#keys = new UserKeys(pages);
    this.#output = output;
  }

  addLeaf(leaf: LeafView): void {
    const batch = this.#batch;
    for (let entry = 0; entry < leaf.count; entry++) {
      const main = rowMain(leaf, entry);
      const valueBytes = leaf.valueLength(entry);
      // Rows written by --bump-revision belong to no key.
      if (valueBytes === 0) continue;
      const row = this.#addKey(leaf, entry);
      batch.mains[row] = main;
      batch.subs[row] = leaf.buffer.readUInt32BE(leaf.keyOffset(entry) + SUB_OFFSET);
      batch.sizes[row] = valueBytes * 2 + (isTombstoneRow(leaf, entry) ? 1 : 0);
      batch.pages[row] = leaf.id;
      if (batch.isFull) this.#linkBatch();
    }
  }

  #linkBatch(): void {
    const output = this.#output;
    const keys = this.#keys;
    const batch = this.#batch;
    const { hashes, keyEnds } = batch;
    keys.prefetch(hashes, batch.count);
    for (let row = 0; row < batch.count; row++) {
      const number = keys.numberOfHashed(
        batch.keys,
        keyEnds[row]!,
        keyEnds[row + 1]!,
        hashes[row * 2]!,
        hashes[row * 2 + 1]!,
      );
      const main = batch.mains[row]!;
      const sub = batch.subs[row]!;
      const size = batch.sizes[row]!;
      const page = batch.pages[row]!;
      const { doubles, words } = keys;
      const double = number * KEY_DOUBLES;
      const word = number * KEY_WORDS;
      const at = output.reserve(ROW_BYTES);
      const { view } = output;
      view.setFloat64(at, main, true);
      view.setUint32(at + 8, sub, true);
      view.setUint32(at + 12, size, true);
      view.setUint32(at + 16, page, true);
      view.setUint32(at + 20, words[word + KEY_NEWEST]!, true);
      doubles[double + KEY_ROW_BYTES]! += ((size & 1) === 1 ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES) + (size >>> 1);
      doubles[double + KEY_MAIN] = main;
      words[word + KEY_ROWS]!++;
      words[word + KEY_SUB] = sub;
      words[word + KEY_SIZE] = size;
      words[word + KEY_PAGE] = page;
      words[word + KEY_NEWEST] = ++this.#rowCount;
    }
    batch.count = 0;
    if (this.#rowCount > ROWS_MAX) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', { message: `More than ${ROWS_MAX} rows cannot be indexed` });
    }
  }

  /** Writes the keys in order, and the header last: a file without a header is not a valid index. */
  finish(): void {
    this.#linkBatch();
    const output = this.#output;
    const keys = this.#keys;
    const recordsOffset = output.offset;
    const bytesOffset = recordsOffset + keys.count * KEY_BYTES;
    keys.forgetSlots();
    const order = sortKeys(keys);
    const { words } = keys;
    let keyOffset = bytesOffset;
    for (let index = 0; index < order.length; index++) {
      const number = order[index]!;
      const at = output.reserve(KEY_BYTES);
      const { view } = output;
      for (let word = 0; word < KEY_WORDS; word++) {
        view.setUint32(at + word * 4, words[number * KEY_WORDS + word]!, true);
      }
      view.setFloat64(at, keyOffset, true);
      keyOffset += words[number * KEY_WORDS + KEY_LENGTH]!;
    }
    for (const number of order) keys.appendKey(number, output);
    output.flush();
    const header = Buffer.alloc(HEADER_BYTES);
    INDEX_MAGIC.copy(header);
    for (const [index, value] of [keys.count, this.#rowCount, recordsOffset, bytesOffset, output.offset].entries()) {
      header.writeDoubleLE(value, INDEX_MAGIC.length + index * 8);
    }
    output.writeAt(header, 0);
  }

  #addKey(leaf: LeafView, entry: number): number {
    const { buffer } = leaf;
    const start = leaf.keyOffset(entry) + leaf.keyLength(entry);
    const userKey = this.#userKey;
    userKey.find(buffer, start, start + leaf.valueLength(entry));
    if (userKey.end > userKey.start) return this.#batch.add(buffer, userKey.start, userKey.end);
    const { key } = scanKeyValue(leaf.value(entry));
    return this.#batch.add(key, 0, key.length);
  }
}
