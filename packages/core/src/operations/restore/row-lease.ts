/**
 * Returns the lease ID of a stored KeyValue, or 0n if it has none (mvccpb.KeyValue: 1 key, 2 create, 3 mod, 4 version, 5 value, 6 lease).
 * It scans millions of values, so it skips fields instead of decoding them. An invalid KeyValue also gives 0n instead of an error, so
 * that the restore copies it unchanged and leaves it to etcd to handle.
 */
export function leaseOfRow(bytes: Buffer, start: number, end: number): bigint {
  let offset = start;
  while (offset < end) {
    const tag = bytes[offset++]!;
    if (tag === LEASE_TAG) return readLease(bytes, offset, end);
    const wireType = tag & 7;
    if (wireType === 0) {
      // A varint: skip its bytes. All but the last have the high bit set.
      while (offset < end && bytes[offset]! >= 0x80) offset++;
      offset++;
    } else if (wireType === 2) {
      // Bytes with a length prefix: read the length, a varint of at most 6 bytes, and skip that many bytes.
      let length = 0;
      let scale = 1;
      let byte: number;
      do {
        if (offset >= end) return 0n;
        byte = bytes[offset++]!;
        length += (byte & 0x7f) * scale;
        scale *= 128;
      } while (byte >= 0x80 && scale < 2 ** 42);
      offset += length;
    } else {
      // A KeyValue has no fields of other wire types.
      return 0n;
    }
  }
  return 0n;
}

/** The protobuf tag of field 6 as a varint: `6 << 3`. */
const LEASE_TAG = 0x30;

/** Decodes a varint of at most 10 bytes as an int64. Returns 0n if it does not end. */
function readLease(bytes: Buffer, start: number, end: number): bigint {
  let value = 0n;
  for (let offset = start, shift = 0n; offset < end && shift < 70n; offset++, shift += 7n) {
    const byte = bytes[offset]!;
    value |= BigInt(byte & 0x7f) << shift;
    if (byte < 0x80) return BigInt.asIntN(64, value);
  }
  return 0n;
}
