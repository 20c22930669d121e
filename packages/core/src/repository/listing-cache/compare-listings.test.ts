import { expect, test } from 'vitest';
import { retentionRecordKey } from '../keys/retention-key.ts';
import { deltaEntry, fullEntry, SAMPLE_CLUSTER as cluster } from '../testing/repository-samples.ts';
import { compareListings } from './compare-listings.ts';

/** A word is a delta such as `1-4`, a `full`, a `mark` or a `pin`. With `*` it has another size, and with `!` a later date. */
function listingOf(words: string) {
  return (words.match(/\S+/g) ?? []).map((word) => {
    const name = word.replace(/[*!]/, '');
    return { key: keyOf(name), bytes: word.endsWith('*') ? 2 : 1, modifiedAtMs: word.endsWith('!') ? 2 : 1 };
  });
}

function keyOf(name: string): string {
  if (name === 'full') return fullEntry({ revision: 1 }).key;
  if (name === 'mark' || name === 'pin') {
    return retentionRecordKey({ kind: name, cluster, id: '1795154400000-0000000a' });
  }
  const [first, last] = name.split('-').map(Number);
  return deltaEntry({ first: first!, last: last! }).key;
}

test.for([
  ['1-2 3-4', '1-2 3-4', '', false, false],
  ['1-2 3-4', '1-2 3-4 5-6 7-9', '', false, false],
  ['1-2 3-4', '1-2 1-4 3-4', '', false, false],
  ['1-2 3-4', '1-2 3-4 6-7', '', false, true],
  ['1-2 3-4', '1-2 3-4 3-6', '', false, true],
  ['1-2 3-4', '1-2 2-4 3-4', '', false, true],
  ['1-2 3-4', '1-2', '3-4', true, true],
  ['1-2 3-4', '1-2 3-4*', '3-4', true, true],
  ['1-2 3-4', '1-2 3-4!', '3-4', true, true],
  ['', 'full', '', false, true],
  ['full', '', 'full', true, true],
  ['mark', '', 'mark', true, false],
  ['pin', 'mark', 'pin', false, false],
] as const)('from "%s" to "%s", "%s" is gone', ([before, now, gone, hasRemovals, isUnusual]) => {
  expect(compareListings(listingOf(before), listingOf(now))).toEqual({
    gone: listingOf(gone).map(({ key }) => key),
    hasRemovals,
    isUnusual,
  });
});
