import { WIRE_BYTES, WIRE_VARINT } from './byte-reader.ts';

/**
 * Returns the length of the complete fields at the start of a partly received protobuf message. Splitting there gives two valid messages,
 * so a large response can be decoded while it arrives. Stops at any wire type other than varint or length-delimited, which etcd never
 * sends.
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
