import { compareBytes } from '../../base/compare-bytes.ts';
import { EtcdOpsError } from '../../base/errors.ts';
import { freeBuffer } from '../../base/free-buffer.ts';
import { requireMemory } from '../../disk/require-memory.ts';
import { KEY_BYTES, KEY_LENGTH, KEY_WORDS } from './index-format.ts';
import { PACKED_BYTES, PACKED_HASH, PACKED_LENGTH, packKey, wordsFor } from './packed-key.ts';

/** The position of the hash within a key's record in memory. In the index file, this field holds the offset of the key's bytes. */
const HASH = 0;
const SLOTS_MIN = 2_048;
const WORDS_MIN = 2 ** 12;
/** At most 256 MiB are allocated in advance. The table grows beyond that when it is full. */
const RESERVED_WORDS_MAX = 2 ** 26;
/** The maximum size of the table, because record offsets are signed 32-bit integers. */
const WORDS_MAX = 2 ** 31;
/**
 * The memory limit is checked each time another 4 MiB of the table have been filled. Checking at allocation would not work, because the
 * system counts memory as used only after it has been written to.
 */
const MEMORY_STEP_SHIFT = 20;

/**
 * A hash set of user keys in flat memory, for building the key index. Each key has a `number` (its order of first appearance) and an
 * `address` (the offset of its record in `words`). A record has the layout of index-format.ts and is followed by the key's bytes, so a
 * lookup costs only two cache misses. Each key takes its length plus about 64 bytes.
 */
export class UserKeys {
  count = 0;
  /** Three views of the same memory. Adding a key may reallocate them. */
  words: Int32Array<ArrayBuffer>;
  doubles: Float64Array;
  bytes: Buffer;
  /** The number of words in use. No record is at offset 0, and all records are at even offsets, so that their doubles are aligned. */
  #used = 2;
  #addresses: Int32Array;
  /**
   * A hash table with open addressing, in which 0 marks a free slot. The lower bits of a slot hold the record's offset divided by two, and
   * the remaining bits hold part of the key's hash. Most non-matching keys are therefore rejected without reading them, which would miss
   * the CPU cache.
   */
  #slots: Int32Array<ArrayBuffer>;
  /** Reused by `findBytes`: a view of the most recent input buffer, and the packed key. */
  #source: { bytes: Uint8Array; view: DataView } | undefined;
  #packed = new Int32Array(0);

  /**
   * @param expected The estimated number of keys, if known. Growing the table later rehashes every key.
   * @param bytesMax An upper bound for the size of the keys and their records, if known. Memory that is never written takes no space.
   */
  constructor(expected = 0, bytesMax = 0) {
    this.#slots = new Int32Array(roundUpToPowerOfTwo(Math.max(SLOTS_MIN, expected * 1.5 + 1)));
    this.#addresses = new Int32Array(this.#slots.length);
    const words = Math.max(WORDS_MIN, bytesMax / 4, expected * KEY_WORDS * 2);
    this.words = new Int32Array(roundUpToPowerOfTwo(Math.min(words, RESERVED_WORDS_MAX)));
    this.doubles = new Float64Array(this.words.buffer);
    this.bytes = Buffer.from(this.words.buffer);
  }

  /** As `find`, for the key at [start, end) of `bytes`. */
  findBytes(bytes: Uint8Array, start: number, end: number): number {
    if (this.#source?.bytes !== bytes) {
      this.#source = { bytes, view: new DataView(bytes.buffer, bytes.byteOffset, bytes.length) };
    }
    const words = PACKED_BYTES + wordsFor(end - start);
    if (this.#packed.length < words) this.#packed = new Int32Array(words * 2);
    packKey(this.#source.view, start, end, this.#packed, 0);
    return this.find(this.#packed, 0);
  }

  /** Returns the record offset of the packed key at `at`. A new key gets the next number and a zeroed record. */
  find(packed: Int32Array, at: number): number {
    const slots = this.#slots;
    const mask = slots.length - 1;
    const addressMask = (this.words.length >>> 1) - 1;
    const hash = packed[at + PACKED_HASH]!;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const found = slots[slot]!;
      if (found === 0) return this.#add(packed, at);
      const address = (found & addressMask) << 1;
      // Compare the hash bits in the slot first, and the key itself only if they match.
      if (((found ^ hash) & ~addressMask) === 0 && this.#equals(address, packed, at)) return address;
    }
  }

  /**
   * Prefetches the memory that `find` will read for about a hundred keys, so that it is in the CPU cache. These reads are independent of
   * each other, so the CPU runs many of them in parallel. The sum of the values is returned, because the compiler would remove reads whose
   * result is unused.
   */
  prefetch(packed: Int32Array, starts: Int32Array, count: number): number {
    const slots = this.#slots;
    const { words } = this;
    const mask = slots.length - 1;
    const addressMask = (words.length >>> 1) - 1;
    let sum = 0;
    for (let index = 0; index < count; index++) sum ^= slots[packed[starts[index]! + PACKED_HASH]! & mask]!;
    for (let index = 0; index < count; index++) {
      // Do not test whether the slot really belongs to the key. A test would add a branch, and each mispredicted branch stalls the CPU.
      const address = (slots[packed[starts[index]! + PACKED_HASH]! & mask]! & addressMask) << 1;
      const last = address + KEY_WORDS - 1 + wordsFor(packed[starts[index]! + PACKED_LENGTH]!);
      sum ^= words[address]! ^ words[last & (words.length - 1)]!;
    }
    return sum;
  }

  /** Frees the hash table's slots, and keeps only the keys' records. Call it when no more keys will be looked up. */
  forgetSlots(): void {
    this.#slots.buffer.transfer(0);
  }

  addressOf(number: number): number {
    return this.#addresses[number]!;
  }

  /** Where the bytes of a key begin in `bytes`. */
  offsetOf(number: number): number {
    return this.#addresses[number]! * 4 + KEY_BYTES;
  }

  lengthOf(number: number): number {
    return this.words[this.#addresses[number]! + KEY_LENGTH]!;
  }

  /** Returns a view, valid until a key is added. */
  key(number: number): Buffer {
    const offset = this.offsetOf(number);
    return this.bytes.subarray(offset, offset + this.lengthOf(number));
  }

  /** Compares two keys, skipping their first `shared` bytes, which are known to be equal. A key may be shorter than `shared`. */
  compare(left: number, right: number, shared: number): number {
    const leftLength = this.lengthOf(left);
    const rightLength = this.lengthOf(right);
    const same = Math.min(shared, leftLength, rightLength);
    const leftStart = this.offsetOf(left);
    const rightStart = this.offsetOf(right);
    const { bytes } = this;
    return compareBytes(
      bytes,
      leftStart + same,
      leftStart + leftLength,
      bytes,
      rightStart + same,
      rightStart + rightLength,
    );
  }

  /**
   * Returns the length of the prefix that the keys at [start, end) of `order` have in common. The result is at least `known`, unless the
   * shortest key is shorter than that.
   */
  sharedLength(order: Uint32Array, start: number, end: number, known: number): number {
    const { bytes } = this;
    const first = order[start]!;
    const offset = this.offsetOf(first);
    let shared = this.lengthOf(first);
    for (let index = start + 1; index < end && shared >= known; index++) {
      const number = order[index]!;
      const otherOffset = this.offsetOf(number);
      shared = Math.min(shared, this.lengthOf(number));
      let at = known;
      while (at < shared && bytes[offset + at] === bytes[otherOffset + at]) at++;
      if (at < shared) shared = at;
    }
    return shared;
  }

  /** Returns four bytes of a key from offset `depth`, as a number with the same sort order. Bytes after the end of the key are zero. */
  wordAt(number: number, depth: number): number {
    const { bytes } = this;
    const at = this.offsetOf(number) + depth;
    const bytesLeft = this.lengthOf(number) - depth;
    let word = 0;
    for (let index = 0; index < 4; index++) word = (word << 8) | (index < bytesLeft ? bytes[at + index]! : 0);
    return word >>> 0;
  }

  #equals(address: number, packed: Int32Array, at: number): boolean {
    const { words } = this;
    const length = packed[at + PACKED_LENGTH]!;
    let difference = words[address + KEY_LENGTH]! ^ length;
    for (let word = wordsFor(length) - 1; word >= 0 && difference === 0; word--) {
      difference = words[address + KEY_WORDS + word]! ^ packed[at + PACKED_BYTES + word]!;
    }
    return difference === 0;
  }

  #add(packed: Int32Array, at: number): number {
    const length = packed[at + PACKED_LENGTH]!;
    const count = wordsFor(length);
    const address = this.#used;
    // An odd number of words is padded, so that the next record begins at an even offset.
    const end = address + KEY_WORDS + count + (count & 1);
    if (end >>> MEMORY_STEP_SHIFT !== address >>> MEMORY_STEP_SHIFT) requireMemory(4 << MEMORY_STEP_SHIFT, 4 * address);
    // At most two thirds of the slots are in use.
    if (end > this.words.length || this.count * 3 >= this.#slots.length * 2) this.#grow(end);
    const { words } = this;
    words[address + HASH] = packed[at + PACKED_HASH]!;
    words[address + KEY_LENGTH] = length;
    for (let word = 0; word < count; word++) words[address + KEY_WORDS + word] = packed[at + PACKED_BYTES + word]!;
    this.#addresses[this.count++] = address;
    this.#used = end;
    this.#enterInSlots(address);
    return address;
  }

  #enterInSlots(address: number): void {
    const slots = this.#slots;
    const mask = slots.length - 1;
    const hash = this.words[address + HASH]!;
    let slot = hash & mask;
    while (slots[slot] !== 0) slot = (slot + 1) & mask;
    // For a power of two, the negative value is the mask of all bits above the address.
    slots[slot] = (hash & -(this.words.length >>> 1)) | (address >>> 1);
  }

  /**
   * Grows the table for one more key, whose record ends at `end`. All slots are rebuilt, because a slot holds both an offset and part of
   * the hash, and larger offsets need more of its bits.
   */
  #grow(end: number): void {
    if (end > WORDS_MAX) {
      throw new EtcdOpsError('LIMIT_EXCEEDED', {
        message: 'The keys cannot be indexed, because together they take more than 8 GiB of memory',
      });
    }
    if (end > this.words.length) {
      requireMemory(4 * this.#used, 4 * this.#used);
      const larger = new Int32Array(roundUpToPowerOfTwo(end));
      larger.set(this.words.subarray(0, this.#used));
      freeBuffer(this.bytes);
      this.words = larger;
      this.doubles = new Float64Array(larger.buffer);
      this.bytes = Buffer.from(larger.buffer);
    }
    const slots = Math.max(this.#slots.length, roundUpToPowerOfTwo((this.count + 1) * 1.5));
    const addresses = this.#addresses.subarray(0, this.count);
    this.forgetSlots();
    requireMemory(4 * slots + addresses.byteLength, 4 * this.#used);
    this.#slots = new Int32Array(slots);
    if (slots > this.#addresses.length) (this.#addresses = new Int32Array(slots)).set(addresses);
    for (const address of addresses) this.#enterInSlots(address);
  }
}

function roundUpToPowerOfTwo(number: number): number {
  return 2 ** Math.ceil(Math.log2(number));
}
