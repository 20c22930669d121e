import { Yielder } from '../../base/yielding.ts';
import type { BoltFile } from './bolt-file.ts';
import { decodeBucketHeader } from './bucket.ts';
import { compareBytes } from '../../base/compare-bytes.ts';
import { boltDamaged, TREE_DEPTH_MAX } from './format.ts';
import { readFreelist } from './freelist.ts';
import { Page, type LeafView } from './page.ts';

/** A set of the pages that a check has visited, with one bit per page. It takes 32 KiB per GiB of file with 4 KiB pages. */
class PageBitmap {
  readonly #bits: Uint8Array;

  constructor(pageCount: number) {
    this.#bits = new Uint8Array(Math.ceil(pageCount / 8));
  }

  has(page: number): boolean {
    return (this.#bits[Math.floor(page / 8)]! & (1 << (page % 8))) !== 0;
  }

  /** Adds a page, and returns false if it was already in the set. */
  add(page: number): boolean {
    if (this.has(page)) return false;
    this.#bits[Math.floor(page / 8)]! |= 1 << (page % 8);
    return true;
  }
}

/** What the check found in an intact file. */
export interface BoltCheckReport {
  /** Pages below the high water mark. */
  pages: number;
  reachablePages: number;
  freePages: number;
  branches: number;
  leaves: number;
  entries: number;
  /** The number of buckets, including nested and inline ones. */
  buckets: number;
  /** The number of valid meta pages, which is 2 unless a commit was interrupted. One is enough for bbolt to open the file. */
  validMetaPages: number;
}

export interface BoltCheckOptions {
  signal?: AbortSignal | undefined;
  /**
   * Receives each checked leaf in key order, with the root page of its bucket. Leaves of inline buckets are not reported. The callback
   * saves the caller a second pass over the file. The leaf is valid only during the call.
   */
  onLeaf?: ((rootPage: number, leaf: LeafView) => void) | undefined;
}

/** A page that is still to be checked, with the key range that its parent page assigns to it. */
interface Visit {
  id: number;
  depth: number;
  /** The inclusive lower bound of the page's keys. It is undefined for the root page of a bucket. */
  from: Buffer | undefined;
  /** The exclusive upper bound of the page's keys. */
  below: Buffer | undefined;
}

/**
 * Walks every reachable page, and checks what bbolt's own `Check` does and what bbolt's writer relies on:
 * - Each page is referenced once, matches its header, and lies inside the file.
 * - Keys ascend, also across pages, and lie in the range of their branch.
 * - Only the root leaf of a bucket may be empty, and a branch has at least two children.
 * - A stored free list contains exactly the unreachable pages.
 *
 * No page is followed twice, so the check terminates on any input.
 * @throws EtcdOpsError BOLT_DAMAGED with the page and the failed check; CANCELLED.
 */
export async function checkBoltFile(file: BoltFile, options: BoltCheckOptions = {}): Promise<BoltCheckReport> {
  const check = new Check(file, new Yielder({ signal: options.signal }), options.onLeaf);
  return check.run();
}

class Check {
  readonly #file: BoltFile;
  readonly #yielder: Yielder;
  readonly #onLeaf: BoltCheckOptions['onLeaf'];
  readonly #seen: PageBitmap;
  readonly #free: PageBitmap;
  readonly #report: BoltCheckReport;
  /** Root pages of buckets still to be walked. */
  readonly #roots: number[] = [];

  constructor(file: BoltFile, yielder: Yielder, onLeaf: BoltCheckOptions['onLeaf']) {
    this.#file = file;
    this.#yielder = yielder;
    this.#onLeaf = onLeaf;
    const pages = file.meta.highWaterMark;
    this.#seen = new PageBitmap(pages);
    this.#free = new PageBitmap(pages);
    const validMetaPages = file.metaPages.filter((meta) => meta !== undefined).length;
    this.#report = {
      pages,
      // The two meta pages are always reachable. `#markReachable` counts the others.
      reachablePages: 2,
      freePages: 0,
      branches: 0,
      leaves: 0,
      entries: 0,
      buckets: 0,
      validMetaPages,
    };
  }

  async run(): Promise<BoltCheckReport> {
    this.#yielder.throwIfCancelled();
    this.#seen.add(0);
    this.#seen.add(1);
    this.#readFreelist();
    this.#roots.push(this.#file.meta.rootPage);
    for (let root = this.#roots.pop(); root !== undefined; root = this.#roots.pop()) await this.#walk(root);
    this.#requireAllPagesKnown();
    return this.#report;
  }

  #readFreelist(): void {
    const { meta, pages } = this.#file;
    if (meta.freelistPage === undefined) return;
    const list = readFreelist(pages, meta.freelistPage, (page) => {
      if (!(page >= 2 && page < meta.highWaterMark)) {
        throw this.#damaged(meta.freelistPage, `the free page ${page} is outside the file`);
      }
      if (!this.#free.add(page)) throw this.#damaged(page, 'it is in the free list twice');
    });
    for (let page = list.page; page < list.page + list.pageCount; page++) this.#markReachable(page);
  }

  /**
   * Walks one tree, depth first. The only pages that it keeps in memory are the unvisited siblings along the current path. For each level
   * of the tree, these are the children of one branch page at most.
   */
  async #walk(root: number): Promise<void> {
    const page = new Page();
    const pending: Visit[] = [{ id: root, depth: 0, from: undefined, below: undefined }];
    for (let visit = pending.pop(); visit !== undefined; visit = pending.pop()) {
      // No copy is needed, because nothing else is loaded while this page is checked.
      this.#file.pages.load(visit.id, page, false);
      const pageCount = page.byteLength / this.#file.pageSize;
      for (let id = visit.id; id < visit.id + pageCount; id++) this.#markReachable(id);
      this.#checkKeys(page, visit);
      if (page.isLeaf) {
        this.#checkLeaf(page, visit);
        this.#onLeaf?.(root, page);
      } else {
        this.#checkBranch(page, visit, pending);
      }
      if (this.#yielder.due(page.byteLength)) await this.#yielder.turn();
    }
  }

  #markReachable(id: number): void {
    if (!this.#seen.add(id)) throw this.#damaged(id, 'it is referenced more than once');
    if (this.#free.has(id)) throw this.#damaged(id, 'it is referenced, but is also in the free list');
    if (id >= 2) this.#report.reachablePages++;
  }

  /** Checks that the keys of a page ascend, and lie in the range that its parent assigns to it. */
  #checkKeys(page: Page, visit: Visit): void {
    const { buffer, count } = page;
    let previousStart = 0;
    let previousEnd = 0;
    for (let entry = 0; entry < count; entry++) {
      const start = page.keyOffset(entry);
      const end = start + page.keyLength(entry);
      if (entry > 0 && compareBytes(buffer, previousStart, previousEnd, buffer, start, end) >= 0) {
        throw this.#damaged(page.id, `key ${entry} does not come after the key before it`);
      }
      previousStart = start;
      previousEnd = end;
    }
    if (count === 0) return;
    if (visit.from !== undefined && page.compareKey(0, visit.from) < 0) {
      throw this.#damaged(page.id, 'its first key is below the key that its parent page records for it');
    }
    if (visit.below !== undefined && page.compareKey(count - 1, visit.below) >= 0) {
      throw this.#damaged(page.id, 'its last key is not below the next key in its parent page');
    }
  }

  #checkBranch(page: Page, visit: Visit, pending: Visit[]): void {
    if (page.count < 2) {
      throw this.#damaged(page.id, 'a branch has only one child: bbolt would panic at a later delete');
    }
    if (visit.depth >= TREE_DEPTH_MAX) throw this.#damaged(page.id, `the tree is deeper than ${TREE_DEPTH_MAX} levels`);
    this.#report.branches++;
    let below = visit.below;
    // Push the children from right to left, so that they are popped in key order. Key order usually matches their order in the file.
    for (let child = page.count - 1; child >= 0; child--) {
      const from = Buffer.from(page.key(child));
      pending.push({ id: page.child(child), depth: visit.depth + 1, from, below });
      below = from;
    }
  }

  #checkLeaf(page: Page, visit: Visit): void {
    if (page.count === 0 && visit.depth > 0) throw this.#damaged(page.id, 'a leaf below a branch is empty');
    this.#report.leaves++;
    this.#report.entries += page.count;
    // The file's root bucket may contain only buckets.
    const isTopLevelLeaf = visit.depth === 0 && page.id === this.#file.meta.rootPage;
    for (let entry = 0; entry < page.count; entry++) {
      if (page.isBucket(entry)) this.#checkBucketEntry(page.id, page.value(entry));
      else if (isTopLevelLeaf) throw this.#damaged(page.id, `entry ${entry} of the root is not a bucket`);
    }
  }

  #checkBucketEntry(pageId: number, value: Buffer): void {
    this.#report.buckets++;
    const { rootPage, inline } = decodeBucketHeader(this.#file.pages, pageId, value);
    if (inline === undefined) {
      this.#roots.push(rootPage);
      return;
    }
    const view = new DataView(inline.buffer, inline.byteOffset, inline.length);
    // Offset 12 of a page header is the number of overflow pages.
    if (view.getUint32(12, true) !== 0) throw this.#damaged(pageId, 'an inline bucket has overflow pages');
    const page = new Page();
    page.attach(this.#file.path, pageId, { buffer: inline, view }, 0, inline.length);
    if (!page.isLeaf) throw this.#damaged(pageId, 'an inline bucket is not a leaf');
    this.#checkKeys(page, { id: pageId, depth: 0, from: undefined, below: undefined });
    for (let entry = 0; entry < page.count; entry++) {
      if (page.isBucket(entry)) throw this.#damaged(pageId, 'an inline bucket holds a bucket');
    }
    this.#report.entries += page.count;
  }

  #requireAllPagesKnown(): void {
    const { meta } = this.#file;
    for (let page = 2; page < meta.highWaterMark; page++) {
      if (this.#seen.has(page)) continue;
      // If the file stores no free list, bbolt treats every unreachable page as free.
      if (meta.freelistPage !== undefined && !this.#free.has(page)) {
        throw this.#damaged(page, 'it is neither referenced nor free');
      }
      this.#report.freePages++;
    }
  }

  #damaged(page: number | undefined, rule: string): Error {
    return boltDamaged(this.#file.path, page, rule);
  }
}
