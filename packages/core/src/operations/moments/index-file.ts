import { closeSync, fstatSync, openSync, readSync } from 'node:fs';
import { compareBytes } from '../../base/compare-bytes.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import {
  HEADER_BYTES,
  INDEX_MAGIC,
  indexDamaged,
  KEY_BYTES,
  KEY_LENGTH,
  KEY_MAIN,
  KEY_NEWEST,
  KEY_PAGE,
  KEY_ROW_BYTES,
  KEY_ROWS,
  KEY_SIZE,
  KEY_SUB,
  ROW_BYTES,
  type IndexedRow,
} from './index-format.ts';

/** The index is read and cached in windows of this size. They are small because the entries of one key's versions are scattered. */
const WINDOW_BYTES = 8 * 1024;
/** The cached windows overlap by this many bytes, so that a record that begins near the end of a window is still completely inside it. */
const OVERLAP_BYTES = 64;
const WINDOWS_MAX = 512;

interface Window {
  buffer: Buffer;
  view: DataView;
  wasUsed: boolean;
}

/** A key that was read from the index. Its bytes are a copy, so they stay valid after further reads. */
export interface IndexedKey {
  key: Buffer;
  /** The number of versions of the key, including tombstones, and their total size. */
  rows: number;
  rowBytes: number;
  newest: IndexedRow;
}

/**
 * Reads an index written by `buildIndex`, which maps each user key to its MVCC rows in a database file. index-format.ts describes the
 * layout. The reader caches about 4 MiB at most, whatever the size of the index.
 */
export class IndexFile implements Disposable {
  readonly keyCount: number;
  readonly rowCount: number;
  readonly #path: string;
  readonly #descriptor: number;
  readonly #recordsOffset: number;
  readonly #fileBytes: number;
  readonly #windows = new Map<number, Window>();
  #previousLowerBound = 0;
  #isOpen = true;

  private constructor(path: string, descriptor: number) {
    this.#path = path;
    this.#descriptor = descriptor;
    this.#fileBytes = fstatSync(descriptor).size;
    if (this.#fileBytes < HEADER_BYTES) {
      throw indexDamaged(path, `it has only ${this.#fileBytes} bytes, which is too short for its header`);
    }
    const header = this.#bytesAt(0, HEADER_BYTES);
    // The header has five doubles. The fourth is not needed here, and the fifth is the size of the file.
    const [keys, rows, recordsOffset, , end] = [0, 1, 2, 3, 4].map((at) =>
      header.readDoubleLE(INDEX_MAGIC.length + at * 8),
    );
    if (!header.subarray(0, INDEX_MAGIC.length).equals(INDEX_MAGIC) || end !== this.#fileBytes) {
      throw indexDamaged(path, 'its header does not match its content');
    }
    this.keyCount = keys!;
    this.rowCount = rows!;
    this.#recordsOffset = recordsOffset!;
  }

  /** @throws EtcdOpsError DISK_FAILED when it is incomplete or cannot be read. */
  static open(path: string): IndexFile {
    let descriptor: number;
    try {
      descriptor = openSync(path, 'r');
    } catch (cause) {
      throw new EtcdOpsError('DISK_FAILED', { message: `Cannot open ${path}`, facts: { path }, cause });
    }
    try {
      return new IndexFile(path, descriptor);
    } catch (error) {
      closeSync(descriptor);
      throw error;
    }
  }

  /** Position of the first key that is not below `key`; `keyCount` when there is none. */
  lowerBound(key: Uint8Array): number {
    let low = 0;
    let high = this.keyCount;
    // Most callers look up many keys in ascending order, so the search starts near the previous result.
    // Steps of doubling size narrow the range, and a binary search finishes.
    for (let near = this.#previousLowerBound, step = 1; near < high; near += step, step *= 2) {
      if (!this.#isBelow(near, key)) high = near;
      else low = near + 1;
    }
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.#isBelow(middle, key)) low = middle + 1;
      else high = middle;
    }
    this.#previousLowerBound = low;
    return low;
  }

  at(position: number): IndexedKey {
    const offset = this.#recordsOffset + position * KEY_BYTES;
    const { view } = this.#window(offset);
    const at = offset % WINDOW_BYTES;
    // The KEY_ constants count 4-byte words or 8-byte doubles. `size` is the value's length << 1, plus 1 for a tombstone.
    const size = view.getUint32(at + KEY_SIZE * 4, true);
    return {
      rowBytes: view.getFloat64(at + KEY_ROW_BYTES * 8, true),
      rows: view.getUint32(at + KEY_ROWS * 4, true),
      newest: {
        number: view.getUint32(at + KEY_NEWEST * 4, true),
        main: view.getFloat64(at + KEY_MAIN * 8, true),
        sub: view.getUint32(at + KEY_SUB * 4, true),
        valueBytes: size >>> 1,
        tombstone: (size & 1) === 1,
        page: view.getUint32(at + KEY_PAGE * 4, true),
      },
      key: Buffer.from(this.#keyAt(position)),
    };
  }

  /** Returns the previous row of the same key. */
  before({ number }: IndexedRow): IndexedRow | undefined {
    // Rows are numbered from 1. A row record has main at byte 0, sub at 8, size at 12, page at 16, and the previous row's number at 20.
    const rowOffset = HEADER_BYTES + (number - 1) * ROW_BYTES;
    const previous = this.#window(rowOffset).view.getUint32((rowOffset % WINDOW_BYTES) + 20, true);
    if (previous === 0) return undefined;
    const offset = HEADER_BYTES + (previous - 1) * ROW_BYTES;
    const { view } = this.#window(offset);
    const at = offset % WINDOW_BYTES;
    const size = view.getUint32(at + 12, true);
    return {
      number: previous,
      main: view.getFloat64(at, true),
      sub: view.getUint32(at + 8, true),
      valueBytes: size >>> 1,
      tombstone: (size & 1) === 1,
      page: view.getUint32(at + 16, true),
    };
  }

  [Symbol.dispose](): void {
    if (!this.#isOpen) return;
    this.#isOpen = false;
    closeSync(this.#descriptor);
  }

  #isBelow(position: number, key: Uint8Array): boolean {
    const stored = this.#keyAt(position);
    return compareBytes(stored, 0, stored.length, key, 0, key.length) < 0;
  }

  /** Returns a view of the key, which is valid until the next call. */
  #keyAt(position: number): Buffer {
    const offset = this.#recordsOffset + position * KEY_BYTES;
    const { view } = this.#window(offset);
    const at = offset % WINDOW_BYTES;
    // A key record begins with the file offset of the key's bytes.
    return this.#bytesAt(view.getFloat64(at, true), view.getUint32(at + KEY_LENGTH * 4, true));
  }

  #bytesAt(offset: number, length: number): Buffer {
    const at = offset % WINDOW_BYTES;
    if (at + length <= WINDOW_BYTES + OVERLAP_BYTES) return this.#window(offset).buffer.subarray(at, at + length);
    const buffer = Buffer.allocUnsafeSlow(length);
    this.#read(buffer, offset, length);
    return buffer;
  }

  #window(offset: number): Window {
    const index = Math.floor(offset / WINDOW_BYTES);
    const known = this.#windows.get(index);
    if (known !== undefined) {
      known.wasUsed = true;
      return known;
    }
    const window = this.#emptyWindow();
    const start = index * WINDOW_BYTES;
    this.#read(window.buffer, start, Math.min(window.buffer.length, this.#fileBytes - start));
    this.#windows.set(index, window);
    return window;
  }

  /** Returns a window to reuse. It evicts the oldest window that has not been used since the previous sweep (the clock algorithm). */
  #emptyWindow(): Window {
    if (this.#windows.size < WINDOWS_MAX) {
      const buffer = Buffer.allocUnsafeSlow(WINDOW_BYTES + OVERLAP_BYTES);
      return { buffer, view: new DataView(buffer.buffer), wasUsed: false };
    }
    for (;;) {
      // The first entry of the map is the oldest. Inserting it again moves it to the end.
      const [[oldest, window]] = this.#windows as unknown as [[number, Window]];
      this.#windows.delete(oldest);
      if (!window.wasUsed) return window;
      window.wasUsed = false;
      this.#windows.set(oldest, window);
    }
  }

  #read(target: Buffer, offset: number, length: number): void {
    try {
      for (let done = 0; done < length;) {
        const got = readSync(this.#descriptor, target, done, length - done, offset + done);
        if (got === 0) throw indexDamaged(this.#path, `it is truncated at byte ${offset + done}`);
        done += got;
      }
    } catch (cause) {
      if (cause instanceof EtcdOpsError) throw cause;
      throw new EtcdOpsError('DISK_FAILED', {
        message: `Cannot read ${this.#path}`,
        facts: { path: this.#path },
        cause,
      });
    }
  }
}
