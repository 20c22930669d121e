const VARINT_BYTES_MAX = 10;
const UINT64_MAX = 0xffff_ffff_ffff_ffffn;
/** Maximum size of a message. The raft metadata of a new cluster is far smaller. */
const PROTO_MESSAGE_BYTES_MAX = 16 * 1024 * 1024;

/**
 * Writes one protobuf message, field by field in the order of the calls. It supports only varints and length-delimited fields, which is all
 * that etcd's raft files need. A field with the value zero is written and not omitted, as in etcd's gogo proto2 messages.
 */
export class ProtoWriter {
  readonly #parts: Buffer[] = [];
  #bytes = 0;

  varint(field: number, value: bigint | number): this {
    this.#push(encodeVarint(field << 3));
    this.#push(encodeVarint(value));
    return this;
  }

  bytes(field: number, value: Uint8Array): this {
    this.#push(encodeVarint((field << 3) | 2));
    this.#push(encodeVarint(value.length));
    this.#push(value);
    return this;
  }

  finish(): Buffer {
    return Buffer.concat(this.#parts, this.#bytes);
  }

  #push(part: Uint8Array): void {
    this.#bytes += part.length;
    if (this.#bytes > PROTO_MESSAGE_BYTES_MAX) {
      throw new RangeError(`A protobuf message must not be larger than ${PROTO_MESSAGE_BYTES_MAX} bytes`);
    }
    this.#parts.push(Buffer.from(part.buffer, part.byteOffset, part.length));
  }
}

function encodeVarint(value: bigint | number): Buffer {
  let rest = BigInt(value);
  if (rest < 0n || rest > UINT64_MAX) throw new RangeError(`${value} is not an unsigned 64-bit number`);
  const bytes = Buffer.allocUnsafe(VARINT_BYTES_MAX);
  let length = 0;
  while (rest > 0x7fn) {
    bytes[length++] = Number(rest & 0x7fn) | 0x80;
    rest >>= 7n;
  }
  bytes[length++] = Number(rest);
  return bytes.subarray(0, length);
}
