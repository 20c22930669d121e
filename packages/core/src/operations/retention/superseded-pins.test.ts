import { expect, test } from 'vitest';
import type { Inventory } from '../../repository/inventory.ts';
import type { PinRecord } from '../../repository/retention-records.ts';
import { fullEntry, inventoryOf, type SampleFull } from '../../repository/testing/repository-samples.ts';
import { supersededPins } from './superseded-pins.ts';

const DAY_MS = 86_400_000;
const START_MS = Date.parse('2026-01-01T00:00:00.000Z');

/** One fork each day: the state of timeline n is pinned when timeline n + 1 begins. */
function forked(keys: readonly (number | undefined)[], { newestKeys = 100, isManual = false } = {}): Inventory {
  const fullOf = (index: number, count: number | undefined): SampleFull => ({
    revision: 10,
    timeline: index + 1,
    createdAtMs: START_MS + index * DAY_MS,
    manifest: count === undefined ? {} : { keys: count },
  });
  const pinned = keys.map((count, index) => fullOf(index, count));
  const pins = pinned.map((full, index) => {
    const record: PinRecord = {
      version: 1,
      kind: 'pin',
      id: `1795154400000-${String(index).padStart(8, '0')}`,
      cluster: 'prod',
      timeline: index + 1,
      revision: 10,
      full: fullEntry(full).key,
      reason: 'Last state',
      createdAt: new Date(START_MS + (index + 1) * DAY_MS).toISOString(),
      ...(isManual ? {} : { endedBy: index + 2 }),
    };
    return { key: `pin-${index}`, modifiedAtMs: 0, record };
  });
  const inventory = inventoryOf([...pinned, fullOf(keys.length, newestKeys)], []);
  return { ...inventory, retention: { pins, holds: [], marks: [], damaged: [] } };
}

const days = (count: number, keys = 100): number[] => Array.from({ length: count }, () => keys);

test('of the pins that forks left, the newest ten and the younger ones stay', () => {
  expect(supersededPins(forked(days(10)))).toEqual([]);
  expect(supersededPins(forked(days(30)))).toEqual([]);
  // The newest full snapshot is from day 40.
  expect(supersededPins(forked(days(40))).toSorted()).toEqual(Array.from({ length: 10 }, (_, index) => `pin-${index}`));
});

test('a state with many more keys than the newest backup stays, and so does one whose keys were not counted', () => {
  const keys = [900, 201, 200, undefined, ...days(40)];
  expect(supersededPins(forked(keys))).not.toContain('pin-0');
  expect(supersededPins(forked(keys))).not.toContain('pin-1');
  expect(supersededPins(forked(keys))).toContain('pin-2');
  expect(supersededPins(forked(keys))).not.toContain('pin-3');
  expect(supersededPins(forked(days(60), { newestKeys: 0 }))).toEqual([]);
});

test('a full from a clock that was far ahead does not make the pins old', () => {
  const inventory = forked(days(30));
  inventory.timelines[0]!.fulls[0]!.createdAtMs += 365 * DAY_MS;
  expect(supersededPins(inventory)).toEqual([]);
});

test('pins made by users stay', () => {
  expect(supersededPins(forked(days(60), { isManual: true }))).toEqual([]);
});
