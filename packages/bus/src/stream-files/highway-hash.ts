/**
 * HighwayHash with a result of 64 bits, which nats-server uses as the checksum of a stored message. The algorithm is described in "Fast
 * keyed hash/pseudo-random function using SIMD multiply and permute" (Alakuijala, Cox and Wassenberg), and is defined by
 * github.com/google/highwayhash.
 *
 * The state is four vectors of four 64-bit lanes. Each lane is kept as two 32-bit words, the low word first, because BigInt is too slow for
 * a gigabyte of messages.
 */
const PACKET_BYTES = 32;
const WORDS = 8;
const [V0, V1, MUL0, MUL1] = [0, WORDS, 2 * WORDS, 3 * WORDS];
const MULTIPLIERS = [
  0xfe4cce2f, 0xdbe6d5d5, 0x299f31d0, 0xa4093822, 0x03707344, 0x13198a2e, 0x85a308d3, 0x243f6a88, 0xcb0ef593,
  0x3bd39e10, 0xb5f18a8c, 0xc0acf169, 0x34e90c6c, 0xbe5466cf, 0x38d01377, 0x452821e6,
];
const FINAL_ROUNDS = 4;

const state = new Uint32Array(4 * WORDS);
const packet = new Uint32Array(WORDS);

/** Returns the hash as 8 bytes in little-endian order. The key has 32 bytes. */
export function highwayHash64(key: Buffer, data: Buffer): Buffer {
  state.set(MULTIPLIERS, MUL0);
  for (let word = 0; word < WORDS; word++) {
    state[V0 + word] = state[MUL0 + word]! ^ key.readUInt32LE(4 * word);
    state[V1 + word] = state[MUL1 + word]! ^ key.readUInt32LE(4 * (word ^ 1));
  }
  const fullPacketBytes = data.length - (data.length % PACKET_BYTES);
  absorb(data.subarray(0, fullPacketBytes));
  if (fullPacketBytes < data.length) absorbRest(data.subarray(fullPacketBytes));
  for (let round = 0; round < FINAL_ROUNDS; round++) {
    // This swaps the halves of the vector, and the words of each lane.
    for (let word = 0; word < WORDS; word++) packet[word] = state[V0 + (word ^ 5)]!;
    mix();
  }
  for (const vector of [V1, MUL0, MUL1]) add(V0, state[vector]!, state[vector + 1]!);
  const hash = Buffer.allocUnsafe(8);
  hash.writeUInt32LE(state[V0]!, 0);
  hash.writeUInt32LE(state[V0 + 1]!, 4);
  return hash;
}

function absorb(packets: Buffer): void {
  const view = new DataView(packets.buffer, packets.byteOffset, packets.length);
  for (let at = 0; at < packets.length; at += PACKET_BYTES) {
    for (let word = 0; word < WORDS; word++) packet[word] = view.getUint32(at + 4 * word, true);
    mix();
  }
}

function absorbRest(rest: Buffer): void {
  const { length } = rest;
  for (let lane = 0; lane < WORDS; lane += 2) add(V0 + lane, length, length);
  for (let at = V1; at < V1 + WORDS; at++) state[at] = (state[at]! << length) | (state[at]! >>> (32 - length));
  const padded = Buffer.alloc(PACKET_BYTES);
  const lastBytes = rest.subarray(rest.copy(padded, 0, 0, length & ~3));
  if (length >= 16) rest.copy(padded, PACKET_BYTES - 4, length - 4);
  else if (lastBytes.length > 0) padded.set([lastBytes[0]!, lastBytes[lastBytes.length >> 1]!, lastBytes.at(-1)!], 16);
  absorb(padded);
}

function mix(): void {
  for (let lane = 0; lane < WORDS; lane += 2) {
    add(V1 + lane, state[MUL0 + lane]!, state[MUL0 + lane + 1]!);
    add(V1 + lane, packet[lane]!, packet[lane + 1]!);
    xorProduct(MUL0 + lane, state[V1 + lane]!, state[V0 + lane + 1]!);
    add(V0 + lane, state[MUL1 + lane]!, state[MUL1 + lane + 1]!);
    xorProduct(MUL1 + lane, state[V0 + lane]!, state[V1 + lane + 1]!);
  }
  addShuffled(V0, V1);
  addShuffled(V0 + 4, V1 + 4);
  addShuffled(V1, V0);
  addShuffled(V1 + 4, V0 + 4);
}

function add(lane: number, low: number, high: number): void {
  const sum = state[lane]! + (low >>> 0);
  state[lane] = sum;
  state[lane + 1] = state[lane + 1]! + high + (sum > 0xffffffff ? 1 : 0);
}

function xorProduct(lane: number, left: number, right: number): void {
  const low = Math.imul(left, right) >>> 0;
  state[lane] = state[lane]! ^ low;
  // The floating-point product is off by less than 2^12, so rounding gives the exact high word.
  state[lane + 1] = state[lane + 1]! ^ ((left * right - low) / 2 ** 32 + 0.5);
}

/** Adds two lanes to two others, with their bytes in the order 3 12 2 5 14 1 15 0 11 4 10 13 9 6 8 7 (the "zipper merge"). */
function addShuffled(to: number, from: number): void {
  const a = state[from]!;
  const b = state[from + 1]!;
  const c = state[from + 2]!;
  const d = state[from + 3]!;
  add(
    to,
    (a >>> 24) | ((d & 0xff) << 8) | (a & 0xff0000) | ((b & 0xff00) << 16),
    ((d >>> 16) & 0xff) | (a & 0xff00) | ((d >>> 24) << 16) | (a << 24),
  );
  add(
    to + 2,
    (c >>> 24) | ((b & 0xff) << 8) | (c & 0xff0000) | ((d & 0xff00) << 16),
    ((c >>> 8) & 0xff) | ((b >>> 8) & 0xff00) | ((c & 0xff) << 16) | (b & 0xff000000),
  );
}
