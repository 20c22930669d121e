import { EtcdOpsError } from '@etcd-ops/core';

export const WIRE_VARINT = 0;
export const WIRE_FIXED64 = 1;
export const WIRE_BYTES = 2;
export const WIRE_FIXED32 = 5;

const VARINT_BYTES_MAX = 10;

/**
 * Reads protobuf fields from one message. Every length is checked against the remaining bytes before it is used, so malformed bytes cause
 * ETCD_FAILED and never a read outside the message. A reader can be reused for the next message (`reset`).
 */
export class ByteReader {
  bytes: Buffer;
  position: number;
  end: number;

  constructor(bytes: Buffer) {
    this.bytes = bytes;
    this.position = 0;
    this.end = bytes.length;
  }

  reset(bytes: Buffer): void {
    this.bytes = bytes;
    this.position = 0;
    this.end = bytes.length;
  }

  get done(): boolean {
    return this.position >= this.end;
  }

  /** A field's tag: field number << 3 | wire type. */
  tag(): number {
    const tag = this.number();
    // A tag below 8 would have the field number 0, which does not exist.
    if (tag < 8 || tag > 0xffff_ffff) throw malformed(`${tag} is not a field tag`);
    return tag;
  }

  /** Reads a varint from 0 to 2^53 - 1. A larger or negative value is treated as malformed. */
  number(): number {
    const { bytes } = this;
    let { position } = this;
    if (position >= this.end) throw malformed('it ends inside a number');
    let byte = bytes[position++]!;
    if (byte < 0x80) {
      this.position = position;
      return byte;
    }
    let value = byte & 0x7f;
    // Each byte adds seven bits, lowest first, and its top bit says that another follows. Multiplying avoids the 32-bit limit of `<<`.
    for (let scale = 0x80, length = 1; length < 8; length++, scale *= 0x80) {
      if (position >= this.end) throw malformed('it ends inside a number');
      byte = bytes[position++]!;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) {
        if (value > Number.MAX_SAFE_INTEGER) throw malformed('a number is larger than 2^53');
        this.position = position;
        return value;
      }
    }
    throw malformed('a number is larger than 2^53 or negative');
  }

  /** An int64 that must be within +-(2^53 - 1), such as a watch id or a compact revision. */
  signedNumber(): number {
    const value = this.int64();
    const number = Number(value);
    if (!Number.isSafeInteger(number)) throw malformed(`the number ${value} is outside +-2^53`);
    return number;
  }

  int64(): bigint {
    return BigInt.asIntN(64, this.uint64());
  }

  uint64(): bigint {
    let low = 0;
    let high = 0;
    for (let length = 0; length < VARINT_BYTES_MAX; length++) {
      if (this.position >= this.end) throw malformed('it ends inside a number');
      const byte = this.bytes[this.position++]!;
      // Collect the first 35 bits of the varint in `low`, and the next 35 in `high`. A JavaScript number holds 35 bits exactly.
      if (length < 5) low += (byte & 0x7f) * 0x80 ** length;
      else high += (byte & 0x7f) * 0x80 ** (length - 5);
      if (byte < 0x80) return BigInt.asUintN(64, BigInt(low) + (BigInt(high) << 35n));
    }
    throw malformed('a number is longer than 10 bytes');
  }

  boolean(): boolean {
    return this.uint64() !== 0n;
  }

  /** Reads the length of the bytes that follow, and checks that all of them are there. */
  length(): number {
    const length = this.number();
    if (length > this.end - this.position) {
      throw malformed(`a field declares ${length} bytes, but only ${this.end - this.position} are left`);
    }
    return length;
  }

  /** Returns the field's bytes without copying them. */
  view(): Buffer {
    const length = this.length();
    const start = this.position;
    this.position = start + length;
    return this.bytes.subarray(start, this.position);
  }

  text(): string {
    return this.view().toString('utf8');
  }

  /** Skips a length-delimited field: its length prefix, and then that many bytes. */
  skipBytesField(): void {
    const length = this.length();
    this.position += length;
  }

  /** Skips the value of a field. The lowest three bits of its tag are the wire type. */
  skip(tag: number): void {
    switch (tag & 7) {
      case WIRE_VARINT:
        this.uint64();
        return;
      case WIRE_FIXED64:
        this.#skipBytes(8);
        return;
      case WIRE_BYTES:
        this.skipBytesField();
        return;
      case WIRE_FIXED32:
        this.#skipBytes(4);
        return;
      default:
        throw malformed(`${tag & 7} is not a wire type`);
    }
  }

  #skipBytes(count: number): void {
    if (count > this.end - this.position) throw malformed('it ends inside a fixed-width number');
    this.position += count;
  }
}

export function malformed(rule: string): EtcdOpsError {
  return new EtcdOpsError('ETCD_FAILED', { message: `A message from etcd is malformed: ${rule}` });
}

/**
 * Calls `visit` for each field, and skips the value if `visit` has not read it. An unread value is recognised by the unchanged position,
 * because every value has at least one byte.
 */
export function forEachField(bytes: Buffer, visit: (field: number, reader: ByteReader) => void): void {
  const reader = new ByteReader(bytes);
  while (!reader.done) {
    const tag = reader.tag();
    const start = reader.position;
    visit(tag >>> 3, reader);
    if (reader.position === start) reader.skip(tag);
  }
}
