import protobuf from 'protobufjs/minimal.js';
import { WIRE_BYTES, WIRE_VARINT } from './byte-reader.ts';

/** Writes a protobuf message field by field; fields of value zero are left out, as proto3 does. */
export class ByteWriter {
  readonly #writer = protobuf.Writer.create();

  /** A varint field. Negative values are int64 and take 10 bytes. */
  integer(field: number, value: number | bigint | boolean): this {
    const bits = BigInt.asUintN(64, BigInt(value));
    if (bits === 0n) return this;
    // protobufjs takes a 64-bit number as two halves, and would write a bigint as 0.
    const halves = { low: Number(bits & 0xffff_ffffn), high: Number(bits >> 32n), unsigned: true };
    this.#writer.uint32((field << 3) | WIRE_VARINT).uint64(halves);
    return this;
  }

  bytes(field: number, value: Uint8Array | string): this {
    return value.length === 0 ? this : this.message(field, typeof value === 'string' ? Buffer.from(value) : value);
  }

  /** A sub-message, which is written even when it is empty. */
  message(field: number, value: Uint8Array): this {
    this.#writer.uint32((field << 3) | WIRE_BYTES).bytes(value);
    return this;
  }

  finish(): Buffer {
    return this.#writer.finish() as Buffer;
  }
}
