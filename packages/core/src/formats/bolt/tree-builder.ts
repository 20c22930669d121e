import type { RowBlock } from '../rows/row-block.ts';
import { REVISION_KEY_BYTES, TOMBSTONE_KEY_BYTES } from '../rows/revision.ts';
import {
  boltDamaged,
  BRANCH_PAGE,
  ELEMENT_BYTES,
  LEAF_PAGE,
  PAGE_HEADER_BYTES,
  TREE_DEPTH_MAX,
  writeUint64,
} from './format.ts';
import { LeafInProgress } from './leaf-in-progress.ts';
import { Page, type LeafView } from './page.ts';
import type { PageWriter } from './page-writer.ts';

/** The fewest children of a branch. bbolt opens a file in which a branch has one child, but panics when it rebalances that branch. */
const BRANCH_CHILDREN_MIN = 2;

/**
 * The largest fraction of a leaf that may stay unused in a tree built with `isDense`. Without this limit, rows of 2.1 kB would each take a
 * 4 KiB page, and half of the file would be wasted. A dense leaf instead grows by overflow pages until its last page is full enough. bbolt
 * uses overflow pages in the same way for large values. The limit also makes the size of a tree predictable.
 */
export const DENSE_SLACK_SHARE = 1 / 16;

/** The pages of one tree level that have no parent yet. */
interface Level {
  keys: Buffer[];
  pages: number[];
  /** The size of a branch page that would hold all of these pages as children. */
  bytes: number;
}

/**
 * Builds the B+tree for a restored database. It grows the tree from the bottom up at its right edge, in one pass, and keeps only one leaf
 * and one branch per level in memory.
 *
 * Entries arrive in key order, and fill a leaf. A full leaf is written to the file, and then waits on level 0 for a parent page. When the
 * waiting pages of a level no longer fit into one branch page, a branch page is written as their parent. That branch page in turn waits on
 * the next higher level:
 *
 *     level 1   [branch] [branch]                        waiting for a parent
 *     level 0              .. under the branches ..      [leaf] [leaf] [leaf]
 *     leaf in progress                                                         entry entry
 *
 * The builder can also continue an existing tree. `right-edge.ts` first dissolves the pages on the path from the root to the last leaf. The
 * entries of that leaf become the leaf in progress. The other children of each branch on the path become the waiting pages of their level.
 * All other pages of the old tree stay where they are.
 *
 * bbolt allows no empty leaf except the root, and no branch with a single child. So when a branch is written for a full level, the last two
 * pages are left waiting for the next branch. If a level still ends with a single waiting page, the branch to its left is dissolved, and
 * that branch's children wait again (`#takeBack`).
 */
export class TreeBuilder {
  readonly #pages: PageWriter;
  readonly #leaf: LeafInProgress;
  readonly #levels: Level[] = [];
  readonly #isDense: boolean;

  constructor(pages: PageWriter, { isDense = false }: { isDense?: boolean | undefined } = {}) {
    this.#isDense = isDense;
    this.#pages = pages;
    this.#leaf = new LeafInProgress(pages.pageSize);
  }

  /** Adds one entry after all others. The caller must add entries in key order. */
  append(key: Uint8Array, value: Uint8Array, flags = 0): void {
    if (!this.#leaf.hasSpaceFor(key.length + value.length)) this.#writeLeaf();
    this.#leaf.pushSizes(flags, key.length, value.length);
    this.#leaf.copyData(key, 0, key.length);
    this.#leaf.copyData(value, 0, value.length);
  }

  /** Adds the rows with the indexes [from, to) in `block`. All that fit into the current leaf are copied in one operation. */
  appendRows(block: RowBlock, from: number, to: number): void {
    const { data, offsets } = block;
    const leaf = this.#leaf;
    for (let row = from; row < to;) {
      const dataStart = offsets[row]!;
      let dataEnd = dataStart;
      let leafBytes = leaf.byteLength;
      // Record the sizes of as many rows as fit. If any rows remain afterwards, the leaf is full.
      while (row < to) {
        const rowBytes = offsets[row + 1]! - dataEnd;
        if (this.#isLeafFullFor(leafBytes, ELEMENT_BYTES + rowBytes)) break;
        const keyBytes = block.isTombstone(row) ? TOMBSTONE_KEY_BYTES : REVISION_KEY_BYTES;
        leaf.pushSizes(0, keyBytes, rowBytes - keyBytes);
        leafBytes += ELEMENT_BYTES + rowBytes;
        dataEnd += rowBytes;
        row++;
      }
      this.#addData(data, dataStart, dataEnd, row < to);
    }
  }

  /** Adds the entries [from, to) of another file's leaf, which must not be buckets. All that fit into a leaf are copied at once. */
  appendEntries(source: LeafView, from: number, to: number): void {
    const leaf = this.#leaf;
    if (!source.contiguous) {
      for (let entry = from; entry < to; entry++) this.append(source.key(entry), source.value(entry));
      return;
    }
    for (let entry = from; entry < to;) {
      const dataStart = source.keyOffset(entry);
      let dataEnd = dataStart;
      let leafBytes = leaf.byteLength;
      while (entry < to) {
        const keyBytes = source.keyLength(entry);
        const valueBytes = source.valueLength(entry);
        if (this.#isLeafFullFor(leafBytes, ELEMENT_BYTES + keyBytes + valueBytes)) break;
        leaf.pushSizes(0, keyBytes, valueBytes);
        leafBytes += ELEMENT_BYTES + keyBytes + valueBytes;
        dataEnd += keyBytes + valueBytes;
        entry++;
      }
      this.#addData(source.buffer, dataStart, dataEnd, entry < to);
    }
  }

  /** Appends a finished subtree. Its level is 0 for a leaf, 1 for a branch whose children are leaves, and so on. */
  addChild(level: number, key: Buffer, page: number): void {
    const waiting = this.#level(level);
    waiting.keys.push(key);
    waiting.pages.push(page);
    waiting.bytes += ELEMENT_BYTES + key.length;
    this.#writeFullBranch(level);
  }

  /** Writes everything in progress and returns the root page. */
  finish(): number {
    if (this.#leaf.count > 0) this.#writeLeaf();
    // Close the levels from the bottom up. The root is the page that ends up alone on the top level.
    for (let level = 0; level <= TREE_DEPTH_MAX; level++) {
      const waiting = this.#level(level);
      const hasPagesAbove = this.#levels.slice(level + 1).some((higher) => higher.pages.length > 0);
      if (waiting.pages.length === 0 && hasPagesAbove) continue;
      if (waiting.pages.length === 0) return this.#writeEmptyLeaf();
      if (waiting.pages.length === 1 && !hasPagesAbove) return waiting.pages[0]!;
      if (waiting.pages.length === 1) this.#takeBack(level);
      this.#writeFullBranch(level);
      this.#writeBranch(level, waiting.pages.length);
    }
    throw boltDamaged(this.#pages.path, undefined, `the tree is deeper than ${TREE_DEPTH_MAX} levels`);
  }

  /** Returns whether the current leaf, which has `leafBytes`, must be written before an entry of `entryBytes` is added. */
  #isLeafFullFor(leafBytes: number, entryBytes: number): boolean {
    const { pageSize } = this.#pages;
    if (leafBytes + entryBytes <= pageSize || this.#leaf.count === 0) return false;
    if (!this.#isDense) return true;
    const allocated = Math.ceil(leafBytes / pageSize) * pageSize;
    // A dense leaf ends only if the entry needs another page, and the unused rest of its pages is small enough.
    return leafBytes + entryBytes > allocated && allocated - leafBytes <= allocated * DENSE_SLACK_SHARE;
  }

  /** Adds the data of the entries that `pushSizes` has recorded. A whole leaf's data, or a very large row, is written without a copy. */
  #addData(data: Buffer, start: number, end: number, fillsLeaf: boolean): void {
    const leaf = this.#leaf;
    const writesWithoutCopy = leaf.used === 0 && (fillsLeaf || !this.#pages.fitsWindow(leaf.byteLength + end - start));
    if (writesWithoutCopy) return this.#writeLeaf(data, start, end);
    leaf.copyData(data, start, end);
    if (fillsLeaf) this.#writeLeaf();
  }

  /** Writes the leaf that is being filled. Its keys and values are the bytes [start, end) of `data`. */
  #writeLeaf(data = this.#leaf.data, start = 0, end = this.#leaf.used): void {
    const leaf = this.#leaf;
    if (leaf.count === 0) return;
    const dataOffset = PAGE_HEADER_BYTES + leaf.count * ELEMENT_BYTES;
    const byteLength = dataOffset + end - start;
    const firstKey = leaf.firstKeyAt(data, start);
    let id: number;
    if (this.#pages.fitsWindow(byteLength)) {
      const page = this.#pages.allocate(LEAF_PAGE, leaf.count, byteLength);
      leaf.writeElements(page.view, page.base + PAGE_HEADER_BYTES);
      data.copy(page.buffer, page.base + dataOffset, start, end);
      id = page.id;
    } else {
      id = this.#pages.writeLarge(LEAF_PAGE, leaf.count, this.#elements(), data.subarray(start, end));
    }
    leaf.clear();
    this.addChild(0, firstKey, id);
  }

  #elements(): Buffer {
    const elements = Buffer.alloc(this.#leaf.count * ELEMENT_BYTES);
    this.#leaf.writeElements(new DataView(elements.buffer, elements.byteOffset, elements.length), 0);
    return elements;
  }

  #writeEmptyLeaf(): number {
    return this.#pages.allocate(LEAF_PAGE, 0, PAGE_HEADER_BYTES).id;
  }

  /** Writes a branch if a level's waiting pages no longer fit into one. The last two keep waiting, so the next branch has two children. */
  #writeFullBranch(level: number): void {
    const waiting = this.#level(level);
    if (PAGE_HEADER_BYTES + waiting.bytes <= this.#pages.pageSize) return;
    if (waiting.pages.length < 2 * BRANCH_CHILDREN_MIN) return;
    this.#writeBranch(level, waiting.pages.length - BRANCH_CHILDREN_MIN);
  }

  /** Writes a branch page for the first `count` pages on `level` that have no parent yet, and adds it to the next higher level. */
  #writeBranch(level: number, count: number): void {
    const waiting = this.#level(level);
    const keys = waiting.keys.splice(0, count);
    const children = waiting.pages.splice(0, count);
    const bytes = keys.reduce((sum, key) => sum + ELEMENT_BYTES + key.length, 0);
    waiting.bytes -= bytes;
    const page = this.#pages.allocate(BRANCH_PAGE, count, PAGE_HEADER_BYTES + bytes);
    let elementOffset = page.base + PAGE_HEADER_BYTES;
    let keyOffset = elementOffset + count * ELEMENT_BYTES;
    keys.forEach((key, index) => {
      page.view.setUint32(elementOffset, keyOffset - elementOffset, true);
      page.view.setUint32(elementOffset + 4, key.length, true);
      writeUint64(page.view, elementOffset + 8, children[index]!);
      page.buffer.set(key, keyOffset);
      elementOffset += ELEMENT_BYTES;
      keyOffset += key.length;
    });
    this.addChild(level + 1, keys[0]!, page.id);
  }

  /**
   * Dissolves the last branch on the next higher level, and moves its children back to the front of `level`. This prevents a branch with a
   * single child. Dropping entries can leave just one page on `level`, next to a branch that is already complete.
   */
  #takeBack(level: number): void {
    const above = this.#level(level + 1);
    if (above.pages.length === 0) this.#takeBack(level + 1);
    const id = above.pages.pop()!;
    above.bytes -= ELEMENT_BYTES + above.keys.pop()!.length;
    const branch = new Page();
    this.#pages.load(id, branch, true);
    if (branch.isLeaf) throw boltDamaged(this.#pages.path, id, 'it is a leaf, but its neighbours are branches');
    const waiting = this.#level(level);
    const keys = Array.from({ length: branch.count }, (_, child) => Buffer.from(branch.key(child)));
    waiting.pages.unshift(...keys.map((_, child) => branch.child(child)));
    waiting.bytes += keys.reduce((sum, key) => sum + ELEMENT_BYTES + key.length, 0);
    waiting.keys.unshift(...keys);
  }

  #level(level: number): Level {
    while (this.#levels.length <= level) this.#levels.push({ keys: [], pages: [], bytes: 0 });
    return this.#levels[level]!;
  }
}
