import { expect, test } from 'vitest';
import { hasDeletionTimestamp } from './object-lifecycle.ts';
import { mayBeMarked, objectFormOf } from './peek-object.ts';

function field(number: number, ...parts: (Buffer | string)[]): Buffer {
  const bytes = Buffer.concat(parts.map((part) => Buffer.from(part)));
  const length = bytes.length < 128 ? [bytes.length] : [(bytes.length & 0x7f) | 0x80, bytes.length >> 7];
  return Buffer.concat([Buffer.of((number << 3) | 2, ...length), bytes]);
}

test.each([true, false])('the quick test for a deletionTimestamp agrees with the decoder (%s)', (isMarked) => {
  const generation = Buffer.of(7 << 3, 0x81, 0x01);
  const mark = isMarked ? [field(9, Buffer.of(8, 1))] : [];
  const metadata = field(
    1,
    field(1, 'n'.repeat(200)),
    field(5, 'uid'),
    generation,
    ...mark,
    field(11, 'deletionTimestamp'),
  );
  const envelope = [field(1, field(1, 'v1'), field(2, 'Pod')), field(2, metadata, field(9, 'other'))];
  const value = Buffer.concat([Buffer.from('k8s\0'), ...envelope]);
  const row = Buffer.concat([Buffer.from('before'), value, Buffer.from('after')]);
  const span = [row, 6, 6 + value.length] as const;
  expect([objectFormOf(...span), mayBeMarked(...span, 'protobuf')]).toEqual(['protobuf', isMarked]);
  expect(hasDeletionTimestamp(value)).toBe(isMarked);
});

test.each(['', 'k8s', '{"uri":"/"}', 'kind'])('%j is no object', (text) => {
  expect(objectFormOf(Buffer.from(`${text}\0`), 0, text.length)).toBeUndefined();
});
