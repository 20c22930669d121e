import { WIRE_BYTES, WIRE_VARINT } from './byte-reader.ts';

/**
 * Returns how many bytes at the beginning of an incomplete protobuf message are whole fields. Those are a message of their own, and so is
 * the rest. Stops at a field of another type than number or bytes: etcd sends none, and the reader of the rest judges it.
 */
export function wholeFieldsLength(bytes: Buffer, available: number): number {
  let position = 0;
  /** Infinity for a number that has not arrived completely. */
  const number = (): number => {
    for (let value = 0, scale = 1; position < available; scale *= 0x80) {
      const byte = bytes[position++]!;
      value += (byte & 0x7f) * scale;
      if (byte < 0x80) return value;
    }
    return Infinity;
  };
  for (;;) {
    const start = position;
    const wireType = number() % 8;
    const value = number();
    if (wireType === WIRE_BYTES) position += value;
    const isWhole = wireType === WIRE_BYTES ? position <= available : wireType === WIRE_VARINT && value < Infinity;
    if (!isWhole) return start;
  }
}
