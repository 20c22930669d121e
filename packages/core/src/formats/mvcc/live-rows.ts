import { requireMemory } from '../../disk/require-memory.ts';
import { KeyHash } from './key-table.ts';

/**
 * The table has one record for each key, and allocates the records in large chunks of memory. A record's address counts units of 8 bytes.
 * Its upper bits select the chunk, and its lower 17 bits are the position within the chunk.
 */
const UNIT_BYTES = 8;
const CHUNK_SHIFT = 17;
const CHUNK_UNITS = 1 << CHUNK_SHIFT;
/** A record is `position f64 | row bytes u32 | key bytes u32 | key`. In `words`, the two sizes are at `unit * 2 + 2` and `+ 3`. */
const HEADER_UNITS = 2;
/**
 * Records of up to this many units are allocated with their exact size. Larger records are rounded up to one of eight sizes for each power
 * of two, so that freed records are likely to be reused.
 */
const EXACT_UNITS_MAX = 32;
const INITIAL_SLOTS = 1024;
/** Each slot of the hash table has two 32-bit words: the address of a record plus 1 (or 0 for a free slot), and the hash of the key. */
const SLOT_WORDS = 2;

/** Three views of the same memory. */
interface Chunk {
  bytes: Uint8Array;
  words: Uint32Array;
  doubles: Float64Array;
}

/** Where the bytes of a key are in a buffer. */
export interface KeySpan {
  start: number;
  end: number;
}

/**
 * Tracks the newest MVCC row of each live key while rows are read in revision order. These are the rows that a compaction keeps. It is a
 * hash table in typed arrays, which needs at most 50 bytes plus the key's length for each live key, and reuses the memory of deleted keys.
 * Keys are compared by their bytes, because a hash collision would drop a live key.
 */
export class LiveRows {
  /** Number of live keys. */
  size = 0;
  /** The total size of the rows (newest versions) of all live keys. */
  bytes = 0;
  #slots = new Uint32Array(INITIAL_SLOTS * SLOT_WORDS);
  readonly #hash = new KeyHash();
  readonly #chunks: Chunk[] = [];
  /** The units used in the last chunk. It starts as full, so that the first record allocates a chunk. */
  #usedUnits = CHUNK_UNITS;
  /** The free lists by record size. Each entry is the address + 1 of a free record, whose first word links to the next one. */
  readonly #freeLists = new Map<number, number>();

  /** Records a new version of a key. `position` identifies that version in the caller's input, and `rowBytes` is its size. */
  put(buffer: Uint8Array, key: KeySpan, position: number, rowBytes: number): void {
    let slot = this.#find(buffer, key);
    if (this.#slots[slot] === 0) slot = this.#insert(buffer, key, slot);
    const address = this.#slots[slot]! - 1;
    const { words, doubles } = this.#chunks[address >>> CHUNK_SHIFT]!;
    const unit = address & (CHUNK_UNITS - 1);
    this.bytes += rowBytes - words[unit * 2 + 2]!;
    doubles[unit] = position;
    words[unit * 2 + 2] = rowBytes;
  }

  delete(buffer: Uint8Array, key: KeySpan): void {
    const slot = this.#find(buffer, key);
    if (this.#slots[slot] === 0) return;
    const address = this.#slots[slot]! - 1;
    const { words } = this.#chunks[address >>> CHUNK_SHIFT]!;
    const word = (address & (CHUNK_UNITS - 1)) * 2;
    const units = recordUnits(key.end - key.start);
    this.bytes -= words[word + 2]!;
    this.size--;
    // Put the record at the front of the free list for its size.
    words[word] = this.#freeLists.get(units) ?? 0;
    this.#freeLists.set(units, address + 1);
    this.#vacate(slot);
  }

  /** Returns the `position` of each live key's newest version, in ascending order. */
  positions(): Float64Array {
    const positions = new Float64Array(this.size);
    let count = 0;
    for (let slot = 0; slot < this.#slots.length; slot += SLOT_WORDS) {
      const address = this.#slots[slot]! - 1;
      if (address >= 0) {
        positions[count++] = this.#chunks[address >>> CHUNK_SHIFT]!.doubles[address & (CHUNK_UNITS - 1)]!;
      }
    }
    return positions.sort();
  }

  /** Returns the hash table slot of the key. If the key is absent, returns the free slot where it would be inserted. */
  #find(buffer: Uint8Array, key: KeySpan): number {
    this.#hash.update(buffer, key.start, key.end);
    const hash = this.#hash.low;
    const slots = this.#slots;
    const mask = slots.length - 1;
    let slot = (hash * SLOT_WORDS) & mask;
    while (slots[slot] !== 0 && (slots[slot + 1] !== hash || !this.#hasKeyAt(slots[slot]! - 1, buffer, key))) {
      slot = (slot + SLOT_WORDS) & mask;
    }
    return slot;
  }

  #hasKeyAt(address: number, buffer: Uint8Array, { start, end }: KeySpan): boolean {
    const { bytes, words } = this.#chunks[address >>> CHUNK_SHIFT]!;
    const unit = address & (CHUNK_UNITS - 1);
    if (words[unit * 2 + 3] !== end - start) return false;
    for (let from = start, at = (unit + HEADER_UNITS) * UNIT_BYTES; from < end; from++, at++) {
      if (bytes[at] !== buffer[from]) return false;
    }
    return true;
  }

  /** Inserts a key that the preceding call of `#find` did not find, and returns its slot. */
  #insert(buffer: Uint8Array, key: KeySpan, freeSlot: number): number {
    let slot = freeSlot;
    // At most four fifths of the slots are used.
    if ((this.size + 1) * SLOT_WORDS * 5 > this.#slots.length * 4) {
      this.#grow();
      slot = this.#find(buffer, key);
    }
    const address = this.#allocate(recordUnits(key.end - key.start));
    const { bytes, words } = this.#chunks[address >>> CHUNK_SHIFT]!;
    const unit = address & (CHUNK_UNITS - 1);
    words[unit * 2 + 2] = 0;
    words[unit * 2 + 3] = key.end - key.start;
    for (let from = key.start, at = (unit + HEADER_UNITS) * UNIT_BYTES; from < key.end; from++, at++) {
      bytes[at] = buffer[from]!;
    }
    this.#slots[slot] = address + 1;
    this.#slots[slot + 1] = this.#hash.low;
    this.size++;
    return slot;
  }

  /** Returns the address for a new record. It reuses a freed record of the same size if there is one. */
  #allocate(units: number): number {
    const freed = (this.#freeLists.get(units) ?? 0) - 1;
    if (freed >= 0) {
      this.#freeLists.set(units, this.#chunks[freed >>> CHUNK_SHIFT]!.words[(freed & (CHUNK_UNITS - 1)) * 2]!);
      return freed;
    }
    if (this.#usedUnits + units > CHUNK_UNITS) {
      requireMemory(CHUNK_UNITS * UNIT_BYTES, this.#chunks.length * CHUNK_UNITS * UNIT_BYTES);
      // A record that does not fit into a normal chunk gets a larger chunk of its own.
      const memory = new ArrayBuffer(Math.max(units, CHUNK_UNITS) * UNIT_BYTES);
      this.#chunks.push({
        bytes: new Uint8Array(memory),
        words: new Uint32Array(memory),
        doubles: new Float64Array(memory),
      });
      this.#usedUnits = 0;
    }
    const address = (this.#chunks.length - 1) * CHUNK_UNITS + this.#usedUnits;
    this.#usedUnits += units;
    return address;
  }

  /** Frees a slot, and moves later colliding entries back, so that no lookup stops at the hole. Source: Knuth, TAOCP 6.4, algorithm R. */
  #vacate(first: number): void {
    const slots = this.#slots;
    const mask = slots.length - 1;
    let hole = first;
    for (let slot = (hole + SLOT_WORDS) & mask; slots[slot] !== 0; slot = (slot + SLOT_WORDS) & mask) {
      const home = (slots[slot + 1]! * SLOT_WORDS) & mask;
      // An entry must stay if the slot that its hash selects lies after the hole.
      if (((slot - home) & mask) < ((slot - hole) & mask)) continue;
      slots[hole] = slots[slot]!;
      slots[hole + 1] = slots[slot + 1]!;
      hole = slot;
    }
    slots[hole] = 0;
  }

  #grow(): void {
    const old = this.#slots;
    requireMemory(2 * old.byteLength, old.byteLength);
    const slots = new Uint32Array(old.length * 2);
    const mask = slots.length - 1;
    for (let from = 0; from < old.length; from += SLOT_WORDS) {
      if (old[from] === 0) continue;
      let slot = (old[from + 1]! * SLOT_WORDS) & mask;
      while (slots[slot] !== 0) slot = (slot + SLOT_WORDS) & mask;
      slots[slot] = old[from]!;
      slots[slot + 1] = old[from + 1]!;
    }
    this.#slots = slots;
    // The old table is freed now, because the garbage collector would free it much later.
    old.buffer.transfer(0);
  }
}

function recordUnits(keyBytes: number): number {
  const units = HEADER_UNITS + Math.ceil(keyBytes / UNIT_BYTES);
  if (units <= EXACT_UNITS_MAX) return units;
  // The step is an eighth of the highest power of two in `units`.
  const step = 1 << (28 - Math.clz32(units));
  return Math.ceil(units / step) * step;
}
