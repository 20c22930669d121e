import { compareBytes } from '../../base/compare-bytes.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { KeyHash } from '../../formats/mvcc/key-table.ts';
import type { AppendFile } from './append-file.ts';
import { KEY_BYTES, KEY_LENGTH, KEY_START } from './index-format.ts';

/** Keys are stored in chunks of this size, so that growth never copies them. */
const PIECE_BYTES = 4 * 1024 * 1024;
const KEYS_MIN = 1024;
const KEY_DOUBLES = KEY_BYTES / 8;
const KEY_WORDS = KEY_BYTES / 4;

/**
 * The user keys of a store without duplicates, numbered by first appearance. Each has a record in the format of the index, so that all data
 * of a key is adjacent in memory. Memory: the bytes of each key plus about 56.
 */
export class UserKeys {
  count = 0;
  /** The records, as doubles and as 32-bit words of the same memory. */
  doubles: Float64Array;
  words: Uint32Array;
  readonly #pieces: Buffer[] = [];
  #used = PIECE_BYTES;
  /**
   * Hash table with open addressing. A slot is 0 when free, or has number + 1 in its lower bits, as many as the numbers of the table need,
   * and bits of the hash above them: most other keys are recognized without reading them, which would miss the processor's cache.
   */
  #slots: Int32Array;
  /** Of the keys that `numbersOf` looks up: their numbers, and the low and high half of each hash. */
  #numbers = new Int32Array(0);
  #hashes = new Int32Array(0);
  readonly #hash = new KeyHash();

  /** @param expected the number of keys, if it can be estimated: a table that grows looks at each key again. */
  constructor(expected = 0) {
    this.#slots = new Int32Array(Math.max(KEYS_MIN * 2, 2 ** Math.ceil(Math.log2(expected * 1.5 + 1))));
    // Memory that is never written takes no space.
    this.doubles = new Float64Array(Math.max(KEYS_MIN, Math.ceil(expected)) * KEY_DOUBLES);
    this.words = new Uint32Array(this.doubles.buffer);
  }

  /** Returns the number of the key at [start, end) of `bytes`; a new key gets the next number and a zeroed record. */
  numberOf(bytes: Uint8Array, start: number, end: number): number {
    const hash = this.#hash;
    hash.update(bytes, start, end);
    return this.#numberOfHashed(bytes, start, end, hash.low | 0, hash.high | 0);
  }

  /** As `numberOf`, but faster, for about a hundred keys: key i is at [ends[i], ends[i + 1]). The result is valid until the next call. */
  numbersOf(bytes: Uint8Array, ends: Int32Array): Int32Array {
    const count = ends.length - 1;
    if (this.#numbers.length < count) {
      this.#numbers = new Int32Array(count);
      this.#hashes = new Int32Array(count * 2);
    }
    const hash = this.#hash;
    const hashes = this.#hashes;
    const numbers = this.#numbers;
    for (let index = 0; index < count; index++) {
      hash.update(bytes, ends[index]!, ends[index + 1]!);
      hashes[index * 2] = hash.low;
      hashes[index * 2 + 1] = hash.high;
    }
    this.#prefetch(count);
    for (let index = 0; index < count; index++) {
      numbers[index] = this.#numberOfHashed(
        bytes,
        ends[index]!,
        ends[index + 1]!,
        hashes[index * 2]!,
        hashes[index * 2 + 1]!,
      );
    }
    return numbers;
  }

  /**
   * Brings what lookups of the first hashes will read into the processor's cache. A lookup waits for memory three times in a row: for the slot,
   * the record and the key. Here the reads of one kind do not depend on each other, so the processor waits for many at once.
   */
  #prefetch(count: number): void {
    const hashes = this.#hashes;
    const slots = this.#slots;
    const mask = slots.length - 1;
    const likely = this.#numbers;
    for (let index = 0; index < count; index++) likely[index] = slots[hashes[index * 2]! & mask]!;
    let known = 0;
    for (let index = 0; index < count; index++) {
      const mark = hashes[index * 2 + 1]! & ~mask;
      let slot = hashes[index * 2]! & mask;
      while (slots[slot] !== 0 && (slots[slot]! & ~mask) !== mark) slot = (slot + 1) & mask;
      if (slots[slot] !== 0) likely[known++] = (slots[slot]! & mask) - 1;
    }
    const { words } = this;
    let sum = 0;
    for (let index = 0; index < known; index++) {
      sum ^= words[likely[index]! * KEY_WORDS]! ^ words[(likely[index]! + 1) * KEY_WORDS - 1]!;
    }
    for (let index = 0; index < known; index++) {
      const number = likely[index]!;
      const piece = this.#pieceOf(number);
      const offset = this.#offsetOf(number);
      sum ^= piece[offset]! ^ piece[offset + this.lengthOf(number) - 1]!;
    }
    // Stored, because the compiler leaves out reads whose result is not used.
    likely[0] = sum;
  }

  /** As `numberOf`, with the two halves of the key's `KeyHash`. */
  #numberOfHashed(bytes: Uint8Array, start: number, end: number, low: number, high: number): number {
    const slots = this.#slots;
    const mask = slots.length - 1;
    const mark = high & ~mask;
    let slot = low & mask;
    for (let found = slots[slot]!; found !== 0; found = slots[slot]!) {
      if ((found & ~mask) === mark && this.#equals((found & mask) - 1, bytes, start, end)) {
        return (found & mask) - 1;
      }
      slot = (slot + 1) & mask;
    }
    const number = this.#add(bytes, start, end);
    slots[slot] = mark | (number + 1);
    // At most two thirds of the slots are in use.
    if (this.count * 3 > slots.length * 2) this.#growSlots();
    return number;
  }

  /** Frees the hash table once no more keys are looked up. */
  forgetSlots(): void {
    this.#slots = new Int32Array(0);
  }

  /** Returns a view: the bytes of a key never change. */
  key(number: number): Buffer {
    const piece = this.#pieceOf(number);
    const offset = this.#offsetOf(number);
    return piece.subarray(offset, offset + this.lengthOf(number));
  }

  lengthOf(number: number): number {
    return this.words[number * KEY_WORDS + KEY_LENGTH]!;
  }

  appendKey(number: number, output: AppendFile): void {
    const offset = this.#offsetOf(number);
    output.append(this.#pieceOf(number), offset, offset + this.lengthOf(number));
  }

  /** Compares two keys that have the same first `shared` bytes, or end before. */
  compare(left: number, right: number, shared: number): number {
    const leftLength = this.lengthOf(left);
    const rightLength = this.lengthOf(right);
    const same = Math.min(shared, leftLength, rightLength);
    const leftStart = this.#offsetOf(left);
    const rightStart = this.#offsetOf(right);
    const [leftEnd, rightEnd] = [leftStart + leftLength, rightStart + rightLength];
    const leftBytes = this.#pieceOf(left);
    // Sorting calls this once or more for each key: arguments that are spread from arrays would take several times as long.
    return compareBytes(leftBytes, leftStart + same, leftEnd, this.#pieceOf(right), rightStart + same, rightEnd);
  }

  /** How many first bytes the keys at [start, end) of the order have in common; at least `known`, or the length of the shortest key. */
  sharedLength(order: Uint32Array, start: number, end: number, known: number): number {
    const first = order[start]!;
    const bytes = this.#pieceOf(first);
    const offset = this.#offsetOf(first);
    let shared = this.lengthOf(first);
    for (let index = start + 1; index < end && shared >= known; index++) {
      const number = order[index]!;
      const others = this.#pieceOf(number);
      const other = this.#offsetOf(number);
      shared = Math.min(shared, this.lengthOf(number));
      let at = known;
      while (at < shared && bytes[offset + at] === others[other + at]) at++;
      if (at < shared) shared = at;
    }
    return shared;
  }

  /** Four bytes of a key from `depth` on, as a number with the same sort order; zeros after its end. */
  wordAt(number: number, depth: number): number {
    const bytes = this.#pieceOf(number);
    const at = this.#offsetOf(number) + depth;
    const left = this.lengthOf(number) - depth;
    if (left >= 4) return ((bytes[at]! << 24) | (bytes[at + 1]! << 16) | (bytes[at + 2]! << 8) | bytes[at + 3]!) >>> 0;
    const [first, second, third] = [
      left > 0 ? bytes[at]! : 0,
      left > 1 ? bytes[at + 1]! : 0,
      left > 2 ? bytes[at + 2]! : 0,
    ];
    return ((first << 24) | (second << 16) | (third << 8)) >>> 0;
  }

  #pieceOf(number: number): Buffer {
    return this.#pieces[Math.floor(this.doubles[number * KEY_DOUBLES + KEY_START]! / PIECE_BYTES)]!;
  }

  #offsetOf(number: number): number {
    const start = this.doubles[number * KEY_DOUBLES + KEY_START]!;
    // Far faster than the remainder of a double.
    return start - Math.floor(start / PIECE_BYTES) * PIECE_BYTES;
  }

  #equals(number: number, bytes: Uint8Array, start: number, end: number): boolean {
    if (this.lengthOf(number) !== end - start) return false;
    const stored = this.#pieceOf(number);
    const offset = this.#offsetOf(number);
    // Compares from the end, because the keys of a store share long prefixes.
    for (let index = end - start - 1; index >= 0; index--) {
      if (stored[offset + index] !== bytes[start + index]) return false;
    }
    return true;
  }

  #add(bytes: Uint8Array, start: number, end: number): number {
    const length = end - start;
    if (length > PIECE_BYTES) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', {
        message: `The store holds a key of ${length} bytes; keys of up to ${PIECE_BYTES} bytes can be indexed`,
      });
    }
    if (this.#used + length > PIECE_BYTES) {
      this.#pieces.push(Buffer.allocUnsafeSlow(PIECE_BYTES));
      this.#used = 0;
    }
    const number = this.count++;
    if (this.count * KEY_DOUBLES > this.doubles.length) this.#growRecords();
    const piece = this.#pieces.length - 1;
    const target = this.#pieces[piece]!;
    for (let index = 0; index < length; index++) target[this.#used + index] = bytes[start + index]!;
    this.doubles[number * KEY_DOUBLES + KEY_START] = piece * PIECE_BYTES + this.#used;
    this.words[number * KEY_WORDS + KEY_LENGTH] = length;
    this.#used += length;
    return number;
  }

  #growRecords(): void {
    const larger = new Float64Array(this.doubles.length * 2);
    larger.set(this.doubles);
    this.doubles = larger;
    this.words = new Uint32Array(larger.buffer);
  }

  #growSlots(): void {
    const slots = new Int32Array(this.#slots.length * 2);
    const mask = slots.length - 1;
    const hash = this.#hash;
    for (let number = 0; number < this.count; number++) {
      const offset = this.#offsetOf(number);
      hash.update(this.#pieceOf(number), offset, offset + this.lengthOf(number));
      let slot = hash.low & mask;
      while (slots[slot] !== 0) slot = (slot + 1) & mask;
      slots[slot] = (hash.high & ~mask) | (number + 1);
    }
    this.#slots = slots;
  }
}
