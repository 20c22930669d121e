import { createHash, type Hash } from 'node:crypto';
import type { ByteSlice } from '../../base/byte-slice.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { freeBuffer } from '../../base/free-buffer.ts';
import { compareBytes } from '../../base/compare-bytes.ts';
import { REVISION_KEY_BYTES, readMain, TOMBSTONE_KEY_BYTES, writeRevisionKey, type Revision } from './revision.ts';

/**
 * A row block is a sequence of rows of etcd's bucket `key`, as NATS carries them and a delta stores them (docs/internals/FORMAT.md):
 *
 *     count u32 LE | count x (value length << 1 | tombstone) u32 LE | key 0 value 0 key 1 value 1 ...
 *
 * The last part has the same bytes as a bbolt leaf page, so that HashKV and a restore can process many rows at once.
 */
export const ROW_BLOCK_COUNT_BYTES = 4;
export const ROW_ENTRY_BYTES = 4;
/**
 * The maximum length of a value. A larger length means that the block is damaged. In etcd, the request size limits a value, and bbolt
 * limits it to 2^31 - 2 bytes.
 */
const ROW_VALUE_BYTES_MAX = 2 ** 30;

/** The number of rows for which a `RowBlockBuilder` initially allocates space. */
const ROWS_MIN = 8;
const DATA_BYTES_MIN = 512;
/** A builder reuses its buffer for the next block. A buffer above this size is reused only if it was at least a quarter full. */
const DATA_BYTES_KEPT = 4096;
const KEPT_SIZE_RATIO = 4;

/**
 * Collects rows in revision order, and encodes them. `take` empties the builder for reuse. An idle builder keeps little memory, which
 * matters because a fleet has one builder per cluster.
 */
export class RowBlockBuilder {
  #entries = new Uint32Array(0);
  #count = 0;
  #data = Buffer.alloc(0);
  #dataBytes = 0;

  get rowCount(): number {
    return this.#count;
  }

  /** Size of the block that `take` would return now. */
  get byteLength(): number {
    return ROW_BLOCK_COUNT_BYTES + this.#count * ROW_ENTRY_BYTES + this.#dataBytes;
  }

  /** Appends a row, and copies `value`. Rows must ascend by (main, sub) revision, which is checked only when the block is parsed. */
  append(main: Revision, sub: number, tombstone: boolean, value: Uint8Array): void {
    const offset = this.#beginRow(main, sub, tombstone, value.length);
    this.#data.set(value, offset);
  }

  /** Like `append`, for a value in a larger buffer. */
  appendSlice(main: Revision, sub: number, tombstone: boolean, value: ByteSlice): void {
    const offset = this.#beginRow(main, sub, tombstone, value.length);
    value.copyTo(this.#data, offset);
  }

  /** Appends a row whose revision key is already encoded (17 or 18 bytes). */
  appendEncoded(key: Uint8Array, value: Uint8Array): void {
    this.#reserve(key.length + value.length);
    this.#data.set(key, this.#dataBytes);
    this.#data.set(value, this.#dataBytes + key.length);
    this.#pushEntry(value.length, key.length === TOMBSTONE_KEY_BYTES, key.length);
  }

  /** Returns the encoded block and empties the builder. */
  take(): Buffer {
    const block = Buffer.allocUnsafe(this.byteLength);
    block.writeUInt32LE(this.#count, 0);
    let offset = ROW_BLOCK_COUNT_BYTES;
    for (let row = 0; row < this.#count; row++, offset += ROW_ENTRY_BYTES) {
      block.writeUInt32LE(this.#entries[row]!, offset);
    }
    this.#data.copy(block, offset, 0, this.#dataBytes);
    const isOversized = this.#data.length > DATA_BYTES_KEPT && this.#dataBytes * KEPT_SIZE_RATIO < this.#data.length;
    this.#count = 0;
    this.#dataBytes = 0;
    if (isOversized) this.freeIfEmpty();
    return block;
  }

  /** Drops all rows, and frees their buffers. */
  discard(): void {
    this.#count = 0;
    this.#dataBytes = 0;
    this.freeIfEmpty();
  }

  /** Frees the buffers that an empty builder keeps for its next block. */
  freeIfEmpty(): void {
    if (this.#count > 0) return;
    freeBuffer(this.#data);
    this.#data = Buffer.alloc(0);
    this.#entries = new Uint32Array(0);
  }

  /** Reserves space for a row and writes its key. Returns the position of the value in `#data`. */
  #beginRow(main: Revision, sub: number, tombstone: boolean, valueLength: number): number {
    const keyBytes = tombstone ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES;
    this.#reserve(keyBytes + valueLength);
    const valueOffset = writeRevisionKey(this.#data, this.#dataBytes, main, sub, tombstone);
    this.#pushEntry(valueLength, tombstone, keyBytes);
    return valueOffset;
  }

  #pushEntry(valueLength: number, tombstone: boolean, keyBytes: number): void {
    if (this.#count === this.#entries.length) {
      const larger = new Uint32Array(Math.max(ROWS_MIN, this.#entries.length * 2));
      larger.set(this.#entries);
      this.#entries = larger;
    }
    this.#entries[this.#count++] = ((valueLength << 1) | (tombstone ? 1 : 0)) >>> 0;
    this.#dataBytes += keyBytes + valueLength;
  }

  #reserve(bytes: number): void {
    const needed = this.#dataBytes + bytes;
    if (needed <= this.#data.length) return;
    // Do not allocate from Node's shared buffer pool. A slice of the pool would keep the whole pool in memory for as long as this builder
    // exists.
    const larger = Buffer.allocUnsafeSlow(Math.max(needed, DATA_BYTES_MIN, this.#data.length * 2));
    this.#data.copy(larger, 0, 0, this.#dataBytes);
    freeBuffer(this.#data);
    this.#data = larger;
  }
}

/** A parsed row block. `data` is a view of the given bytes. */
export class RowBlock {
  readonly rowCount: number;
  /** key 0 value 0 key 1 value 1 ... */
  readonly data: Buffer;
  /** Offsets into `data`: row i is [offsets[i], offsets[i + 1]). */
  readonly offsets: Uint32Array;
  readonly #bytes: Buffer;

  private constructor(bytes: Buffer, rowCount: number, data: Buffer, offsets: Uint32Array) {
    this.#bytes = bytes;
    this.rowCount = rowCount;
    this.data = data;
    this.offsets = offsets;
  }

  /** Checks lengths, key shapes and strictly ascending revision keys. A failed check throws ROW_BLOCK_DAMAGED with the row. */
  static parse(bytes: Buffer): RowBlock {
    if (bytes.length < ROW_BLOCK_COUNT_BYTES) throw damaged(`${bytes.length} bytes are too few for a row count`);
    const rowCount = bytes.readUInt32LE(0);
    const dataOffset = ROW_BLOCK_COUNT_BYTES + rowCount * ROW_ENTRY_BYTES;
    if (dataOffset > bytes.length) throw damaged(`${rowCount} rows do not fit into ${bytes.length} bytes`);
    const data = bytes.subarray(dataOffset);
    const offsets = new Uint32Array(rowCount + 1);
    let rowStart = 0;
    for (let row = 0; row < rowCount; row++) {
      const entry = bytes.readUInt32LE(ROW_BLOCK_COUNT_BYTES + row * ROW_ENTRY_BYTES);
      const tombstone = (entry & 1) === 1;
      const keyBytes = tombstone ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES;
      const valueLength = entry >>> 1;
      const end = rowStart + keyBytes + valueLength;
      if (valueLength > ROW_VALUE_BYTES_MAX || end > data.length) {
        throw damaged(`row ${row} of ${valueLength} bytes extends past the end of the block`);
      }
      // A revision key has `_` after its main revision, and a tombstone's key ends in `t`.
      if (data[rowStart + 8] !== 0x5f || (tombstone && data[rowStart + REVISION_KEY_BYTES] !== 0x74)) {
        throw damaged(`row ${row} does not begin with a revision key`);
      }
      if (row > 0 && compareRevisions(data, offsets[row - 1]!, rowStart) >= 0) {
        throw damaged(`row ${row} does not come after the row before it`);
      }
      offsets[row] = rowStart;
      rowStart = end;
    }
    offsets[rowCount] = rowStart;
    if (rowStart !== data.length) throw damaged(`${data.length - rowStart} bytes follow the last row`);
    return new RowBlock(bytes, rowCount, data, offsets);
  }

  /** The encoded block that was parsed. */
  get bytes(): Buffer {
    return this.#bytes;
  }

  main(row: number): Revision {
    return readMain(this.data, this.offsets[row]!);
  }

  isTombstone(row: number): boolean {
    return (this.#entry(row) & 1) === 1;
  }

  /** The revision key of a row: a view of 17 or 18 bytes. */
  key(row: number): Buffer {
    const start = this.offsets[row]!;
    return this.data.subarray(start, start + (this.isTombstone(row) ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES));
  }

  value(row: number): Buffer {
    const end = this.offsets[row + 1]!;
    return this.data.subarray(end - (this.#entry(row) >>> 1), end);
  }

  /** The first row whose main revision is above `revision`; rowCount if there is none. */
  firstRowAbove(revision: Revision): number {
    let low = 0;
    let high = this.rowCount;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.main(middle) > revision) high = middle;
      else low = middle + 1;
    }
    return low;
  }

  #entry(row: number): number {
    return this.#bytes.readUInt32LE(ROW_BLOCK_COUNT_BYTES + row * ROW_ENTRY_BYTES);
  }
}

/** A buffer for length fields that all digests share. If each open watch had its own, each could keep 64 KB of Node's buffer pool alive. */
const LENGTH_FIELD = Buffer.alloc(4);

/**
 * The digest of one revision's rows: SHA-256 over (key length u32 LE, key, value length u32 LE, value) of each row in order. A resumed
 * watch is compared with this digest, to detect whether the cluster's history has diverged (docs/internals/FORMAT.md).
 */
export class RevisionDigest {
  readonly #hash: Hash = createHash('sha256');
  rowCount = 0;

  update(key: Uint8Array, value: Uint8Array): void {
    LENGTH_FIELD.writeUInt32LE(key.length);
    this.#hash.update(LENGTH_FIELD).update(key);
    LENGTH_FIELD.writeUInt32LE(value.length);
    this.#hash.update(LENGTH_FIELD).update(value);
    this.rowCount++;
  }

  /** 32 bytes as lower-case hex. The object cannot be used afterwards. */
  hex(): string {
    return this.#hash.digest('hex');
  }
}

/** Compares two revision keys. The native call `Buffer.compare` would cost ten times as much, since adjacent keys differ early. */
function compareRevisions(data: Buffer, left: number, right: number): number {
  return compareBytes(data, left, left + REVISION_KEY_BYTES, data, right, right + REVISION_KEY_BYTES);
}

function damaged(rule: string): EtcdOpsError {
  return new EtcdOpsError('ROW_BLOCK_DAMAGED', { message: `Row block: ${rule}` });
}
