import fc from 'fast-check';
import { expect, test } from 'vitest';
import { ProtoError, readProto } from './proto-reader.ts';
import { ProtoWriter } from './proto-writer.ts';

test('every 64-bit number is read as it was written', () => {
  fc.assert(
    fc.property(fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }), (value) => {
      expect(readProto(new ProtoWriter().varint(1, value).finish())).toEqual([{ field: 1, value }]);
    }),
  );
});

test('a zero and an empty byte string are written', () => {
  expect(new ProtoWriter().varint(1, 0).bytes(2, Buffer.alloc(0)).finish().toString('hex')).toBe('08001200');
});

test.for([
  ...Array.from({ length: 11 }, (_, bytes) => [`a number cut off after ${bytes} bytes`, `08${'80'.repeat(bytes)}`]),
  ['a number of 65 bits', `08${'80'.repeat(9)}02`],
  ['a length of 2^32 + 1', '0a818080801000'],
  ['a tag of 2^32 + 8', '888080801000'],
])('%s is refused', ([, hex]) => {
  expect(() => readProto(Buffer.from(hex!, 'hex'))).toThrow(ProtoError);
});
