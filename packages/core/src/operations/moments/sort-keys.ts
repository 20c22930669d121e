import { requireMemory } from '../../disk/require-memory.ts';
import type { Yielder } from '../../base/yielding.ts';
import type { UserKeys } from './user-keys.ts';

/** Keys are sorted by this many bytes at a time. A sort value has 64 bits: these bytes in one half, and the key's number in the other. */
const WORD_BYTES = 4;
/** Up to this number of keys, insertion sort is faster. */
const INSERTION_SORT_MAX = 12;
/** The index of the 32-bit word that holds the upper half of a 64-bit number. It depends on the processor's byte order. */
const UPPER = new Uint32Array(new BigUint64Array([1n]).buffer)[0] === 1 ? 1 : 0;
const LOWER = 1 - UPPER;
/** The number of keys that are handled between two pauses. */
const STEP_KEYS = 100_000;

/**
 * A group of keys, at the positions [start, end) of the array `order`. The keys have the same first `shared` bytes. A key that is shorter
 * than that is treated as padded with zeros.
 */
interface Group {
  start: number;
  end: number;
  shared: number;
}

/**
 * Returns the numbers of all keys in bytewise order, which is etcd's order. Keys in etcd share long prefixes. So each group of keys skips
 * its common prefix, is sorted by its next eight bytes, and is then split into smaller groups. This is fast because 64-bit numbers are
 * sorted by native code.
 */
export function sortKeys(keys: UserKeys): Uint32Array {
  const steps = sortInSteps(keys);
  for (let step = steps.next(); ; step = steps.next()) if (step.done === true) return step.value;
}

/** Works like `sortKeys`, but yields to the event loop. Sorting millions of keys outlasts the timeouts of requests and health probes. */
export async function sortKeysYielding(keys: UserKeys, yielder: Yielder): Promise<Uint32Array> {
  const steps = sortInSteps(keys);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done === true) return step.value;
    await yielder.turn();
  }
}

function* sortInSteps(keys: UserKeys): Generator<void, Uint32Array, void> {
  let handled = 0;
  const isStepOver = (count: number): boolean => {
    handled += count;
    if (handled < STEP_KEYS) return false;
    handled = 0;
    return true;
  };
  // The three arrays below have this size together.
  requireMemory(16 * keys.count, 0);
  const order = new Uint32Array(keys.count);
  for (let index = 0; index < order.length; index++) order[index] = index;
  const sorted = new BigUint64Array(keys.count);
  const halves = new Uint32Array(sorted.buffer);
  // Read the next four bytes of each key together with the first four. Reading them later, in sorted order, would miss the CPU cache for
  // every key.
  const secondWords = new Uint32Array(keys.count);
  // An explicit stack replaces recursion, because long keys could exceed the maximum call depth.
  const groups: Group[] = [{ start: 0, end: order.length, shared: 0 }];
  for (let group = groups.pop(); group !== undefined; group = groups.pop()) {
    const { start, end, shared } = group;
    if (isStepOver(end - start)) yield;
    if (end - start <= INSERTION_SORT_MAX) {
      insertionSort(keys, order, group);
      continue;
    }
    // A common prefix below `shared` means that some keys are shorter than it. They sort first, and the rest is tried again.
    const depth = keys.sharedLength(order, start, end, shared);
    if (depth < shared) {
      groups.push({ start: moveShortKeysFirst(keys, order, group), end, shared });
      continue;
    }
    // Sort by the first four bytes after the common prefix.
    for (let index = start; index < end; index++) {
      if (isStepOver(1)) yield;
      const keyNumber = order[index]!;
      halves[index * 2 + UPPER] = keys.wordAt(keyNumber, depth);
      halves[index * 2 + LOWER] = keyNumber;
      secondWords[keyNumber] = keys.wordAt(keyNumber, depth + WORD_BYTES);
    }
    sorted.subarray(start, end).sort();
    // Sort each range of equal values by the next four bytes. Keys that are still equal form a new group.
    for (let from = start, to = 0; from < end; from = to) {
      to = endOfEqual(halves, from, end);
      if (isStepOver(to - from)) yield;
      if (to - from === 1) continue;
      for (let index = from; index < to; index++) {
        halves[index * 2 + UPPER] = secondWords[halves[index * 2 + LOWER]!]!;
      }
      sorted.subarray(from, to).sort();
      for (let first = from, last = 0; first < to; first = last) {
        last = endOfEqual(halves, first, to);
        if (last - first > 1) groups.push({ start: first, end: last, shared: depth + WORD_BYTES * 2 });
      }
    }
    for (let index = start; index < end; index++) order[index] = halves[index * 2 + LOWER]!;
  }
  return order;
}

/** Returns the end of the range of entries that have the same four key bytes as the entry at `first`. */
function endOfEqual(halves: Uint32Array, first: number, end: number): number {
  const word = halves[first * 2 + UPPER];
  let index = first + 1;
  while (index < end && halves[index * 2 + UPPER] === word) index++;
  return index;
}

/**
 * Moves the keys that are shorter than `shared` to the group's start, in order. There are at most eight such keys. Returns where the others
 * begin.
 */
function moveShortKeysFirst(keys: UserKeys, order: Uint32Array, { start, end, shared }: Group): number {
  let shortEnd = start;
  for (let index = start; index < end; index++) {
    const number = order[index]!;
    if (keys.lengthOf(number) >= shared) continue;
    order[index] = order[shortEnd]!;
    order[shortEnd++] = number;
  }
  insertionSort(keys, order, { start, end: shortEnd, shared });
  return shortEnd;
}

function insertionSort(keys: UserKeys, order: Uint32Array, { start, end, shared }: Group): void {
  for (let index = start + 1; index < end; index++) {
    const moving = order[index]!;
    let position = index;
    for (; position > start && keys.compare(order[position - 1]!, moving, shared) > 0; position--) {
      order[position] = order[position - 1]!;
    }
    order[position] = moving;
  }
}
