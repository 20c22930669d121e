import { expect, test } from 'vitest';
import { Random } from '../../base/random.ts';
import { bufferBytes } from '../../base/testing/buffer-bytes.ts';
import { KeyHash } from './key-table.ts';
import { LiveRows } from './live-rows.ts';

const whole = (key: Buffer): { start: number; end: number } => ({ start: 0, end: key.length });

test('equals a map under random puts and deletions of keys of any length', () => {
  const random = new Random(27);
  const lengths = [0, 1, 7, 8, 9, 60, 240, 241, 300, 5_000];
  const keys = Array.from({ length: 4_000 }, (_, index) => Buffer.from(`${index}`.padEnd(lengths[index % 10]!, '/')));
  keys.push(Buffer.alloc(0), Buffer.alloc(1_200_000, 1), Buffer.alloc(1_200_000, 2));
  const live = new LiveRows();
  const model = new Map<Buffer, { position: number; bytes: number }>();
  for (let position = 0; position < 60_000; position++) {
    const key = keys[random.integer(0, keys.length - 1)]!;
    // The share of deletions changes, so that the table fills and empties.
    if (random.integer(0, 9) < (Math.floor(position / 10_000) % 2 === 0 ? 2 : 8)) {
      live.delete(key, whole(key));
      model.delete(key);
    } else {
      const bytes = random.integer(1, 10_000);
      live.put(key, whole(key), position, bytes);
      model.set(key, { position, bytes });
    }
    if (position % 5_000 !== 4_999) continue;
    const rows = [...model.values()];
    expect([...live.positions()]).toEqual(rows.map((row) => row.position).toSorted((left, right) => left - right));
    expect(live.bytes).toBe(rows.reduce((sum, { bytes }) => sum + bytes, 0));
  }
});

test('keeps two keys with the same hash apart', () => {
  const [first, second] = collidingKeys();
  const live = new LiveRows();
  live.put(first, whole(first), 1, 10);
  live.put(second, whole(second), 2, 10);
  expect([...live.positions()]).toEqual([1, 2]);
  live.delete(first, whole(first));
  expect([...live.positions()]).toEqual([2]);
});

test('memory follows the live keys, not all keys that ever existed', () => {
  const live = new LiveRows();
  const key = Buffer.alloc(200);
  const before = bufferBytes();
  for (let position = 0; position < 100_000; position++) {
    key.writeUInt32BE(position);
    live.put(key, whole(key), position, 1);
    key.writeUInt32BE(Math.max(0, position - 100));
    live.delete(key, whole(key));
  }
  expect(live.size).toBe(100);
  expect(bufferBytes() - before).toBeLessThan(5_000_000);
});

function collidingKeys(): [Buffer, Buffer] {
  const hash = new KeyHash();
  const seen = new Map<number, Buffer>();
  for (let number = 0; ; number++) {
    const key = Buffer.from(`/key/${String(number).padStart(8, '0')}`);
    hash.update(key, 0, key.length);
    const other = seen.get(hash.low);
    if (other !== undefined) return [other, key];
    seen.set(hash.low, key);
  }
}
