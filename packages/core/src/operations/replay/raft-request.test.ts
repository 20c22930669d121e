import fc from 'fast-check';
import { expect, test } from 'vitest';
import { isEtcdOpsError } from '../../base/errors.ts';
import { ProtoWriter } from '../../formats/datadir/proto-writer.ts';
import { covers, mergeSpans, spanOf, type KeySpan } from '../../formats/mvcc/key-span.ts';
import { decodeRaftRequest } from './raft-request.ts';

const seed = 20_261_220;

test('any bytes give a request or an error that names the damage', () => {
  const put = new ProtoWriter().bytes(1, Buffer.from('key')).bytes(2, Buffer.from('value')).finish();
  const request = new ProtoWriter().varint(1, 7).bytes(4, put).finish();
  expect(decodeRaftRequest(request)).toMatchObject({ kind: 'put', key: 'key', value: Buffer.from('value') });
  const mutated = fc
    .tuple(fc.nat(request.length - 1), fc.nat(255), fc.nat(request.length))
    .map(([at, byte, length]) => {
      const bytes = Buffer.from(request);
      bytes[at] = byte;
      return bytes.subarray(0, length);
    });
  const property = fc.property(fc.oneof(mutated, fc.uint8Array({ maxLength: 60 })), (bytes) => {
    try {
      expect(decodeRaftRequest(bytes).kind).toMatch(/^[a-z]+$/);
    } catch (error) {
      expect(isEtcdOpsError(error, 'MVCC_DAMAGED'), String(error)).toBe(true);
    }
  });
  fc.assert(property, { seed, numRuns: 2_000 });
});

test('a request of the old API changes no key of the new one', () => {
  const bytes = new ProtoWriter().varint(1, 7).bytes(2, Buffer.from('PUT')).bytes(3, Buffer.from('/0/version'));
  expect(decodeRaftRequest(bytes.bytes(4, Buffer.from('3.5.0')).finish())).toMatchObject({ kind: 'none' });
});

test('merged spans contain the same keys, without gaps', () => {
  const key = fc.string({ unit: fc.constantFrom('a', 'b', 'c'), minLength: 1, maxLength: 3 });
  const span = fc.tuple(key, fc.oneof(key, fc.constantFrom('', '\0'))).map(([from, end]) => spanOf(from, end));
  const contains = ({ from, to }: KeySpan, wanted: string): boolean =>
    wanted >= from && (to === undefined || wanted < to);
  const property = fc.property(fc.array(span, { maxLength: 6 }), key, (spans, wanted) => {
    const merged = mergeSpans(spans);
    const expected = spans.some((one) => contains(one, wanted));
    expect(merged.some((one) => contains(one, wanted))).toBe(expected);
    expect(covers(merged, spanOf(wanted, ''))).toBe(expected);
    for (const [index, { to }] of merged.slice(0, -1).entries()) expect(to! < merged[index + 1]!.from).toBe(true);
  });
  fc.assert(property, { seed, numRuns: 2_000 });
});
