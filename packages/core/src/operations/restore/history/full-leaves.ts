import type { BoltFile } from '../../../formats/bolt/bolt-file.ts';
import { PAGE_COUNT_MAX } from '../../../formats/bolt/format.ts';
import { Page, type LeafView } from '../../../formats/bolt/page.ts';
import { ROW_BUCKET } from '../../../formats/mvcc/store-info.ts';
import { encodeRevisionKey, type Revision } from '../../../formats/rows/revision.ts';

/** The position of a row in a full snapshot is `leaf number * LEAF_POSITIONS + index in its bbolt leaf`. */
const LEAF_POSITIONS = PAGE_COUNT_MAX + 1;

/**
 * Iterates over the bbolt leaf pages that hold the rows of a full snapshot. A restore that drops history reads them in two passes. The
 * first pass records the page numbers, so that the second pass can read only the leaves that it needs.
 */
export class FullLeaves {
  /** The position of the first row in the most recently yielded leaf. */
  first = 0;
  /** A position that is higher than that of every row in the full snapshot. */
  readonly end: number;
  readonly file: BoltFile;
  readonly #pages: number[] = [];

  constructor(file: BoltFile) {
    this.file = file;
    this.end = file.meta.highWaterMark * LEAF_POSITIONS;
  }

  /** Yields all leaves for the first pass, which may stop early or be repeated. */
  *all(): Generator<LeafView, void, undefined> {
    this.#pages.length = 0;
    for (const leaf of this.file.bucket(ROW_BUCKET)!.leaves()) {
      this.first = (this.#pages.push(leaf.id) - 1) * LEAF_POSITIONS;
      yield leaf;
    }
  }

  /**
   * Yields the leaves that the second pass needs: those that contain one of the rows listed in `positions`, and those with rows at or above
   * `revision`. `positions` must be in ascending order. The first pass (`all`) must have reached `revision`.
   */
  *some(positions: Float64Array, revision: Revision): Generator<LeafView, void, undefined> {
    const bucket = this.file.bucket(ROW_BUCKET)!;
    const fromKey = encodeRevisionKey(Math.max(revision, 0));
    const [reached] = bucket.leaves({ fromKey });
    // The only leaf of an inline bucket has no page of its own.
    const isInline = bucket.rootPage === 0;
    let tail = isInline ? 0 : reached === undefined ? this.#pages.length : this.#pages.lastIndexOf(reached.id);
    const page = new Page();
    let last = -1;
    for (const position of positions) {
      const index = Math.floor(position / LEAF_POSITIONS);
      if (index >= tail) break;
      if (index === last) continue;
      last = index;
      this.file.pages.load(this.#pages[index]!, page, false);
      this.first = index * LEAF_POSITIONS;
      yield page;
    }
    for (const leaf of bucket.leaves(isInline ? {} : { fromKey })) {
      this.first = tail++ * LEAF_POSITIONS;
      yield leaf;
    }
  }
}
