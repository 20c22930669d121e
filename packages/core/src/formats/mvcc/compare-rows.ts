import type { BoltFile } from '../bolt/bolt-file.ts';
import { compareBytes } from '../../base/compare-bytes.ts';
import type { LeafView } from '../bolt/page.ts';
import { encodeRevisionKey, readMain, REVISION_KEY_BYTES, type Revision } from '../rows/revision.ts';
import type { RowBlock } from '../rows/row-block.ts';
import { rowMain } from './row-key.ts';
import { ROW_BUCKET } from './store-info.ts';

/** The first row in which a database file differs from the deltas that precede it. */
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
  /** The file's compact revision. Compaction may have removed rows at or below this revision, but it never modifies one. */
  compactRevision: Revision;
}

/** The offset of the subrevision in a row's key, after the 8 bytes of the revision and a separator. Both numbers are encoded alike. */
const SUB_OFFSET = 9;

/**
 * Compares the rows in a database file with the same rows in deltas, byte for byte. Both formats store the rows contiguously, so many
 * consecutive rows can be compared in one operation. Nothing else may read from this `BoltFile` during the comparison.
 */
export class RowComparison {
  rows = 0;
  rowBytes = 0;
  /** The first difference. Later ones are not recorded, because they add no information. */
  difference: RowDifference | undefined;
  readonly #range: RowRange;
  readonly #leaves: Iterator<LeafView>;
  /** The position in the database file. `#leaf` is undefined after its last row. */
  #leaf: LeafView | undefined;
  #entry = 0;

  constructor(file: BoltFile, range: RowRange) {
    this.#range = range;
    const leaves = file.bucket(ROW_BUCKET)?.leaves({ fromKey: encodeRevisionKey(range.after + 1) }) ?? [];
    this.#leaves = leaves[Symbol.iterator]();
    this.#nextLeaf();
  }

  /**
   * Compares the changes with the indexes [from, to) in the next block of a delta. Blocks MUST arrive in order and without a gap. Returns
   * false once a difference has been found.
   */
  compare(block: RowBlock, from: number, to: number): boolean {
    let row = from;
    while (row < to && this.difference === undefined) {
      // The file may be missing compacted rows, so those must be compared one by one.
      row = this.#isCompacted(block, row) ? this.#compareOne(block, row) : this.#compareMany(block, row, to);
    }
    this.rows += row - from;
    this.rowBytes += block.offsets[row]! - block.offsets[from]!;
    return this.difference === undefined;
  }

  /** Checks that the database file has no additional rows in the compared range. Call this after the last block of the deltas. */
  finish(): void {
    if (this.difference !== undefined || this.#leaf === undefined) return;
    const revision = rowMain(this.#leaf, this.#entry);
    if (revision > this.#range.upTo) return;
    this.difference = { revision, rule: `the full has row ${this.#subRevision()}, and the deltas do not` };
  }

  #isCompacted(block: RowBlock, row: number): boolean {
    return block.main(row) <= this.#range.compactRevision;
  }

  /** Compares all rows that the leaf and the block both have left at once. Single rows are compared only to locate a difference. */
  #compareMany(block: RowBlock, row: number, to: number): number {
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
      hasSameOffsets(leaf, entry, block, row, count);
    if (!isEqual) return this.#compareOne(block, row);
    this.#advance(count);
    return row + count;
  }

  /** Compares a single row of the delta with the database file. Returns the index of the next row to compare. */
  #compareOne(block: RowBlock, row: number): number {
    const { data, offsets } = block;
    const start = offsets[row]!;
    // Negative if the file's row comes first, and positive if the delta's row comes first or the file has ended.
    const keyOrder = this.#leaf === undefined ? 1 : this.#compareKeys(this.#leaf, data, start);
    if (keyOrder === 0) {
      this.#compareValues(this.#leaf!, block, row);
      this.#advance(1);
      return row + 1;
    }
    const sub = readMain(data, start + SUB_OFFSET);
    if (keyOrder < 0) {
      const revision = rowMain(this.#leaf!, this.#entry);
      this.difference = { revision, rule: `the full has row ${this.#subRevision()}, and the deltas do not` };
      return row;
    }
    // The database file is missing this row. That is allowed only if a compaction may have removed it.
    if (!this.#isCompacted(block, row)) {
      this.difference = { revision: block.main(row), rule: `the full does not have row ${sub} of the deltas` };
    }
    return row + 1;
  }

  #compareKeys(leaf: LeafView, data: Buffer, start: number): number {
    const offset = leaf.keyOffset(this.#entry);
    // This call throws if the entry's key is not a valid revision.
    rowMain(leaf, this.#entry);
    const end = offset + REVISION_KEY_BYTES;
    return compareBytes(leaf.buffer, offset, end, data, start, start + REVISION_KEY_BYTES);
  }

  #compareValues(leaf: LeafView, block: RowBlock, row: number): void {
    const entry = this.#entry;
    const isDeletion = leaf.keyLength(entry) > REVISION_KEY_BYTES;
    const isSameKind = isDeletion === block.isTombstone(row);
    if (isSameKind && leaf.value(entry).equals(block.value(row))) return;
    const unlike = isDeletion ? 'is a deletion, unlike' : 'is no deletion, unlike';
    const rule = `row ${this.#subRevision()} of the full ${isSameKind ? 'has another value than' : unlike} in the deltas`;
    this.difference = { revision: block.main(row), rule };
  }

  #subRevision(): number {
    return readMain(this.#leaf!.buffer, this.#leaf!.keyOffset(this.#entry) + SUB_OFFSET);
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

/** Returns whether the rows in a leaf and in a block begin and end at the same offsets. Only then do equal bytes mean equal rows. */
function hasSameOffsets(leaf: LeafView, entry: number, block: RowBlock, row: number, count: number): boolean {
  const shift = leaf.keyOffset(entry) - block.offsets[row]!;
  for (let index = 0; index < count; index++) {
    if (leaf.keyOffset(entry + index) - block.offsets[row + index]! !== shift) return false;
    // Equal bytes are not enough. The same byte `t` could be the tombstone marker at the end of the bbolt key in one of the two entries,
    // and the first byte of the value in the other.
    const isDeletion = leaf.keyLength(entry + index) > REVISION_KEY_BYTES;
    if (isDeletion !== block.isTombstone(row + index)) return false;
  }
  return true;
}
