import { readSync } from 'node:fs';
import { EtcdOpsError } from '../../base/errors.ts';
import { boltDamaged, PAGE_SIZE_MAX, readUint64 } from './format.ts';
import type { LowerReader } from './lower-file.ts';
import type { Page } from './page.ts';

/** Loads the pages of a bbolt tree from a file. Only pages below the file's high water mark can be loaded. */
export interface PageSource {
  readonly path: string;
  readonly pageSize: number;
  /** Pages with this id or a higher one are not part of the database. */
  readonly highWaterMark: number;
  /**
   * Loads a branch or leaf page into `page`, and validates it. Without `copy`, the page's data is valid until the next load from this
   * source. With `copy`, it is valid until the next load into the same `page`.
   * @throws EtcdOpsError BOLT_DAMAGED with the page and the failed check.
   */
  load(id: number, page: Page, copy: boolean): void;
}

interface Block {
  index: number;
  buffer: Buffer;
  view: DataView;
  usedSinceSweep: boolean;
}

/** The size of a cached block. It equals the largest page size, so a page's header never spans two blocks. */
const BLOCK_BYTES = PAGE_SIZE_MAX;
const BLOCKS_MIN = 4;
/**
 * The maximum size of one page with its overflow pages. It is twice the largest value that bbolt accepts. The limit prevents a damaged page
 * header from causing an unbounded allocation.
 */
const PAGE_RUN_BYTES_MAX = 2 ** 32;

export interface BlockCacheOptions {
  descriptor: number;
  path: string;
  pageSize: number;
  highWaterMark: number;
  cacheBytes: number;
  /** Reads the first pages from a separate base file, if this file is an overlay that holds only appended pages. */
  lower?: LowerReader | undefined;
}

/**
 * Reads a file of any size with bounded memory, by caching blocks of 64 KiB with clock-sweep eviction. In a long-lived database, a tree's
 * pages are scattered, so loading a block for each 4 KiB page would read sixteen times too much. A whole block is therefore read only if
 * access looks sequential: the requested page comes directly after the last page read, or directly after a cached block. Other uncached
 * pages are read individually.
 */
export class BlockCache implements PageSource {
  readonly path: string;
  readonly pageSize: number;
  /** The number of pages in the file. `BoltWriter` increases this number when it appends pages. */
  highWaterMark: number;
  readonly #descriptor: number;
  readonly #lower: LowerReader | undefined;
  readonly #capacity: number;
  readonly #blocks = new Map<number, Block>();
  readonly #ring: Block[] = [];
  #hand = 0;
  #latest: Block | undefined;
  /** The id of the page that follows the most recently loaded page. */
  #following = -1;

  constructor(options: BlockCacheOptions) {
    this.path = options.path;
    this.pageSize = options.pageSize;
    this.highWaterMark = options.highWaterMark;
    this.#descriptor = options.descriptor;
    this.#lower = options.lower;
    this.#capacity = Math.max(BLOCKS_MIN, Math.floor(options.cacheBytes / BLOCK_BYTES));
  }

  load(id: number, page: Page, copy: boolean): void {
    if (!(id >= 2 && id < this.highWaterMark)) {
      throw boltDamaged(this.path, id, `a page is referenced that is outside the file's ${this.highWaterMark} pages`);
    }
    const offset = id * this.pageSize;
    const index = Math.floor(offset / BLOCK_BYTES);
    const isRandomAccess = id !== this.#following && !this.#blocks.has(index) && !this.#blocks.has(index - 1);
    const block = isRandomAccess ? this.#lonePage(page, offset) : this.#block(index);
    const base = isRandomAccess ? 0 : offset % BLOCK_BYTES;
    const storedId = readUint64(block.view, base);
    if (storedId !== id) throw boltDamaged(this.path, id, `its header says that it is page ${storedId}`);
    const overflow = block.view.getUint32(base + 12, true);
    this.#following = id + overflow + 1;
    if (id + overflow >= this.highWaterMark) {
      throw boltDamaged(
        this.path,
        id,
        `its ${overflow} overflow pages reach outside the file's ${this.highWaterMark} pages`,
      );
    }
    const byteLength = (overflow + 1) * this.pageSize;
    if (byteLength > PAGE_RUN_BYTES_MAX) {
      throw boltDamaged(this.path, id, `its ${overflow} overflow pages are more than a value can need`);
    }
    const inBlock = isRandomAccess ? overflow === 0 : base + byteLength <= BLOCK_BYTES;
    if (inBlock && (isRandomAccess || !copy)) return page.attach(this.path, id, block, base, byteLength);
    const ownBuffer = page.own(byteLength);
    if (inBlock) block.buffer.copy(ownBuffer.buffer, 0, base, base + byteLength);
    else this.read(ownBuffer.buffer, byteLength, offset);
    page.attach(this.path, id, ownBuffer, 0, byteLength);
  }

  /** Reads exactly `length` bytes at `offset` into the beginning of `target`, bypassing the cache. */
  read(target: Buffer, length: number, offset: number): void {
    const lowerEnd = this.#lower?.bytes ?? 0;
    let done = 0;
    while (done < length) {
      const at = offset + done;
      const got =
        at < lowerEnd
          ? this.#lower!.read(target, done, Math.min(length - done, lowerEnd - at), at)
          : readFromDisk(this.path, this.#descriptor, target, done, length - done, at);
      if (got === 0) throw boltDamaged(this.path, undefined, `the file ends at ${offset + done}, inside its pages`);
      done += got;
    }
  }

  /**
   * Discards the cached blocks from `offset` on. A writer calls this after appending, because those blocks may have been cached before the
   * new pages were written.
   */
  forgetFrom(offset: number): void {
    const first = Math.floor(offset / BLOCK_BYTES);
    for (const block of this.#ring) {
      if (block.index < first) continue;
      this.#blocks.delete(block.index);
      block.index = -1;
    }
    this.#latest = undefined;
  }

  /** Reads one page into the page's own memory, without its overflow. */
  #lonePage(page: Page, offset: number): Pick<Block, 'buffer' | 'view'> {
    const ownBuffer = page.own(this.pageSize);
    this.read(ownBuffer.buffer, this.pageSize, offset);
    return ownBuffer;
  }

  #block(index: number): Block {
    if (this.#latest?.index === index) return this.#latest;
    const block = this.#blocks.get(index) ?? this.#fill(index);
    block.usedSinceSweep = true;
    this.#latest = block;
    return block;
  }

  #fill(index: number): Block {
    const block = this.#victim();
    if (this.#latest === block) this.#latest = undefined;
    this.#blocks.delete(block.index);
    block.index = -1;
    const offset = index * BLOCK_BYTES;
    this.read(block.buffer, Math.min(BLOCK_BYTES, this.highWaterMark * this.pageSize - offset), offset);
    block.index = index;
    this.#blocks.set(index, block);
    return block;
  }

  #victim(): Block {
    if (this.#ring.length < this.#capacity) {
      const buffer = Buffer.allocUnsafeSlow(BLOCK_BYTES);
      const block = { index: -1, buffer, view: new DataView(buffer.buffer), usedSinceSweep: false };
      this.#ring.push(block);
      return block;
    }
    for (;;) {
      const block = this.#ring[this.#hand]!;
      this.#hand = (this.#hand + 1) % this.#ring.length;
      if (!block.usedSinceSweep) return block;
      block.usedSinceSweep = false;
    }
  }
}

function readFromDisk(
  path: string,
  descriptor: number,
  target: Buffer,
  start: number,
  length: number,
  offset: number,
): number {
  try {
    return readSync(descriptor, target, start, length, offset);
  } catch (error) {
    throw new EtcdOpsError('DISK_FAILED', { message: `Cannot read ${path} at ${offset}`, cause: error });
  }
}
