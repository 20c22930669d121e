import type { BoltFile } from '../../../formats/bolt/bolt-file.ts';
import { PAGE_COUNT_MAX } from '../../../formats/bolt/format.ts';
import { Page, type LeafView } from '../../../formats/bolt/page.ts';
import { ROW_BUCKET } from '../../../formats/mvcc/store-info.ts';
import { encodeRevisionKey, type Revision } from '../../../formats/rows/revision.ts';

/** Each row of a full snapshot has a position, which is `leaf index * POSITIONS_PER_LEAF + index in the leaf`. */
const POSITIONS_PER_LEAF = PAGE_COUNT_MAX + 1;

interface PositionedLeaf {
  leaf: LeafView;
  /** The position of the leaf's first row. */
  firstPosition: number;
}

/**
 * Iterates over the bbolt leaf pages that hold the rows of a full snapshot. A restore that drops history reads them in two passes. The
 * first pass records the page numbers, so that the second pass can read only the leaves that it needs.
 */
export class FullLeaves {
  /** A position that is higher than that of every row. */
  readonly endPosition: number;
  readonly file: BoltFile;
  /** The page number of each leaf, by leaf index. */
  readonly #pageIds: number[] = [];

  constructor(file: BoltFile) {
    this.file = file;
    this.endPosition = file.meta.highWaterMark * POSITIONS_PER_LEAF;
  }

  /** Yields all leaves. This pass may stop early or be repeated. */
  *firstPass(): Generator<PositionedLeaf, void, undefined> {
    this.#pageIds.length = 0;
    for (const leaf of this.file.bucket(ROW_BUCKET)!.leaves()) {
      const index = this.#pageIds.length;
      this.#pageIds.push(leaf.id);
      yield positioned(leaf, index);
    }
  }

  /**
   * Yields the leaves that contain one of the ascending `positions`, and then the tail: all leaves from the one that contains `revision`.
   * The first pass must have reached `revision`.
   */
  *secondPass(positions: Float64Array, revision: Revision): Generator<PositionedLeaf, void, undefined> {
    const bucket = this.file.bucket(ROW_BUCKET)!;
    // The only leaf of an inline bucket has no page of its own, so it is always read as the tail.
    const isInline = bucket.rootPage === 0;
    const tail = isInline ? {} : { fromKey: encodeRevisionKey(Math.max(revision, 0)) };
    const [tailLeaf] = bucket.leaves(tail);
    const tailIndex = isInline ? 0 : this.#indexOf(tailLeaf);
    const page = new Page();
    let loadedIndex = -1;
    for (const position of positions) {
      const index = Math.floor(position / POSITIONS_PER_LEAF);
      if (index >= tailIndex) break;
      if (index === loadedIndex) continue;
      loadedIndex = index;
      this.file.pages.load(this.#pageIds[index]!, page, false);
      yield positioned(page, index);
    }
    let index = tailIndex;
    for (const leaf of bucket.leaves(tail)) yield positioned(leaf, index++);
  }

  /** Without a leaf, returns the index after the last one. */
  #indexOf(leaf: LeafView | undefined): number {
    return leaf === undefined ? this.#pageIds.length : this.#pageIds.lastIndexOf(leaf.id);
  }
}

function positioned(leaf: LeafView, index: number): PositionedLeaf {
  return { leaf, firstPosition: index * POSITIONS_PER_LEAF };
}
