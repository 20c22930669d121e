import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import type { LeaseRecord } from '../../formats/mvcc/lease-record.ts';
import { LeaseIndex, planLeases, type LeasePlanInput } from './lease-plan.ts';
import { leaseOfRow } from './row-lease.ts';

const record = (
  id: bigint,
  askedAtRevision: number,
  source: LeaseRecord['source'],
  grantedTtlSeconds = 0,
): LeaseRecord => ({
  id,
  askedAtRevision,
  source,
  grantedTtlSeconds,
});

type Input = Omit<LeasePlanInput, 'leaseIndex'> & { revision: number; fullRevision: number; records: LeaseRecord[] };

function plan({ revision = 100, fullRevision = 1, base = new Map(), records = [], ...input }: Partial<Input>): {
  ttls: [bigint, number][];
  kept: number;
  fromDeltas: number;
  unknown: bigint[];
} {
  const leaseIndex = new LeaseIndex({ revision, fullRevision, ofFull: base });
  leaseIndex.add(records);
  const { ttlSeconds, ...rest } = planLeases({
    base,
    leaseIndex,
    referenced: new Map(),
    unknownTtlSeconds: 60,
    ...input,
  });
  return { ttls: [...ttlSeconds], ...rest };
}

describe('planLeases', () => {
  test('keeps the leases of the full', () => {
    expect(plan({ base: new Map([[7n, 30]]) })).toEqual({ ttls: [[7n, 30]], kept: 1, fromDeltas: 0, unknown: [] });
  });

  test('drops a lease that was gone by the revision, but not one that ended later', () => {
    expect(plan({ base: new Map([[7n, 30]]), records: [record(7n, 100, 'gone')] }).ttls).toEqual([]);
    expect(plan({ base: new Map([[7n, 30]]), records: [record(7n, 101, 'gone')] }).ttls).toEqual([[7n, 30]]);
  });

  test('a lease granted again with its old id has its new TTL', () => {
    const base = new Map([[7n, 30]]);
    const records = [record(7n, 50, 'gone'), record(7n, 61, 'ttl', 90)];
    expect(plan({ base, records, referenced: new Map([[7n, 60]]) }).ttls).toEqual([[7n, 90]]);
    expect(plan({ base, records: [record(7n, 50, 'gone')], referenced: new Map([[7n, 60]]) }).ttls).toEqual([[7n, 30]]);
    expect(plan({ base, records, referenced: new Map(), revision: 55 }).ttls).toEqual([]);
  });

  test('prefers the leases of the full to all earlier records, including those in a merged delta', () => {
    const base = new Map([[7n, 5_000]]);
    const before = [record(7n, 10, 'ttl', 100), record(7n, 20, 'gone'), record(8n, 10, 'ttl', 100)];
    const expected = { ttls: [[7n, 5_000]], kept: 1, fromDeltas: 0, unknown: [] };
    expect(plan({ base, fullRevision: 50, records: before })).toEqual(expected);
    expect(plan({ base, fullRevision: 50, records: before.slice(0, 1) })).toEqual(expected);
    // Lease records from after the full snapshot are used as usual. An earlier record is used only if there is no other.
    expect(plan({ base, fullRevision: 50, records: [...before, record(7n, 60, 'gone')] }).ttls).toEqual([]);
    expect(plan({ base, fullRevision: 50, records: before, referenced: new Map([[8n, 70]]) }).ttls).toEqual([
      [7n, 5_000],
      [8n, 100],
    ]);
  });

  test('a referenced lease gets a TTL that was learned later, or the assumed one', () => {
    const referenced = new Map([
      [1n, 90],
      [2n, 91],
      [-3n, 92],
    ]);
    expect(plan({ referenced, records: [record(1n, 120, 'ttl', 11), record(2n, 95, 'unknown')] })).toEqual({
      ttls: [
        [1n, 11],
        [2n, 60],
        [-3n, 60],
      ],
      kept: 0,
      fromDeltas: 1,
      unknown: [2n, -3n],
    });
  });

  test('keeps a lease without keys if it was known by the revision', () => {
    expect(plan({ records: [record(5n, 100, 'file', 20), record(6n, 101, 'ttl', 20)] }).ttls).toEqual([[5n, 20]]);
  });
});

test('the index does not grow with leases that ended before the compaction', () => {
  const base = new Map([[1n, 30]]);
  const leaseIndex = new LeaseIndex({ revision: 1e6, fullRevision: 1, ofFull: base });
  // Lease 1 is in the full snapshot and ends. Lease 2 ends and is granted again. Lease 3 remains.
  leaseIndex.add([record(1n, 2, 'gone'), record(2n, 2, 'gone'), record(2n, 3, 'ttl', 20), record(3n, 3, 'ttl', 40)]);
  let sizeMax = 0;
  for (let at = 10; at < 100_000; at++) {
    leaseIndex.add([record(BigInt(at), at, 'ttl', 5), record(BigInt(at), at + 1, 'gone')]);
    leaseIndex.compactedAt(at);
    sizeMax = Math.max(sizeMax, leaseIndex.facts.size);
  }
  expect(sizeMax).toBeLessThan(20_000);
  const { ttlSeconds } = planLeases({
    base,
    leaseIndex,
    referenced: new Map([[99_999n, 99_999]]),
    unknownTtlSeconds: 60,
  });
  expect([...ttlSeconds]).toEqual([
    [2n, 20],
    [3n, 40],
  ]);
});

describe('leaseOfRow', () => {
  test('reads the lease of a KeyValue with an arbitrary key and value', () => {
    fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 300 }),
        fc.uint8Array({ maxLength: 300 }),
        fc.nat(),
        fc.bigInt({ min: -(2n ** 63n), max: 2n ** 63n - 1n }),
        (key, value, revision, lease) => {
          const row = Buffer.concat([
            Buffer.from([0x0a, ...varint(BigInt(key.length))]),
            key,
            Buffer.from([0x10, ...varint(BigInt(revision)), 0x18, ...varint(BigInt(revision)), 0x20, 1]),
            value.length === 0
              ? Buffer.alloc(0)
              : Buffer.concat([Buffer.from([0x2a, ...varint(BigInt(value.length))]), value]),
            lease === 0n ? Buffer.alloc(0) : Buffer.from([0x30, ...varint(BigInt.asUintN(64, lease))]),
          ]);
          const padded = Buffer.concat([Buffer.from('x'), row, Buffer.from([0x30, 1])]);
          expect(leaseOfRow(padded, 1, 1 + row.length)).toBe(lease);
        },
      ),
    );
  });

  test('terminates for bytes that are not a KeyValue', () => {
    fc.assert(
      fc.property(
        fc.uint8Array({ maxLength: 64 }),
        (bytes) => typeof leaseOfRow(Buffer.from(bytes), 0, bytes.length) === 'bigint',
      ),
    );
    expect(leaseOfRow(Buffer.alloc(0), 0, 0)).toBe(0n);
  });
});

function varint(value: bigint): number[] {
  const bytes: number[] = [];
  for (; value > 127n; value >>= 7n) bytes.push(Number(value & 127n) | 128);
  return [...bytes, Number(value)];
}
