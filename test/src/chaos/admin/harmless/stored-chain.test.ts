import { expect, test } from 'vitest';
import { StoredChain } from './stored-chain.ts';

const FULL = 'prod/t1/full/10-1.db.zst.age';
const MANIFEST = `${FULL}.json`;
const DELTA = 'prod/t1/delta/11-15-2.delta.age';
const OTHERS = ['prod/t1/delta/02-04-1.delta.age', 'prod/t1/delta/16-20-3.delta.age', 'prod-2/t1/full/99-1.db.json'];

function storeOf(keys: string[]) {
  const sizes = new Map(keys.map((key) => [key, 100]));
  const chain = new StoredChain('prod', {
    keys: () => [...sizes.keys()].toSorted(),
    object: (key) => (sizes.has(key) ? { body: new Uint8Array(sizes.get(key)!) } : undefined),
  });
  return { sizes, chain };
}

test('a cluster without a first backup has no broken chain', () => {
  expect(storeOf([FULL]).chain.read()).toEqual({ storedRevision: 0, isChainBroken: false, hasCutFull: false });
});

test.for<[string, (sizes: Map<string, number>) => unknown]>([
  ['a deleted delta', (sizes) => sizes.delete(DELTA)],
  ['a deleted full snapshot', (sizes) => sizes.delete(FULL)],
  ['a deleted manifest', (sizes) => sizes.delete(MANIFEST)],
  ['a cut full snapshot', (sizes) => sizes.set(FULL, 50)],
])('%s breaks the chain until the next full snapshot', ([, damage]) => {
  const { sizes, chain } = storeOf([FULL, MANIFEST, DELTA, ...OTHERS]);
  expect(chain.read()).toEqual({ storedRevision: 20, isChainBroken: false, hasCutFull: false });
  damage(sizes);
  expect(chain.read().isChainBroken).toBe(true);
  sizes.set('prod/t1/full/21-4.db', 70).set('prod/t1/full/21-4.db.json', 1);
  expect(chain.read()).toEqual({ storedRevision: 21, isChainBroken: false, hasCutFull: sizes.get(FULL) === 50 });
});
