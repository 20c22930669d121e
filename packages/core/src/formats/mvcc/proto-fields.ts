import { ProtoScanner } from './key-value.ts';

/** The varint fields of a message by field number; the last one wins if a number occurs more than once. */
export function numbersOf(bytes: Uint8Array): Record<number, bigint> {
  const numbers: Record<number, bigint> = {};
  const scanner = new ProtoScanner(bytes);
  while (scanner.nextField()) {
    if (scanner.tag % 8 === 0) numbers[scanner.tag / 8] = scanner.takeBigInt();
    else scanner.skip();
  }
  return numbers;
}

/** The length-delimited fields of a message by field number. */
export function bytesOf(bytes: Uint8Array): Record<number, Uint8Array> {
  const blobs: Record<number, Uint8Array> = {};
  const scanner = new ProtoScanner(bytes);
  while (scanner.nextField()) {
    if (scanner.tag % 8 === 2) blobs[(scanner.tag - 2) / 8] = scanner.takeBytes();
    else scanner.skip();
  }
  return blobs;
}
