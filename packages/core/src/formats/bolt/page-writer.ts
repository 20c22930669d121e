import { writeSync } from 'node:fs';
import { EtcdOpsError } from '../../base/errors.ts';
import { BlockCache, type PageSource } from './block-cache.ts';
import type { LowerReader } from './lower-file.ts';
import type { BoltMeta } from './meta.ts';
import { PAGE_HEADER_BYTES, writeUint64 } from './format.ts';
import { WindowFlights, type Window } from './window-flights.ts';
import type { Page } from './page.ts';
import { SpaceGuard } from '../../disk/space-guard.ts';

/** The size of one write. Larger writes are slower, because the kernel has to find larger blocks of memory for them. */
const WINDOW_BYTES = 1024 * 1024;
const READ_CACHE_BYTES = 1024 * 1024;

/** The buffer for one new page. The caller fills it from after the header (`base + 16`) up to the requested size. The rest is zeros. */
export interface NewPage {
  id: number;
  buffer: Buffer;
  view: DataView;
  base: number;
}

/**
 * Appends pages at the high water mark of a bbolt file, and reads old and new pages. Existing pages are never changed. New pages collect in
 * a buffer of 1 MiB, the "window". With `writeBehind`, full windows are written in the background ("flights"). Callers then await `settle`
 * regularly to bound memory, and once more before they commit.
 */
export class PageWriter implements PageSource {
  readonly path: string;
  readonly pageSize: number;
  readonly #spaceGuard: SpaceGuard | undefined;
  readonly #descriptor: number;
  readonly #cache: BlockCache;
  readonly #flights: WindowFlights | undefined;
  #window: Window = newWindow();
  /** The id of the first page in the window. */
  #windowPage: number;
  #usedBytes = 0;

  constructor(
    path: string,
    descriptor: number,
    meta: BoltMeta,
    { writeBehind, lower }: { writeBehind?: boolean | undefined; lower?: LowerReader | undefined } = {},
  ) {
    this.path = path;
    this.#spaceGuard = SpaceGuard.around(path);
    this.pageSize = meta.pageSize;
    this.#descriptor = descriptor;
    this.#windowPage = meta.highWaterMark;
    if (writeBehind === true) this.#flights = new WindowFlights(path, descriptor);
    const { pageSize, highWaterMark } = meta;
    this.#cache = new BlockCache({
      descriptor,
      lower,
      path,
      pageSize,
      highWaterMark,
      cacheBytes: READ_CACHE_BYTES,
    });
  }

  get highWaterMark(): number {
    return this.#windowPage + this.#usedBytes / this.pageSize;
  }

  load(id: number, page: Page, copy: boolean): void {
    // A page that is still in the window must reach the file before it can be read.
    if (id >= this.#windowPage) this.flush();
    // A cached block may span both old pages and pages that are still being written, so those writes are completed first.
    this.#flights?.landNow();
    this.#cache.load(id, page, copy);
  }

  /** Allocates the next pages for `bytes` bytes, and writes their header. The returned buffer is valid until the next call. */
  allocate(flags: number, count: number, bytes: number): NewPage {
    const pageCount = Math.ceil(bytes / this.pageSize);
    const byteLength = pageCount * this.pageSize;
    if (this.#usedBytes + byteLength > WINDOW_BYTES) this.flush();
    if (byteLength > WINDOW_BYTES) throw new Error(`A page of ${byteLength} bytes must be written with writeLarge`);
    const page: NewPage = {
      id: this.highWaterMark,
      buffer: this.#window.buffer,
      view: this.#window.view,
      base: this.#usedBytes,
    };
    this.#usedBytes += byteLength;
    writeHeader(page.view, page.base, { id: page.id, flags, count, overflow: pageCount - 1 });
    page.buffer.fill(0, page.base + bytes, this.#usedBytes);
    return page;
  }

  /** Returns whether `allocate` can provide a page of this size. Larger pages must be written with `writeLarge`. */
  fitsWindow(bytes: number): boolean {
    return bytes <= WINDOW_BYTES - this.pageSize;
  }

  /** Writes one page and its overflow pages directly from `data`, without buffering. `data` may be as large as the largest value. */
  writeLarge(flags: number, count: number, elements: Buffer, data: Buffer): number {
    this.flush();
    const id = this.#windowPage;
    const bytes = PAGE_HEADER_BYTES + elements.length + data.length;
    const pageCount = Math.ceil(bytes / this.pageSize);
    this.#spaceGuard?.take(bytes);
    const header = Buffer.alloc(PAGE_HEADER_BYTES);
    writeHeader(new DataView(header.buffer, header.byteOffset, header.length), 0, {
      id,
      flags,
      count,
      overflow: pageCount - 1,
    });
    let offset = id * this.pageSize;
    for (const part of [header, elements, data, Buffer.alloc(pageCount * this.pageSize - bytes)]) {
      this.#write(part, offset);
      offset += part.length;
    }
    this.#advance(id + pageCount);
    return id;
  }

  /** Hands all buffered data to the operating system. With `writeBehind`, it starts background writes instead. */
  flush(): void {
    if (this.#usedBytes === 0) return;
    this.#spaceGuard?.take(this.#usedBytes);
    const offset = this.#windowPage * this.pageSize;
    if (this.#flights === undefined) {
      this.#write(this.#window.buffer.subarray(0, this.#usedBytes), offset);
    } else {
      this.#flights.send({ window: this.#window, bytes: this.#usedBytes, offset });
      this.#window = this.#flights.takeSpare() ?? newWindow();
    }
    this.#advance(this.highWaterMark);
  }

  /** Waits until at most `flightsMax` buffers are still being written. A failed write throws DISK_FAILED. */
  async settle(flightsMax = 0): Promise<void> {
    await this.#flights?.settle(flightsMax);
  }

  /** Completes all background writes synchronously. A failed write throws DISK_FAILED. */
  land(): void {
    this.#flights?.landNow();
  }

  /** Returns a promise that resolves when all background writes have ended, or undefined if none is running. */
  inUse(): Promise<void> | undefined {
    return this.#flights === undefined || this.#flights.isEmpty ? undefined : this.#flights.ended();
  }

  /** Records that all pages below `highWaterMark` are written or in flight, and starts an empty window there. */
  #advance(highWaterMark: number): void {
    // Discard the cached block at the previous end of the file, because it may have been read before these pages were written.
    this.#cache.forgetFrom(this.#windowPage * this.pageSize);
    this.#cache.highWaterMark = highWaterMark;
    this.#windowPage = highWaterMark;
    this.#usedBytes = 0;
  }

  #write(bytes: Buffer, offset: number): void {
    try {
      for (let done = 0; done < bytes.length;) {
        done += writeSync(this.#descriptor, bytes, done, bytes.length - done, offset + done);
      }
    } catch (error) {
      throw new EtcdOpsError('DISK_FAILED', { message: `Cannot write ${this.path} at ${offset}`, cause: error });
    }
  }
}

function newWindow(): Window {
  const buffer = Buffer.allocUnsafeSlow(WINDOW_BYTES);
  return { buffer, view: new DataView(buffer.buffer) };
}

function writeHeader(
  view: DataView,
  base: number,
  header: { id: number; flags: number; count: number; overflow: number },
): void {
  writeUint64(view, base, header.id);
  view.setUint16(base + 8, header.flags, true);
  view.setUint16(base + 10, header.count, true);
  view.setUint32(base + 12, header.overflow, true);
}
