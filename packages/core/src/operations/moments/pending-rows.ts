import { KeyHash } from '../../formats/mvcc/key-table.ts';

/** Few enough that their slots, records and keys stay in the processor's cache. */
const ROWS_MAX = 128;
const KEY_BYTES_USUAL = 32 * 1024;

/** Rows that wait to be indexed together, with copies of their keys: a leaf is only valid until the next one is read. */
export class PendingRows {
  count = 0;
  /** The key of row i is at [keyEnds[i], keyEnds[i + 1]). */
  keys = Buffer.allocUnsafeSlow(KEY_BYTES_USUAL);
  readonly keyEnds = new Int32Array(ROWS_MAX + 1);
  /** Low and high half of each key's hash. */
  readonly hashes = new Int32Array(ROWS_MAX * 2);
  readonly mains = new Float64Array(ROWS_MAX);
  readonly subs = new Uint32Array(ROWS_MAX);
  /** As in the index: the length of the value, times 2, plus 1 for a tombstone. */
  readonly sizes = new Uint32Array(ROWS_MAX);
  readonly pages = new Uint32Array(ROWS_MAX);
  readonly #hash = new KeyHash();

  get isFull(): boolean {
    return this.count === ROWS_MAX || this.keyEnds[this.count]! >= KEY_BYTES_USUAL;
  }

  /** Begins a row with the key at [start, end) of `bytes`. Returns its position, where the caller sets its other fields. */
  add(bytes: Uint8Array, start: number, end: number): number {
    const row = this.count++;
    let at = this.keyEnds[row]!;
    if (at + end - start > this.keys.length) this.keys = Buffer.concat([this.keys], at + end - start);
    const { keys } = this;
    // For a key of usual length, this is faster than a call that copies.
    for (let index = start; index < end; index++) keys[at++] = bytes[index]!;
    this.keyEnds[row + 1] = at;
    const hash = this.#hash;
    hash.update(bytes, start, end);
    this.hashes[row * 2] = hash.low;
    this.hashes[row * 2 + 1] = hash.high;
    return row;
  }
}
