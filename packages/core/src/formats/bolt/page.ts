import { compareBytes } from '../../base/compare-bytes.ts';
import {
  boltDamaged,
  BRANCH_PAGE,
  BUCKET_ELEMENT,
  ELEMENT_BYTES,
  KEY_BYTES_MAX,
  LEAF_PAGE,
  PAGE_HEADER_BYTES,
  readUint64,
  VALUE_BYTES_MAX,
} from './format.ts';

const EMPTY = Buffer.alloc(0);

/** A leaf page, as yielded by a scan of a bucket. The page and its buffers are valid only until the scan advances. */
export interface LeafView {
  readonly id: number;
  readonly count: number;
  /** The index of the first entry that belongs to the scan. It is above 0 only in the leaf that contains `fromKey`. */
  readonly first: number;
  /** Whether the entries are stored back to back, as bbolt always writes them. If so, `run` can return several entries as one slice. */
  readonly contiguous: boolean;
  /** Bytes of the page, overflow included. */
  readonly byteLength: number;
  /** The buffer that the offsets below refer to. */
  readonly buffer: Buffer;
  readonly view: DataView;
  key(entry: number): Buffer;
  value(entry: number): Buffer;
  keyOffset(entry: number): number;
  keyLength(entry: number): number;
  valueLength(entry: number): number;
  isBucket(entry: number): boolean;
  /** Returns the entries [from, to) as one slice, `key value key value ...`. Call it only if `contiguous` is true. */
  run(from: number, to: number): Buffer;
}

/**
 * A branch or leaf page in memory. Its elements are validated, so that no accessor can read outside the page. One object is reused from
 * page to page, so that a scan allocates nothing per page.
 *
 * The header (id at byte 0, flags at 8, count at 10) is followed by a table of elements, and then by the keys and values. A leaf element
 * has flags at byte 0, the key's distance from the element at 4, the key's length at 8 and the value's length at 12. A branch element has
 * the key's distance at 0, the key's length at 4 and the child's page id at 8.
 */
export class Page implements LeafView {
  id = 0;
  isLeaf = true;
  count = 0;
  first = 0;
  contiguous = true;
  byteLength = 0;
  buffer: Buffer = EMPTY;
  view: DataView = new DataView(EMPTY.buffer);
  /** Where the page begins in `buffer`. */
  base = 0;
  #own: Buffer = EMPTY;
  #ownView: DataView = new DataView(EMPTY.buffer);

  /** Returns a buffer that only this page uses, for callers that copy a page out of a cache. The buffer grows, and never shrinks. */
  own(bytes: number): { buffer: Buffer; view: DataView } {
    if (this.#own.length < bytes) {
      this.#own = Buffer.allocUnsafeSlow(bytes);
      this.#ownView = new DataView(this.#own.buffer, 0, bytes);
    }
    return { buffer: this.#own, view: this.#ownView };
  }

  /** Points this page at bytes, and checks the header and every element. A failed check throws BOLT_DAMAGED. */
  attach(path: string, id: number, bytes: { buffer: Buffer; view: DataView }, base: number, byteLength: number): void {
    const { buffer, view } = bytes;
    const flags = view.getUint16(base + 8, true);
    if (flags !== LEAF_PAGE && flags !== BRANCH_PAGE) {
      throw boltDamaged(path, id, `its flags ${flags} are neither leaf nor branch`);
    }
    this.id = id;
    this.isLeaf = flags === LEAF_PAGE;
    this.count = view.getUint16(base + 10, true);
    this.first = 0;
    this.buffer = buffer;
    this.view = view;
    this.base = base;
    this.byteLength = byteLength;
    if (PAGE_HEADER_BYTES + this.count * ELEMENT_BYTES > byteLength) {
      throw boltDamaged(path, id, `${this.count} elements do not fit into ${byteLength} bytes`);
    }
    if (this.isLeaf) this.#checkLeafElements(path);
    else this.#checkBranchElements(path);
  }

  keyOffset(entry: number): number {
    const element = this.#elementOffset(entry);
    return element + this.view.getUint32(this.isLeaf ? element + 4 : element, true);
  }

  keyLength(entry: number): number {
    return this.view.getUint32(this.#elementOffset(entry) + (this.isLeaf ? 8 : 4), true);
  }

  key(entry: number): Buffer {
    const offset = this.keyOffset(entry);
    return this.buffer.subarray(offset, offset + this.keyLength(entry));
  }

  valueLength(entry: number): number {
    return this.view.getUint32(this.#elementOffset(entry) + 12, true);
  }

  value(entry: number): Buffer {
    const offset = this.keyOffset(entry) + this.keyLength(entry);
    return this.buffer.subarray(offset, offset + this.valueLength(entry));
  }

  isBucket(entry: number): boolean {
    return (this.view.getUint32(this.#elementOffset(entry), true) & BUCKET_ELEMENT) !== 0;
  }

  child(entry: number): number {
    return readUint64(this.view, this.#elementOffset(entry) + 8);
  }

  run(from: number, to: number): Buffer {
    if (from >= to) return EMPTY;
    const last = to - 1;
    const end = this.keyOffset(last) + this.keyLength(last) + this.valueLength(last);
    return this.buffer.subarray(this.keyOffset(from), end);
  }

  compareKey(entry: number, key: Uint8Array): number {
    const offset = this.keyOffset(entry);
    return compareBytes(this.buffer, offset, offset + this.keyLength(entry), key, 0, key.length);
  }

  /** Returns the index of the first entry whose key is >= `key`, or `count` if there is none. */
  lowerBound(key: Uint8Array): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.compareKey(middle, key) < 0) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  /** Returns the index of the child page that can hold `key`: the last child whose key is <= `key`, or else the first child. */
  childIndexFor(key: Uint8Array): number {
    const index = this.lowerBound(key);
    if (index < this.count && this.compareKey(index, key) === 0) return index;
    return index === 0 ? 0 : index - 1;
  }

  #elementOffset(entry: number): number {
    return this.base + PAGE_HEADER_BYTES + entry * ELEMENT_BYTES;
  }

  #checkLeafElements(path: string): void {
    const { view, base, count, byteLength } = this;
    const tableEnd = PAGE_HEADER_BYTES + count * ELEMENT_BYTES;
    let previousEnd = -1;
    let contiguous = true;
    for (let entry = 0, element = PAGE_HEADER_BYTES; entry < count; entry++, element += ELEMENT_BYTES) {
      const flags = view.getUint32(base + element, true);
      const start = element + view.getUint32(base + element + 4, true);
      const keyBytes = view.getUint32(base + element + 8, true);
      const valueBytes = view.getUint32(base + element + 12, true);
      const end = start + keyBytes + valueBytes;
      if (flags > BUCKET_ELEMENT) throw boltDamaged(path, this.id, `entry ${entry} has the unknown flags ${flags}`);
      if (keyBytes === 0 || keyBytes > KEY_BYTES_MAX) {
        throw boltDamaged(path, this.id, `entry ${entry} has a key of ${keyBytes} bytes`);
      }
      if (valueBytes > VALUE_BYTES_MAX) {
        throw boltDamaged(path, this.id, `entry ${entry} has a value of ${valueBytes} bytes`);
      }
      if (start < tableEnd || end > byteLength) {
        throw boltDamaged(path, this.id, `entry ${entry} reaches outside the page`);
      }
      if (start !== previousEnd && previousEnd !== -1) contiguous = false;
      previousEnd = end;
    }
    this.contiguous = contiguous;
  }

  #checkBranchElements(path: string): void {
    const { view, base, count, byteLength } = this;
    if (count === 0) throw boltDamaged(path, this.id, 'a branch has no children');
    const tableEnd = PAGE_HEADER_BYTES + count * ELEMENT_BYTES;
    for (let entry = 0, element = PAGE_HEADER_BYTES; entry < count; entry++, element += ELEMENT_BYTES) {
      const start = element + view.getUint32(base + element, true);
      const keyBytes = view.getUint32(base + element + 4, true);
      if (keyBytes === 0 || keyBytes > KEY_BYTES_MAX) {
        throw boltDamaged(path, this.id, `child ${entry} has a key of ${keyBytes} bytes`);
      }
      if (start < tableEnd || start + keyBytes > byteLength) {
        throw boltDamaged(path, this.id, `child ${entry} reaches outside the page`);
      }
    }
  }
}
