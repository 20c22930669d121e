import { expect, test } from 'vitest';
import type { DeltaEntry } from '../inventory.ts';
import { findOverlaps, findRivals, rivalsAt, supersededDeltas, type Overlap } from './overlaps.ts';
import { inventoryOf, minute } from '../testing/repository-samples.ts';

/** `3-5` was captured in minute 5, and `3-5@9` in minute 9. */
function deltasOf(text: string): DeltaEntry[] {
  const names = text.split(' ').map((word) => {
    const [first, last, at = last] = word.split(/[-@]/).map(Number) as [number, number, number?];
    return { first, last, lastObservedMs: minute(at) };
  });
  return inventoryOf([], names).timelines[0]!.deltas;
}

const textOf = (deltas: readonly DeltaEntry[]): string => deltas.map(({ first, last }) => `${first}-${last}`).join(' ');
const pairsOf = (pairs: readonly Overlap[]): string => pairs.map(textOf).join(', ');

test.for([
  { what: 'neighbours', deltas: '1-2 3-4', rivals: '', replaced: '' },
  { what: 'one shared revision', deltas: '1-3 3-4', rivals: '1-3 3-4', replaced: '' },
  { what: 'a merge', deltas: '1-2 3-4 5-5 1-5 6-7', rivals: '', replaced: '1-2 3-4 5-5' },
  { what: 'a merge of a merge', deltas: '1-2 3-4 5-6 3-6 1-6', rivals: '', replaced: '1-2 3-4 3-6 5-6' },
  { what: "a clone's larger delta", deltas: '1-2 3-4 5-6 1-6@9', rivals: '1-2 1-6, 1-6 3-4, 1-6 5-6', replaced: '' },
  { what: "a clone's delta around a merge", deltas: '2-4 3-4 1-6', rivals: '1-6 3-4', replaced: '' },
  { what: 'rivals inside a merge', deltas: '1-2 2-3 4-6 1-6', rivals: '1-2 2-3', replaced: '4-6' },
  { what: 'a delta that was captured after a merge', deltas: '1-2@9 4-6 1-6', rivals: '', replaced: '4-6' },
])('only a merge replaces deltas, and never rivals: $what', ({ deltas: text, rivals, replaced }) => {
  const deltas = deltasOf(text);
  const superseded = supersededDeltas(deltas, () => true);
  expect(pairsOf(findRivals(deltas))).toBe(rivals);
  expect(textOf(deltas.filter(({ key }) => superseded.has(key)))).toBe(replaced);
  expect(supersededDeltas(deltas, () => false).size).toBe(0);
});

test.for([
  { deltas: '1-2 3-4 1-4', from: 1, to: 4, compared: '' },
  { deltas: '3-4 1-4', from: 1, to: 4, compared: '1-4 3-4' },
  { deltas: '1-3 3-5', from: 3, to: 3, compared: '1-3 3-5' },
  { deltas: '1-3 3-5', from: 1, to: 2, compared: '' },
  { deltas: '1-3 3-5', from: 4, to: 5, compared: '' },
])('a reader of $from to $to in $deltas compares $compared', ({ deltas, compared, ...span }) => {
  expect(pairsOf(findOverlaps(deltasOf(deltas).toReversed(), span))).toBe(compared);
});

test('rivals belong to a full only if both have its revision', () => {
  const rivals = findRivals(deltasOf('1-4 3-6'));
  expect([2, 3, 4, 5].map((revision) => rivalsAt(rivals, revision).length)).toEqual([0, 2, 2, 0]);
});
