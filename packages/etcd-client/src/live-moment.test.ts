import type { Etcd3, IRangeRequest } from 'etcd3';
import { expect, test } from 'vitest';
import { LiveMoment } from './live-moment.ts';

const KEYS = 200_000;
const names = Array.from({ length: KEYS }, (_, index) => `/t/${String(index).padStart(6, '0')}`);
names.push('/t\xff', '/u', 'z');

function firstAtLeast(wanted: string): number {
  let [low, high] = [0, names.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (names[middle]! < wanted) low = middle + 1;
    else high = middle;
  }
  return low;
}

/** Answers like etcd, which counts all keys up to the end of the range for each page. */
function countingEtcd(counted: { keys: number }): Etcd3 {
  const range = async ({ key, range_end: end, limit }: IRangeRequest) => {
    const from = firstAtLeast(key!.toString('latin1'));
    const to = end!.equals(Buffer.alloc(1)) ? names.length : firstAtLeast(end!.toString('latin1'));
    const count = to - from;
    counted.keys += count;
    const page = names.slice(from, from + Math.min(count, Number(limit)));
    const facts = { create_revision: '1', mod_revision: '1', version: '1', lease: '0', value: Buffer.alloc(0) };
    const kvs = page.map((name) => ({ key: Buffer.from(name, 'latin1'), ...facts }));
    return { kvs, count: String(count), more: count > kvs.length };
  };
  return { kv: { range } } as unknown as Etcd3;
}

test('reads each key once, without letting etcd count all keys for each page', async () => {
  const counted = { keys: 0 };
  const facts = { source: 'a test', revision: 9, compactRevision: 1, leasesUnknown: [], warnings: [] };
  const moment = new LiveMoment(countingEtcd(counted), facts);
  let found = 0;
  for await (const { key } of moment.keys()) if (key.toString('latin1') === names[found]) found++;
  expect(found).toBe(names.length);
  // 40 pages, each counted to the end, would be 4 million.
  expect(counted.keys).toBeLessThan(2_000_000);
});
