import { endianness } from 'node:os';

/**
 * A user key in 32-bit words, so that it is hashed, compared and copied four bytes at a time:
 *
 *     hash | length in bytes | the bytes, filled up with zeros
 */
export const PACKED_HASH = 0;
export const PACKED_LENGTH = 1;
export const PACKED_BYTES = 2;

const IS_LITTLE_ENDIAN = endianness() === 'LE';

/** Returns the number of 32-bit words that are needed for this many bytes. */
export function wordsFor(bytes: number): number {
  return (bytes + 3) >>> 2;
}

/** Packs the key at [start, end) of `source` into `words` at position `at`. Returns the position after the packed key. */
export function packKey(source: DataView, start: number, end: number, words: Int32Array, at: number): number {
  let hash = end - start;
  let to = at + PACKED_BYTES;
  let from = start;
  for (; from + 4 <= end; from += 4) {
    const word = source.getInt32(from, IS_LITTLE_ENDIAN);
    words[to++] = word;
    hash = mix(hash ^ word);
  }
  let rest = 0;
  for (let index = 0; from + index < end; index++) {
    rest |= source.getUint8(from + index) << (8 * (IS_LITTLE_ENDIAN ? index : 3 - index));
  }
  if (from < end) words[to++] = rest;
  words[at + PACKED_HASH] = mix(mix(hash ^ rest));
  words[at + PACKED_LENGTH] = end - start;
  return to;
}

function mix(value: number): number {
  const product = Math.imul(value ^ (value >>> 16), 0x21f0_aaad);
  return product ^ (product >>> 15);
}
