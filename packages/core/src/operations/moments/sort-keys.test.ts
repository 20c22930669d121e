import { expect, test } from 'vitest';
import { Random } from '../../base/random.ts';
import { Yielder } from '../../base/yielding.ts';
import { sortKeys, sortKeysYielding } from './sort-keys.ts';
import { UserKeys } from './user-keys.ts';

/** Zeros, because shorter keys are filled up with them; few letters, so that keys share long beginnings. */
const LETTERS = [0, 0, 1, 0x2f, 0x61, 0xff];

test.each([
  { kind: 'short keys that are prefixes of one another', keys: 3_000, lengthMax: 9, prefix: '' },
  { kind: 'long keys below one prefix', keys: 5_000, lengthMax: 40, prefix: '/registry/pods/' },
  { kind: 'few keys', keys: 7, lengthMax: 3, prefix: '' },
  { kind: 'no key', keys: 0, lengthMax: 0, prefix: '' },
])('$kind come out in the order of bytes, each once', ({ keys: count, lengthMax, prefix }) => {
  const random = new Random(count);
  const keys = new UserKeys();
  const seen = new Map<string, number>();
  for (let index = 0; index < count; index++) {
    const tail = Array.from({ length: random.integer(0, lengthMax) }, () => LETTERS[random.integer(0, 5)]!);
    const key = Buffer.concat([Buffer.from(prefix), Buffer.from(tail)]);
    const address = keys.findBytes(Buffer.concat([key, key]), key.length, key.length * 2);
    expect(seen.get(key.toString('hex')) ?? address).toBe(address);
    seen.set(key.toString('hex'), address);
  }
  const sorted = [...sortKeys(keys)].map((number) => keys.key(number).toString('hex'));
  expect(keys.count).toBe(seen.size);
  // Hexadecimal text sorts as the bytes do.
  expect(sorted).toEqual([...seen.keys()].toSorted());
});

test('other work runs while many keys are sorted', async () => {
  const keys = new UserKeys();
  const names = Array.from({ length: 120_000 }, (_, index) => `/key/${index}`);
  for (const name of names) keys.findBytes(Buffer.from(name), 0, name.length);
  let hasRun = false;
  setImmediate(() => (hasRun = true));
  const order = await sortKeysYielding(keys, new Yielder());
  expect(hasRun).toBe(true);
  expect(Array.from(order, (number) => names[number]).join()).toBe(names.toSorted().join());
});
