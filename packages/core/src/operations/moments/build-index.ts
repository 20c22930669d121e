import { EtcdOpsError } from '../../base/errors.ts';
import { Yielder } from '../../base/yielding.ts';
import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import type { LowerFile } from '../../formats/bolt/lower-file.ts';
import { REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES } from '../../formats/rows/revision.ts';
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
import { scanRowsBeside } from './scan-beside.ts';
import type { ScannedRows } from './scan-rows.ts';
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
/** Rows whose keys are looked up together: few enough that their slots, records and keys stay in the processor's cache. */
const PREFETCHED_ROWS = 128;

/**
 * Reads all rows of a database file once and writes an index by user key to `path`, which must not exist. Memory: the bytes of each key
 * plus about 60, whatever the number of rows.
 * @throws EtcdOpsError BOLT_DAMAGED, MVCC_DAMAGED, DISK_FAILED, LIMIT_EXCEEDED, CANCELLED.
 */
export async function buildIndex(
  file: BoltFile,
  lower: LowerFile | undefined,
  path: string,
  options: BuildIndexOptions = {},
): Promise<void> {
  using output = new AppendFile(path);
  output.append(Buffer.alloc(HEADER_BYTES));
  const rows = new RowsByKey(output, file.meta.highWaterMark);
  const yielder = new Yielder({ signal: options.signal });
  let bytesDone = 0;
  options.onProgress?.(0, file.fileBytes);
  for await (const scanned of scanRowsBeside(file, lower)) {
    for (let from = 0; from < scanned.count; from += PREFETCHED_ROWS) {
      rows.add(scanned, from, Math.min(scanned.count, from + PREFETCHED_ROWS));
    }
    bytesDone += scanned.pageBytes;
    options.onProgress?.(Math.min(bytesDone, file.fileBytes), file.fileBytes);
    await yielder.turn();
  }
  rows.finish();
}

/** Links the rows of each key as they are read, newest to oldest. */
class RowsByKey {
  readonly #output: AppendFile;
  readonly #keys: UserKeys;
  #rowCount = 0;

  constructor(output: AppendFile, pages: number) {
    // Typical databases have a key for every one to four pages.
    this.#keys = new UserKeys(pages);
    this.#output = output;
  }

  add(batch: ScannedRows, from: number, to: number): void {
    const output = this.#output;
    const keys = this.#keys;
    const numbers = keys.numbersOf(batch.keys, batch.keyEnds.subarray(from, to + 1));
    for (let row = from; row < to; row++) {
      const number = numbers[row - from]!;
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
    if (this.#rowCount > ROWS_MAX) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', { message: `More than ${ROWS_MAX} rows cannot be indexed` });
    }
  }

  /** Writes the keys in order, and the header last: a file without a header is not a valid index. */
  finish(): void {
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
}
