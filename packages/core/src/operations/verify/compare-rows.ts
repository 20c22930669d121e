import type { BoltFile } from '../../formats/bolt/bolt-file.ts';
import { compareBytes } from '../../base/compare-bytes.ts';
import type { LeafView } from '../../formats/bolt/page.ts';
import { encodeRevisionKey, readMain, REVISION_KEY_BYTES, type Revision } from '../../formats/rows/revision.ts';
import type { RowBlock } from '../../formats/rows/row-block.ts';
import { rowMain } from '../../formats/mvcc/row-key.ts';
import { ROW_BUCKET } from '../../formats/mvcc/store-info.ts';

/** The first row in which a database file and the preceding deltas differ. */
export interface RowDifference {
  revision: Revision;
  /** Describes the difference for users, from the perspective of the database file. */
  rule: string;
}

export interface RowRange {
  /** The revision after which the comparison begins. */
  after: Revision;
  /** The last revision to compare. */
  upTo: Revision;
  /** The file's compact revision. Compaction may have removed rows at or below this revision, but it never changes a row. */
  compactRevision: Revision;
}

/**
 * Compares the rows of a database file with the same rows in deltas, byte for byte. Both store the rows contiguously, so many consecutive
 * rows can be compared in one operation. The file must have no other reader meanwhile.
 * @throws EtcdOpsError BOLT_DAMAGED, MVCC_DAMAGED
 */
export class RowComparison {
  rows = 0;
  rowBytes = 0;
  /** The first difference. Later ones are not recorded, because they add no information. */
  difference: RowDifference | undefined;
  readonly #range: RowRange;
  readonly #leaves: Iterator<LeafView>;
  #leaf: LeafView | undefined;
  #entry = 0;

  constructor(file: BoltFile, range: RowRange) {
    this.#range = range;
    const leaves = file.bucket(ROW_BUCKET)?.leaves({ fromKey: encodeRevisionKey(range.after + 1) }) ?? [];
    this.#leaves = leaves[Symbol.iterator]();
    this.#nextLeaf();
  }

  /** Compares the rows [from, to) of the next block. Blocks MUST arrive in order and without a gap. Returns false after a difference. */
  compare(block: RowBlock, from: number, to: number): boolean {
    let row = from;
    while (row < to && this.difference === undefined) {
      row = this.#isCompacted(block, row) ? this.#compareOne(block, row) : this.#compareRun(block, row, to);
    }
    this.rows += row - from;
    this.rowBytes += block.offsets[row]! - block.offsets[from]!;
    return this.difference === undefined;
  }

  /** Checks that the file has no further rows in the compared range. Call it after the last block. */
  finish(): void {
    if (this.difference !== undefined || this.#leaf === undefined) return;
    const revision = rowMain(this.#leaf, this.#entry);
    if (revision > this.#range.upTo) return;
    this.difference = { revision, rule: `the full has row ${this.#sub()}, and the deltas do not` };
  }

  #isCompacted(block: RowBlock, row: number): boolean {
    return block.main(row) <= this.#range.compactRevision;
  }

  /** Compares as many rows at once as the leaf and the block both contain; compares single rows only to locate a difference. */
  #compareRun(block: RowBlock, row: number, to: number): number {
    const leaf = this.#leaf;
    if (leaf === undefined || !leaf.contiguous) return this.#compareOne(block, row);
    const entry = this.#entry;
    const count = Math.min(to - row, leaf.count - entry);
    const leafStart = leaf.keyOffset(entry);
    const blockStart = block.offsets[row]!;
    const length = block.offsets[row + count]! - blockStart;
    const last = entry + count - 1;
    const leafEnd = leaf.keyOffset(last) + leaf.keyLength(last) + leaf.valueLength(last);
    const { data } = block;
    const isEqual =
      leafEnd - leafStart === length &&
      leaf.buffer.compare(data, blockStart, blockStart + length, leafStart, leafEnd) === 0 &&
      hasSameBorders(leaf, entry, block, row, count);
    if (!isEqual) return this.#compareOne(block, row);
    this.#advance(count);
    return row + count;
  }

  /** Returns the next row to compare. */
  #compareOne(block: RowBlock, row: number): number {
    const { data, offsets } = block;
    const start = offsets[row]!;
    const order = this.#leaf === undefined ? 1 : this.#compareKeys(this.#leaf, data, start);
    if (order === 0) {
      this.#compareValues(this.#leaf!, block, row);
      this.#advance(1);
      return row + 1;
    }
    const sub = readMain(data, start + 9);
    if (order < 0) {
      const revision = rowMain(this.#leaf!, this.#entry);
      this.difference = { revision, rule: `the full has row ${this.#sub()}, and the deltas do not` };
      return row;
    }
    // Above the compact revision no row may be missing; below it, compaction may have removed the row.
    if (!this.#isCompacted(block, row)) {
      this.difference = { revision: block.main(row), rule: `the full does not have row ${sub} of the deltas` };
    }
    return row + 1;
  }

  #compareKeys(leaf: LeafView, data: Buffer, start: number): number {
    const offset = leaf.keyOffset(this.#entry);
    rowMain(leaf, this.#entry);
    const end = offset + REVISION_KEY_BYTES;
    return compareBytes(leaf.buffer, offset, end, data, start, start + REVISION_KEY_BYTES);
  }

  #compareValues(leaf: LeafView, block: RowBlock, row: number): void {
    const entry = this.#entry;
    const isDeletion = leaf.keyLength(entry) > REVISION_KEY_BYTES;
    const isAlike = isDeletion === block.isTombstone(row);
    if (isAlike && leaf.value(entry).equals(block.value(row))) return;
    const unlike = isDeletion ? 'is a deletion, unlike' : 'is no deletion, unlike';
    const rule = `row ${this.#sub()} of the full ${isAlike ? 'has another value than' : unlike} in the deltas`;
    this.difference = { revision: block.main(row), rule };
  }

  /** The sub revision of the file's current row. */
  #sub(): number {
    return readMain(this.#leaf!.buffer, this.#leaf!.keyOffset(this.#entry) + 9);
  }

  #advance(rows: number): void {
    this.#entry += rows;
    if (this.#entry >= this.#leaf!.count) this.#nextLeaf();
  }

  #nextLeaf(): void {
    const { done, value } = this.#leaves.next();
    this.#leaf = done === true ? undefined : value;
    this.#entry = this.#leaf?.first ?? 0;
  }
}

/**
 * Returns whether a bbolt leaf and a delta block divide their bytes into rows at the same offsets. Only then do equal bytes mean equal
 * rows.
 */
function hasSameBorders(leaf: LeafView, entry: number, block: RowBlock, row: number, count: number): boolean {
  const shift = leaf.keyOffset(entry) - block.offsets[row]!;
  for (let index = 0; index < count; index++) {
    if (leaf.keyOffset(entry + index) - block.offsets[row + index]! !== shift) return false;
    // Equal bytes are not enough. A `t` at the same position may be the tombstone marker of the row key on one side, and the first byte of
    // the value on the other side.
    if (leaf.keyLength(entry + index) > REVISION_KEY_BYTES !== block.isTombstone(row + index)) return false;
  }
  return true;
}
