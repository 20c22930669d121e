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
  KEY_MAIN,
  KEY_NEWEST,
  KEY_PAGE,
  KEY_ROW_BYTES,
  KEY_ROWS,
  KEY_SIZE,
  KEY_SUB,
  KEY_WORDS,
  ROW_BYTES,
} from './index-format.ts';
import { PACKED_BYTES, PACKED_LENGTH, wordsFor } from './packed-key.ts';
import { ScanBeside } from './scan-beside.ts';
import { SCANNED_KEY, SCANNED_PAGE, SCANNED_SIZE, SCANNED_SUB, scannedMain } from './scan-rows.ts';
import { sortKeysYielding } from './sort-keys.ts';
import { UserKeys } from './user-keys.ts';

export interface BuildIndexOptions {
  /** A background scan of the database's rows, if the caller has already started one. The caller disposes of the scan. */
  scan?: ScanBeside | undefined;
  signal?: AbortSignal | undefined;
  onProgress?: ((bytesDone: number, bytesTotal: number) => void) | undefined;
}

/** The maximum number of rows in an index, which numbers them with 32 bits. */
const ROWS_MAX = 2 ** 32 - 65_536;
/**
 * The number of rows whose keys are looked up in the hash table in one batch. The batch is small enough for all its hash table entries to
 * stay in the CPU cache.
 */
const PREFETCHED_ROWS = 128;
/** The number of keys to write before yielding to the event loop. */
const WRITTEN_KEYS = 100_000;

/**
 * Reads all rows of a database file once, and writes an index from each etcd key to its versions. `path` must not exist yet. Each key takes
 * its length plus about 64 bytes of memory, regardless of how many versions it has.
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
  // The number of pages is used as the expected number of keys, because a typical database has one key for every one to four pages.
  const keys = new UserKeys(file.meta.highWaterMark, file.fileBytes);
  const rows = new RowsByKey(output, keys);
  const yielder = new Yielder({ signal: options.signal });
  await using ownScan = new ScanBeside();
  let bytesDone = 0;
  options.onProgress?.(0, file.fileBytes);
  for await (const { words, end, pageBytes } of (options.scan ?? ownScan).batches(file, lower)) {
    for (let at = 0; at < end;) at = rows.add(words, at, end);
    bytesDone += pageBytes;
    options.onProgress?.(Math.min(bytesDone, file.fileBytes), file.fileBytes);
    await yielder.turn();
  }
  await writeKeys(output, keys, rows.count, yielder);
}

/** Builds a linked list of the rows of each key, from newest to oldest, while the database is read. */
class RowsByKey {
  count = 0;
  readonly #output: AppendFile;
  readonly #keys: UserKeys;
  /** The offsets of the keys in the current batch of rows. The last element stores the sum that `prefetch` returns. */
  readonly #starts = new Int32Array(PREFETCHED_ROWS + 1);

  constructor(output: AppendFile, keys: UserKeys) {
    this.#keys = keys;
    this.#output = output;
  }

  /** Adds one batch of rows from the range [from, end) of `scanned`. Returns the offset of the first one that was not added. */
  add(scanned: Int32Array, from: number, end: number): number {
    const starts = this.#starts;
    let count = 0;
    let next = from;
    while (count < PREFETCHED_ROWS && next < end) {
      const start = next + SCANNED_KEY;
      starts[count++] = start;
      next = start + PACKED_BYTES + wordsFor(scanned[start + PACKED_LENGTH]!);
    }
    starts[PREFETCHED_ROWS] = this.#keys.prefetch(scanned, starts, count);
    const at = this.#output.reserve(count * ROW_BYTES);
    for (let row = 0; row < count; row++) this.#link(scanned, starts[row]! - SCANNED_KEY, at + row * ROW_BYTES);
    if (this.count > ROWS_MAX) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', { message: `More than ${ROWS_MAX} rows cannot be indexed` });
    }
    return next;
  }

  #link(scanned: Int32Array, row: number, at: number): void {
    const address = this.#keys.find(scanned, row + SCANNED_KEY);
    const { doubles, words } = this.#keys;
    const { view } = this.#output;
    const main = scannedMain(scanned, row);
    const sub = scanned[row + SCANNED_SUB]!;
    const size = scanned[row + SCANNED_SIZE]!;
    const page = scanned[row + SCANNED_PAGE]!;
    view.setFloat64(at, main, true);
    view.setInt32(at + 8, sub, true);
    view.setInt32(at + 12, size, true);
    view.setInt32(at + 16, page, true);
    view.setInt32(at + 20, words[address + KEY_NEWEST]!, true);
    const keyBytes = (size & 1) === 1 ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES;
    doubles[(address >>> 1) + KEY_ROW_BYTES]! += keyBytes + (size >>> 1);
    doubles[(address >>> 1) + KEY_MAIN] = main;
    words[address + KEY_ROWS]!++;
    words[address + KEY_SUB] = sub;
    words[address + KEY_SIZE] = size;
    words[address + KEY_PAGE] = page;
    words[address + KEY_NEWEST] = ++this.count;
  }
}

/** Writes the keys in order, and the header last: a file without a header is not a valid index. */
async function writeKeys(output: AppendFile, keys: UserKeys, rowCount: number, yielder: Yielder): Promise<void> {
  const recordsOffset = output.offset;
  const bytesOffset = recordsOffset + keys.count * KEY_BYTES;
  keys.forgetSlots();
  const sortedNumbers = await sortKeysYielding(keys, yielder);
  const forEachKey = async (write: (number: number) => void): Promise<void> => {
    for (let start = 0; start < sortedNumbers.length; start += WRITTEN_KEYS) {
      sortedNumbers.subarray(start, start + WRITTEN_KEYS).forEach(write);
      await yielder.turn();
    }
  };
  let keyOffset = bytesOffset;
  await forEachKey((number) => {
    const address = keys.addressOf(number);
    const at = output.reserve(KEY_BYTES);
    const { view } = output;
    for (let word = 2; word < KEY_WORDS; word++) view.setInt32(at + word * 4, keys.words[address + word]!, true);
    view.setFloat64(at, keyOffset, true);
    keyOffset += keys.lengthOf(number);
  });
  await forEachKey((number) => {
    const offset = keys.offsetOf(number);
    output.append(keys.bytes, offset, offset + keys.lengthOf(number));
  });
  output.flush();
  const header = Buffer.alloc(HEADER_BYTES);
  INDEX_MAGIC.copy(header);
  for (const [index, value] of [keys.count, rowCount, recordsOffset, bytesOffset, output.offset].entries()) {
    header.writeDoubleLE(value, INDEX_MAGIC.length + index * 8);
  }
  output.writeAt(header, 0);
}
