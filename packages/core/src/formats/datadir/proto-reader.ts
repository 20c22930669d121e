import protobuf from 'protobufjs/minimal.js';

const VARINT_BYTES_MAX = 10;

/** One field of a protobuf message. A varint is represented as a bigint, and a length-delimited field as a view of the message's bytes. */
export interface ProtoField {
  field: number;
  value: bigint | Buffer;
}

/** Thrown for bytes that are not a protobuf message; callers convert it to their own error code. */
export class ProtoError extends Error {
  override readonly name = 'ProtoError';
}

/** Reads the fields of a message of varints and length-delimited fields. Every length is checked against the remaining bytes. */
export function readProto(bytes: Buffer): ProtoField[] {
  const fields: ProtoField[] = [];
  const reader = protobuf.Reader.create(bytes);
  while (reader.pos < reader.len) {
    const tag = Number(readVarint(reader));
    // A tag holds the field number, of at most 29 bits, above a wire type of 3 bits. Type 0 is a varint, and type 2 is length-delimited.
    const field = Math.floor(tag / 8);
    const wireType = tag % 8;
    if (field === 0 || field > 0x1fff_ffff) {
      throw new ProtoError(`field number ${field} at byte ${reader.pos} is invalid`);
    }
    if (wireType === 0) {
      fields.push({ field, value: readVarint(reader) });
    } else if (wireType === 2) {
      // `Reader.bytes` is not used, because it ignores all but the low 32 bits of a length.
      const length = readVarint(reader);
      if (length > reader.len - reader.pos) {
        throw new ProtoError(`field ${field} of ${length} bytes extends past the end of the message`);
      }
      fields.push({ field, value: bytes.subarray(reader.pos, reader.skip(Number(length)).pos) });
    } else {
      throw new ProtoError(`field ${field} has the unexpected wire type ${wireType}`);
    }
  }
  return fields;
}

/** The fields of a protobuf message, by field number. A repeated or unexpected field is an error. */
export class ProtoMessage {
  readonly #fields = new Map<number, bigint | Buffer>();

  constructor(bytes: Buffer, expectedFields: readonly number[]) {
    for (const { field, value } of readProto(bytes)) {
      if (!expectedFields.includes(field)) throw new ProtoError(`unexpected field ${field}`);
      if (this.#fields.has(field)) throw new ProtoError(`field ${field} occurs twice`);
      this.#fields.set(field, value);
    }
  }

  /** Returns an unsigned number, or 0 if the field is missing. etcd 3.7 omits unset fields, whereas older versions write them as zero. */
  varint(field: number): bigint {
    const value = this.#fields.get(field) ?? 0n;
    if (typeof value !== 'bigint') throw new ProtoError(`field ${field} is not a number`);
    return value;
  }

  /** Returns an unsigned number of at most 2^53, 0 when the field is missing. */
  number(field: number): number {
    const value = this.varint(field);
    if (value > BigInt(Number.MAX_SAFE_INTEGER)) throw new ProtoError(`field ${field} is ${value}, more than 2^53`);
    return Number(value);
  }

  optionalBytes(field: number): Buffer | undefined {
    const value = this.#fields.get(field);
    if (typeof value === 'bigint') throw new ProtoError(`field ${field} is not a byte string`);
    return value;
  }

  bytes(field: number): Buffer {
    const value = this.optionalBytes(field);
    if (value === undefined) throw new ProtoError(`field ${field} is missing`);
    return value;
  }
}

function readVarint(reader: protobuf.Reader): bigint {
  const start = reader.pos;
  try {
    const { low, high } = reader.uint64();
    // protobufjs 7 accepts a number that is cut off after three or four bytes, and drops the bits after the 64th.
    const lastByteMax = reader.pos - start === VARINT_BYTES_MAX ? 1 : 0x7f;
    if ((reader.buf[reader.pos - 1] ?? Infinity) <= lastByteMax) {
      return high === 0 ? BigInt(low >>> 0) : (BigInt(high >>> 0) << 32n) | BigInt(low >>> 0);
    }
  } catch {
    // The error below also covers what protobufjs refuses.
  }
  throw new ProtoError(`a number at byte ${start} extends past the end of the message, or has more than 64 bits`);
}
