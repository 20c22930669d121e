import protobuf from 'protobufjs/minimal.js';

const UINT64_MAX = 0xffff_ffff_ffff_ffffn;
/** Maximum size of a message. The raft metadata of a new cluster is far smaller. */
const PROTO_MESSAGE_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Writes one protobuf message, field by field in the order of the calls. It supports only varints and length-delimited fields, which is all
 * that etcd's raft files need. A field with the value zero is written and not omitted, as in etcd's gogo proto2 messages.
 */
export class ProtoWriter {
  readonly #writer = protobuf.Writer.create();

  varint(field: number, value: bigint | number): this {
    const bits = BigInt(value);
    if (bits < 0n || bits > UINT64_MAX) throw new RangeError(`${value} is not an unsigned 64-bit number`);
    // protobufjs takes a 64-bit number as two halves, and would write a bigint as 0.
    this.#writer
      .uint32(field << 3)
      .uint64({ low: Number(bits & 0xffff_ffffn), high: Number(bits >> 32n), unsigned: true });
    return this;
  }

  bytes(field: number, value: Uint8Array): this {
    this.#writer.uint32((field << 3) | 2).bytes(value);
    return this;
  }

  finish(): Buffer {
    if (this.#writer.len > PROTO_MESSAGE_BYTES_MAX) {
      throw new RangeError(`A protobuf message must not be larger than ${PROTO_MESSAGE_BYTES_MAX} bytes`);
    }
    return this.#writer.finish() as Buffer;
  }
}
