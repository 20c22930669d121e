import fc from 'fast-check';
import { expect, test } from 'vitest';
import { compressed, frameOf } from '../testing/index.ts';
import { decompress } from './compression.ts';
import { hasDeletionTimestamp } from './object-lifecycle.ts';
import { mayBeMarked } from './peek-object.ts';
import { readStoredObject } from './read-stored-object.ts';

const PLAIN = Buffer.from('{"kind":"ConfigMap","apiVersion":"v1"}'.padEnd(100));
const FRAME = compressed(PLAIN);
const BODY = FRAME.subarray(9);
const LIMIT = 1_507_328;

test.for([
  ['ends inside its header', FRAME.subarray(0, 8)],
  ['is damaged: its checksum does not match', FRAME.subarray(0, -1)],
  ['has the unknown algorithm 2', frameOf(2, BODY)],
  ['declares no valid length', frameOf(1, Buffer.of())],
  ['declares no valid length', compressed(Buffer.of())],
  ['declares no valid length', frameOf(1, Buffer.of(128 + 100, 0, ...BODY.subarray(1)))],
  [`declares ${LIMIT + 1} bytes, more than the limit of ${LIMIT}`, compressed(Buffer.alloc(LIMIT + 1))],
  ['holds more than its declared 99 bytes', compressed(PLAIN, 99)],
  ['holds more than its declared 99 bytes', compressed(Buffer.alloc(4 * LIMIT), 99)],
  ['holds fewer than its declared 101 bytes', compressed(PLAIN, 101)],
  ['has a damaged DEFLATE stream', frameOf(1, BODY.subarray(0, -2))],
  ['has bytes after its end', frameOf(1, Buffer.of(...BODY, 0))],
  ['holds another compressed value', compressed(FRAME)],
] as const)('a frame is refused that %s', ([cause, frame]) => {
  expect(readStoredObject(frame)).toMatchObject({ form: 'unreadable', problem: `its compressed value ${cause}` });
});

test.for([1, 127, 128, 16_384, LIMIT])('a value of %i bytes passes', (length) => {
  expect(decompress(compressed(Buffer.alloc(length)))).toHaveLength(length);
});

test('no flipped bit and no cut gives an object', () => {
  const damaged = [FRAME, frameOf(0, PLAIN)].flatMap((frame) =>
    [...frame].flatMap((byte, at) => [
      frame.subarray(0, at),
      ...Array.from({ length: 8 }, (_, bit) => frame.with(at, byte ^ (1 << bit))),
    ]),
  );
  expect(new Set(damaged.map((one) => readStoredObject(one).form))).toEqual(new Set(['unreadable']));
});

test('damage behind a correct checksum gives a cause or the declared length, and no reader throws', () => {
  const damage = fc.property(fc.nat(BODY.length), fc.nat(4), fc.uint8Array({ maxLength: 6 }), (at, lost, added) => {
    const frame = frameOf(1, Buffer.concat([BODY.subarray(0, at), added, BODY.subarray(at + lost)]));
    const content = decompress(frame);
    const isSound = Buffer.isBuffer(content)
      ? content.length % 128 === frame[9]! % 128
      : readStoredObject(frame).form === 'unreadable';
    const marks = [mayBeMarked(frame, 0, frame.length, 'compressed'), hasDeletionTimestamp(frame)];
    expect([isSound, marks]).toEqual([true, [false, false]]);
  });
  fc.assert(damage, { numRuns: 1_000 });
});
