import { WIRE_BYTES, WIRE_VARINT } from './byte-reader.ts';

/** The longest varint: ten groups of seven bits. */
const VARINT_BYTES_MAX = 10;
/** The largest number that JavaScript's bitwise operators leave unchanged. */
const INT32_MAX = 0x7fff_ffff;

/** Maximum overhead of a field in bytes, for its tag and length. */
export const FIELD_BYTES_MAX = 2 * VARINT_BYTES_MAX;

/**
 * Writes a protobuf message backwards, from its end to its beginning. The length of a nested message is then already known when it must be
 * written, so every byte is copied only once, into one buffer. Fields with the value zero are omitted, as in proto3.
 */
export class BackwardWriter {
  readonly #bytes: Buffer;
  #start: number;

  /** @param capacity at least the size of the message. */
  constructor(capacity: number) {
    this.#bytes = Buffer.allocUnsafe(capacity);
    this.#start = capacity;
  }

  /** The offset at which the written bytes currently begin. Pass it to `enclose` later as the end of a nested message. */
  get start(): number {
    return this.#start;
  }

  /** A varint field. Negative values are int64 and take 10 bytes. */
  integer(field: number, value: number | bigint): void {
    if (value === 0 || value === 0n) return;
    this.#varint(value);
    this.#varint((field << 3) | WIRE_VARINT);
  }

  bytes(field: number, value: Uint8Array): void {
    if (value.length === 0) return;
    const end = this.#start;
    this.#start -= value.length;
    this.#bytes.set(value, this.#start);
    this.enclose(field, end);
  }

  /** Wraps everything that was written since `end` in a field, even if that content is empty. */
  enclose(field: number, end: number): void {
    this.#varint(end - this.#start);
    this.#varint((field << 3) | WIRE_BYTES);
  }

  finish(): Buffer {
    return this.#bytes.subarray(this.#start);
  }

  #varint(value: number | bigint): void {
    const bytes = this.#bytes;
    if (typeof value === 'bigint' || value < 0 || value > INT32_MAX) return this.#longVarint(BigInt(value));
    // Count the bytes first, so that the groups of seven bits can be written forwards. The top bit marks that another byte follows.
    let length = 1;
    for (let rest = value >>> 7; rest > 0; rest >>>= 7) length++;
    let at = (this.#start -= length);
    let rest = value;
    for (; rest > 0x7f; rest >>>= 7) bytes[at++] = (rest & 0x7f) | 0x80;
    bytes[at] = rest;
  }

  /** Writes a varint that does not fit into 31 bits. A negative value is written as its 64-bit two's complement. */
  #longVarint(value: bigint): void {
    const groups: number[] = [];
    for (let rest = BigInt.asUintN(64, value); groups.length === 0 || rest > 0n; rest >>= 7n) {
      groups.push(Number(rest & 0x7fn) | 0x80);
    }
    groups[groups.length - 1]! &= 0x7f;
    this.#start -= groups.length;
    this.#bytes.set(groups, this.#start);
  }
}
