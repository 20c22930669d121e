import { freeBuffer } from '../../base/free-buffer.ts';
import { ROW_BLOCK_COUNT_BYTES, ROW_ENTRY_BYTES, type RowBlock } from '../rows/row-block.ts';
import { ROWS_BLOCK_BYTES_TARGET } from './delta-format.ts';

export interface RowBatch {
  /** The block of rows, encoded but not compressed. */
  plain: Buffer;
  rowCount: number;
  firstRevision: number;
  lastRevision: number;
}

/**
 * Splits a sequence of rows into blocks of about 256 KiB. The block boundaries depend only on the rows themselves. Two uploaders therefore
 * write the same bytes, even if the rows were divided differently among NATS messages.
 */
export class RowBatcher {
  /** The table with one entry for each buffered row. `#data` has the keys and values. */
  readonly #entries = Buffer.allocUnsafe(ROWS_BLOCK_BYTES_TARGET);
  #data = Buffer.allocUnsafe(ROWS_BLOCK_BYTES_TARGET);
  #rowCount = 0;
  #dataBytes = 0;
  #firstRevision = 0;
  #lastRevision = 0;

  /** Bytes that are not yet in a block. */
  get pendingBytes(): number {
    return this.#rowCount === 0 ? 0 : this.#plainBytes;
  }

  get #plainBytes(): number {
    return ROW_BLOCK_COUNT_BYTES + this.#rowCount * ROW_ENTRY_BYTES + this.#dataBytes;
  }

  /** Adds the rows with the indexes [fromRow, toRow) to the current output block. Yields each output block that becomes full. */
  *add(block: RowBlock, fromRow: number, toRow: number): Generator<RowBatch> {
    let row = fromRow;
    while (row < toRow) {
      const end = this.#endOfFittingRows(block, row, toRow);
      if (end === row) {
        yield this.take();
        continue;
      }
      this.#copy(block, row, end);
      row = end;
    }
  }

  /** Returns the buffered rows as a block, even if it is not full. Call this only when `pendingBytes` is above 0. */
  take(): RowBatch {
    const plain = Buffer.allocUnsafe(this.#plainBytes);
    plain.writeUInt32LE(this.#rowCount, 0);
    const entriesEnd = ROW_BLOCK_COUNT_BYTES + this.#rowCount * ROW_ENTRY_BYTES;
    this.#entries.copy(plain, ROW_BLOCK_COUNT_BYTES, 0, entriesEnd - ROW_BLOCK_COUNT_BYTES);
    this.#data.copy(plain, entriesEnd, 0, this.#dataBytes);
    const batch = {
      plain,
      rowCount: this.#rowCount,
      firstRevision: this.#firstRevision,
      lastRevision: this.#lastRevision,
    };
    this.#rowCount = 0;
    this.#dataBytes = 0;
    // Release the large buffer of an oversized row.
    if (this.#data.length > ROWS_BLOCK_BYTES_TARGET) this.#replaceData(ROWS_BLOCK_BYTES_TARGET);
    return batch;
  }

  #replaceData(bytes: number): void {
    freeBuffer(this.#data);
    this.#data = Buffer.allocUnsafeSlow(bytes);
  }

  /** Returns the first row, from `row` on, that does not fit into the current block. An empty block accepts at least one row. */
  #endOfFittingRows(block: RowBlock, row: number, toRow: number): number {
    const remainingBytes = ROWS_BLOCK_BYTES_TARGET - this.#plainBytes;
    const start = block.offsets[row]!;
    // Binary search: the rows before `fitting` fit, and the rows before `tooFar` do not.
    let fitting = row;
    let tooFar = toRow + 1;
    while (tooFar - fitting > 1) {
      const middle = (fitting + tooFar) >>> 1;
      if (block.offsets[middle]! - start + (middle - row) * ROW_ENTRY_BYTES <= remainingBytes) fitting = middle;
      else tooFar = middle;
    }
    return fitting === row && this.#rowCount === 0 ? row + 1 : fitting;
  }

  #copy(block: RowBlock, row: number, end: number): void {
    const from = block.offsets[row]!;
    const to = block.offsets[end]!;
    // Only an oversized row exceeds the buffer. It is alone in its block, so no buffered data is lost.
    if (to - from > this.#data.length - this.#dataBytes) this.#replaceData(to - from);
    const entriesFrom = ROW_BLOCK_COUNT_BYTES + row * ROW_ENTRY_BYTES;
    block.bytes.copy(
      this.#entries,
      this.#rowCount * ROW_ENTRY_BYTES,
      entriesFrom,
      entriesFrom + (end - row) * ROW_ENTRY_BYTES,
    );
    block.data.copy(this.#data, this.#dataBytes, from, to);
    if (this.#rowCount === 0) this.#firstRevision = block.main(row);
    this.#lastRevision = block.main(end - 1);
    this.#rowCount += end - row;
    this.#dataBytes += to - from;
  }
}
