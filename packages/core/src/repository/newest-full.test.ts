import { expect, test } from 'vitest';
import type { FullEntry, TimelineInventory } from './inventory.ts';
import { newestFullOf } from './newest-full.ts';

function timeline(number: number, ...fulls: Pick<FullEntry, 'revision' | 'createdAtMs'>[]): TimelineInventory {
  return { timeline: number, fulls: fulls as FullEntry[], deltas: [] };
}

test('the newest full is the last by timeline and revision, whatever the clock said', () => {
  const first = timeline(1, { revision: 10, createdAtMs: 3_000 }, { revision: 20, createdAtMs: 2_000 });
  const second = timeline(2, { revision: 5, createdAtMs: 1_000 });
  expect(newestFullOf({ timelines: [first] })?.revision).toBe(20);
  expect(newestFullOf({ timelines: [first, second] })?.revision).toBe(5);
});

test('a timeline that has no full yet does not hide the one before it', () => {
  expect(newestFullOf({ timelines: [timeline(1, { revision: 10, createdAtMs: 0 }), timeline(2)] })?.revision).toBe(10);
  expect(newestFullOf({ timelines: [timeline(1)] })).toBeUndefined();
});
