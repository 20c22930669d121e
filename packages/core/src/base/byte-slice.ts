/**
 * A reusable view of the bytes [start, end) of a buffer. Its owner moves it from one database row to the next, because allocating a view
 * for each of a million rows would slow down garbage collection. The contents are valid only until the view is moved.
 */
export class ByteSlice {
  bytes: Buffer = Buffer.alloc(0);
  start = 0;
  end = 0;

  static of(bytes: Uint8Array): ByteSlice {
    return new ByteSlice().move(asBuffer(bytes), 0, bytes.length);
  }

  get length(): number {
    return this.end - this.start;
  }

  move(bytes: Buffer, start: number, end: number): this {
    this.bytes = bytes;
    this.start = start;
    this.end = end;
    return this;
  }

  copyTo(target: Uint8Array, offset: number): void {
    this.bytes.copy(target, offset, this.start, this.end);
  }

  /** Returns a separate view, which stays valid as long as the buffer. */
  view(): Buffer {
    return this.bytes.subarray(this.start, this.end);
  }
}

/** Returns the same bytes as a Buffer, without a copy. */
export function asBuffer(bytes: Uint8Array): Buffer {
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
}
