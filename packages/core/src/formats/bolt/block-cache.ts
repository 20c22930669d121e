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
  /** The position of the block in the file, or -1 while it holds no valid data. */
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
  #clockHand = 0;
  #latest: Block | undefined;
  /** The id of the page that follows the most recently loaded page. */
  #sequentialId = -1;

  constructor(options: BlockCacheOptions) {
    this.path = options.path;
    this.pageSize = options.pageSize;
    this.highWaterMark = options.highWaterMark;
    this.#descriptor = options.descriptor;
    this.#lower = options.lower;
    this.#capacity = Math.max(BLOCKS_MIN, Math.floor(options.cacheBytes / BLOCK_BYTES));
  }

  load(id: number, page: Page, copy: boolean): void {
    // Pages 0 and 1 are the meta pages, which belong to no tree.
    if (!(id >= 2 && id < this.highWaterMark)) {
      throw boltDamaged(this.path, id, `a page is referenced that is outside the file's ${this.highWaterMark} pages`);
    }
    const offset = id * this.pageSize;
    const index = Math.floor(offset / BLOCK_BYTES);
    const isRandomAccess = id !== this.#sequentialId && !this.#blocks.has(index) && !this.#blocks.has(index - 1);
    const block = isRandomAccess ? this.#readLonePage(page, offset) : this.#getBlock(index);
    const base = isRandomAccess ? 0 : offset % BLOCK_BYTES;
    // The page header has the page's id at offset 0, and the number of its overflow pages at offset 12.
    const storedId = readUint64(block.view, base);
    if (storedId !== id) throw boltDamaged(this.path, id, `its header says that it is page ${storedId}`);
    const overflow = block.view.getUint32(base + 12, true);
    this.#sequentialId = id + overflow + 1;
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
    const isWholeInBlock = isRandomAccess ? overflow === 0 : base + byteLength <= BLOCK_BYTES;
    // Use the page where it is, unless a copy is wanted. A lone page is already in the page's own buffer.
    if (isWholeInBlock && (isRandomAccess || !copy)) return page.attach(this.path, id, block, base, byteLength);
    const ownBuffer = page.own(byteLength);
    if (isWholeInBlock) block.buffer.copy(ownBuffer.buffer, 0, base, base + byteLength);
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

  /** Discards the cached blocks from `offset` on. A writer calls this after appending, because they may be older than the new pages. */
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
  #readLonePage(page: Page, offset: number): Pick<Block, 'buffer' | 'view'> {
    const ownBuffer = page.own(this.pageSize);
    this.read(ownBuffer.buffer, this.pageSize, offset);
    return ownBuffer;
  }

  #getBlock(index: number): Block {
    if (this.#latest?.index === index) return this.#latest;
    const block = this.#blocks.get(index) ?? this.#readBlock(index);
    block.usedSinceSweep = true;
    this.#latest = block;
    return block;
  }

  #readBlock(index: number): Block {
    const block = this.#blockToReuse();
    if (this.#latest === block) this.#latest = undefined;
    this.#blocks.delete(block.index);
    // The block stays invalid if the read fails.
    block.index = -1;
    const offset = index * BLOCK_BYTES;
    this.read(block.buffer, Math.min(BLOCK_BYTES, this.highWaterMark * this.pageSize - offset), offset);
    block.index = index;
    this.#blocks.set(index, block);
    return block;
  }

  /** Returns a new block while the cache is below its capacity, and then the first block that was not used since the last sweep. */
  #blockToReuse(): Block {
    if (this.#ring.length < this.#capacity) {
      const buffer = Buffer.allocUnsafeSlow(BLOCK_BYTES);
      const block = { index: -1, buffer, view: new DataView(buffer.buffer), usedSinceSweep: false };
      this.#ring.push(block);
      return block;
    }
    for (;;) {
      const block = this.#ring[this.#clockHand]!;
      this.#clockHand = (this.#clockHand + 1) % this.#ring.length;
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
