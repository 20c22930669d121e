import type { BlockCache } from '../../formats/bolt/block-cache.ts';
import { boltDamaged, readUint64 } from '../../formats/bolt/format.ts';
import { Page } from '../../formats/bolt/page.ts';

/** The position of the number of overflow pages in a page header. */
const OVERFLOW_OFFSET = 12;

/**
 * Reads rows from bbolt leaf pages whose page numbers are known. It reads one page at a time, and bypasses the block cache. Callers request
 * the rows in the order of their etcd keys, but the file is sorted by revision, so the reads are scattered. The block cache would read
 * sixteen pages for each of them instead of one.
 */
export class RowPage {
  readonly #pages: BlockCache;
  readonly #page = new Page();

  constructor(pages: BlockCache) {
    this.#pages = pages;
  }

  /** Returns a copy of the value of `key` on that page; undefined when the page does not have it. */
  valueOf(id: number, key: Uint8Array): Buffer | undefined {
    const page = this.#page;
    if (page.id !== id) this.#load(id);
    const entry = page.isLeaf ? page.lowerBound(key) : page.count;
    return entry < page.count && page.compareKey(entry, key) === 0 ? Buffer.from(page.value(entry)) : undefined;
  }

  #load(id: number): void {
    const { path, pageSize, highWaterMark } = this.#pages;
    // Pages 0 and 1 are the meta pages.
    if (id < 2 || id >= highWaterMark) throw boltDamaged(path, id, 'the page is outside the file');
    // Read the first page to learn the size, and then read again if it has overflow pages.
    const head = this.#page.own(pageSize);
    this.#pages.read(head.buffer, pageSize, id * pageSize);
    const overflow = head.view.getUint32(OVERFLOW_OFFSET, true);
    if (readUint64(head.view, 0) !== id || id + overflow >= highWaterMark) {
      throw boltDamaged(path, id, 'its header does not match its content');
    }
    const byteLength = (overflow + 1) * pageSize;
    const whole = this.#page.own(byteLength);
    if (overflow > 0) this.#pages.read(whole.buffer, byteLength, id * pageSize);
    this.#page.attach(path, id, whole, 0, byteLength);
  }
}
