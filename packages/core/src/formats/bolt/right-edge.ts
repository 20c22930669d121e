import assert from 'node:assert/strict';
import type { RowBlock } from '../rows/row-block.ts';
import type { Bucket } from './bucket.ts';
import { compareBytes } from '../../base/compare-bytes.ts';
import { boltDamaged, TREE_DEPTH_MAX } from './format.ts';
import { Page, type LeafView } from './page.ts';
import type { PageWriter } from './page-writer.ts';
import { TreeBuilder } from './tree-builder.ts';

export interface RightEdgeOptions {
  pages: PageWriter;
  /** The existing bucket, or undefined to start an empty one. */
  bucket: Bucket | undefined;
  /** Before appending, all keys greater than or equal to this key are removed. */
  dropFrom?: Uint8Array | undefined;
  /** Lets the leaves that `appendRows` and `appendEntries` create span several pages, if that saves space. */
  isDense?: boolean | undefined;
  /** Called with the id of the bucket's new root page when `finish` has written the tree. */
  onFinish: (rootPage: number) => void;
}

/** Appends entries after the last key of a bbolt bucket, at the right edge of its B+tree. It can first remove entries from the end. */
export class RightEdge {
  readonly #builder: TreeBuilder;
  readonly #onFinish: (rootPage: number) => void;
  readonly #path: string;
  #lastKey: Buffer | undefined;
  #finished = false;

  constructor(options: RightEdgeOptions) {
    this.#path = options.pages.path;
    this.#builder = new TreeBuilder(options.pages, options);
    this.#onFinish = options.onFinish;
    if (options.bucket === undefined) return;
    this.#lastKey = lastKeyBefore(options.bucket, options.dropFrom);
    // The root page 0 marks an inline bucket.
    if (options.bucket.rootPage === 0) takeInlineEntries(options.bucket, this.#builder, options.dropFrom);
    else reopenRightPath(options.pages, options.bucket.rootPage, this.#builder, options.dropFrom);
  }

  /** The current last key, or undefined if the bucket is empty. It is valid until the next append. */
  get lastKey(): Buffer | undefined {
    return this.#lastKey;
  }

  /** Appends a copy of one entry. It throws BOLT_DAMAGED if `key` is not above `lastKey`. */
  append(key: Uint8Array, value: Uint8Array): void {
    this.#requireAbove(key);
    this.#keepLastKey(key);
    this.#builder.append(key, value);
  }

  /**
   * Appends the rows with the indexes [fromRow, toRow) in a `RowBlock`. This is the fast path of a restore.
   * @throws EtcdOpsError BOLT_DAMAGED if the first key is not above `lastKey`. The other keys are not checked, because the keys in a
   * `RowBlock` always ascend.
   */
  appendRows(block: RowBlock, fromRow: number, toRow: number): void {
    assert(fromRow >= 0 && toRow <= block.rowCount, `rows ${fromRow} to ${toRow} of ${block.rowCount}`);
    if (fromRow >= toRow) return;
    this.#requireAbove(block.key(fromRow));
    this.#keepLastKey(block.key(toRow - 1));
    this.#builder.appendRows(block, fromRow, toRow);
  }

  /**
   * Appends the entries [from, to) of another file's leaf. None of them may be a bucket. This is the fast path for rewriting a database.
   * @throws EtcdOpsError BOLT_DAMAGED if the first key is not above `lastKey`. The caller must ensure that the other keys ascend.
   */
  appendEntries(leaf: LeafView, from: number, to: number): void {
    if (from >= to) return;
    // Use offsets instead of Buffer views. Two views for each of millions of leaves would be most of the allocations in a rewrite.
    const { buffer } = leaf;
    const first = leaf.keyOffset(from);
    this.#requireAbove(buffer, first, first + leaf.keyLength(from));
    const last = leaf.keyOffset(to - 1);
    this.#keepLastKey(buffer, last, last + leaf.keyLength(to - 1));
    this.#builder.appendEntries(leaf, from, to);
  }

  /** Writes the rest of the tree. No more entries can be appended afterwards. The new tree takes effect with `BoltWriter.commit`. */
  finish(): void {
    assert(!this.#finished, 'the right edge is finished already');
    this.#finished = true;
    this.#onFinish(this.#builder.finish());
  }

  /** Remembers the last key. It reuses the buffer if possible, so that a rewrite of millions of rows creates no garbage. */
  #keepLastKey(bytes: Uint8Array, start = 0, end = bytes.length): void {
    if (this.#lastKey?.length !== end - start) this.#lastKey = Buffer.allocUnsafe(end - start);
    for (let index = start; index < end; index++) this.#lastKey[index - start] = bytes[index]!;
  }

  #requireAbove(bytes: Uint8Array, start = 0, end = bytes.length): void {
    assert(!this.#finished, 'the right edge is finished already');
    const last = this.#lastKey;
    if (last === undefined) return;
    if (compareBytes(last, 0, last.length, bytes, start, end) < 0) return;
    const key = Buffer.from(bytes.subarray(start, Math.min(end, start + 64)));
    const keys = `${key.toString('hex')} does not come after ${last.subarray(0, 64).toString('hex')}`;
    throw boltDamaged(this.#path, undefined, `the key to append is out of order: ${keys}`);
  }
}

/** Returns the last key that remains after everything from `dropFrom` on is removed. */
function lastKeyBefore(bucket: Bucket, dropFrom: Uint8Array | undefined): Buffer | undefined {
  const cursor = bucket.cursor();
  const found = dropFrom !== undefined && cursor.seek(dropFrom) ? cursor.previous() : cursor.last();
  return found ? Buffer.from(cursor.key) : undefined;
}

function takeInlineEntries(bucket: Bucket, builder: TreeBuilder, dropFrom: Uint8Array | undefined): void {
  for (const leaf of bucket.leaves()) takeEntries(leaf as Page, builder, dropFrom);
}

/**
 * Prepares an existing tree for appending. It walks from the root to the leaf where appending continues, and adds everything to the left of
 * that path to the builder. Whole subtrees are added by their page id, and the leaf is added entry by entry.
 */
function reopenRightPath(
  pages: PageWriter,
  rootPage: number,
  builder: TreeBuilder,
  dropFrom: Uint8Array | undefined,
): void {
  const pathLevels: { keys: Buffer[]; children: number[] }[] = [];
  const page = new Page();
  let pageId = rootPage;
  for (;;) {
    pages.load(pageId, page, true);
    if (page.isLeaf) break;
    if (pathLevels.length >= TREE_DEPTH_MAX) {
      throw boltDamaged(pages.path, pageId, `the tree is deeper than ${TREE_DEPTH_MAX} levels`);
    }
    // Find the child that can contain `dropFrom`. The children to its right are removed, simply by not passing them to the builder.
    const pathChild = dropFrom === undefined ? page.count - 1 : Math.max(0, page.lowerBound(dropFrom) - 1);
    const kept = Array.from({ length: pathChild }, (_, child) => child);
    pathLevels.push({
      keys: kept.map((child) => Buffer.from(page.key(child))),
      children: kept.map((child) => page.child(child)),
    });
    pageId = page.child(pathChild);
  }
  // Add the tree's levels to the builder from the top down. This keeps the key order, because the subtrees collected on a lower level have
  // higher keys than those collected on the levels above.
  pathLevels.forEach(({ keys, children }, index) => {
    const level = pathLevels.length - 1 - index;
    keys.forEach((key, child) => builder.addChild(level, key, children[child]!));
  });
  const keepsWholeLeaf = page.count > 0 && (dropFrom === undefined || page.compareKey(page.count - 1, dropFrom) < 0);
  // A leaf with overflow pages holds large values, so reuse it in place instead of copying it.
  if (keepsWholeLeaf && page.byteLength > pages.pageSize) builder.addChild(0, Buffer.from(page.key(0)), page.id);
  else takeEntries(page, builder, dropFrom);
}

function takeEntries(leaf: Page, builder: TreeBuilder, dropFrom: Uint8Array | undefined): void {
  const end = dropFrom === undefined ? leaf.count : leaf.lowerBound(dropFrom);
  for (let entry = 0; entry < end; entry++) {
    const flags = leaf.isBucket(entry) ? 1 : 0;
    builder.append(leaf.key(entry), leaf.value(entry), flags);
  }
}
