/** The protobuf tag of field 1 with a length prefix: `1 << 3 | 2`. */
const KEY_TAG = 0x0a;

/**
 * Locates the user key in a stored mvccpb.KeyValue without decoding or copying it. etcd writes the key (field 1) first. An invalid KeyValue
 * gives an empty key.
 */
export class UserKey {
  start = 0;
  end = 0;

  /** Sets this object's `start` and `end` to the key of the KeyValue at [start, end) of `bytes`. */
  find(bytes: Uint8Array, start: number, end: number): void {
    this.start = start;
    this.end = start;
    if (start >= end || bytes[start] !== KEY_TAG) return;
    let offset = start + 1;
    let length = 0;
    // Decode the key's length, a varint of at most 4 bytes. Its last byte is below 0x80, and the key follows it.
    for (let shift = 0; offset < end && shift < 28; shift += 7) {
      const byte = bytes[offset++]!;
      length |= (byte & 0x7f) << shift;
      if (byte >= 0x80) continue;
      if (offset + length > end) return;
      this.start = offset;
      this.end = offset + length;
      return;
    }
  }

  startsWith(bytes: Uint8Array, wanted: Uint8Array): boolean {
    if (this.end - this.start < wanted.length) return false;
    for (let index = 0; index < wanted.length; index++) {
      if (bytes[this.start + index] !== wanted[index]) return false;
    }
    return true;
  }

  equals(bytes: Uint8Array, wanted: Uint8Array): boolean {
    return this.end - this.start === wanted.length && this.startsWith(bytes, wanted);
  }
}
