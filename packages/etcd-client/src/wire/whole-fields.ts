import { WIRE_BYTES, WIRE_VARINT } from './byte-reader.ts';

/**
 * Returns the length of the complete fields at the start of a partly received protobuf message. Splitting there gives two valid messages,
 * so a large response can be decoded while it arrives. The scan stops at a field that is neither a varint nor length-delimited. etcd never
 * sends such a field.
 */
export function wholeFieldsLength(bytes: Buffer, available: number): number {
  let position = 0;
  /** Reads a varint, or returns Infinity if it has not arrived completely. */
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
