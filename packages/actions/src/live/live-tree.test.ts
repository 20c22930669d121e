import type { KeyRange } from '@etcd-ops/core';
import { expect, test } from 'vitest';
import { liveTree, type CountableKeys } from './live-tree.ts';

const LARGE = 20_000;
const names = [
  ...Array.from({ length: LARGE }, (_, index) => `/large/${String(index).padStart(5, '0')}`),
  ...['/large0', '/small/a', '/small/b/c', 'single'],
];

function keysOf(read: { keys: number }): CountableKeys {
  const within = ({ from, to }: KeyRange): Buffer[] =>
    names
      .map((name) => Buffer.from(name))
      .filter((key) => (from === undefined || key.compare(from) >= 0) && (to === undefined || key.compare(to) < 0));
  return {
    keys: async function* (range) {
      for (const key of within(range)) {
        read.keys++;
        yield { key };
      }
    },
    count: async (range) => within(range).length,
  };
}

test('counts a large folder without reading all of it, and goes on behind it', async () => {
  const read = { keys: 0 };
  const { items, next } = await liveTree(keysOf(read), { prefix: Buffer.alloc(0), after: undefined, limit: 10 });
  expect(items.map(({ name, keys }) => [name, keys])).toEqual([
    ['/large/', LARGE],
    ['/large0', 1],
    ['/small/', 2],
    ['single', 1],
  ]);
  expect(next).toBeUndefined();
  expect(read.keys).toBeLessThan(LARGE / 2);
});

test('continues after the last item of a page', async () => {
  const read = { keys: 0 };
  const first = await liveTree(keysOf(read), { prefix: Buffer.alloc(0), after: undefined, limit: 2 });
  expect(first.items.map(({ name }) => name)).toEqual(['/large/', '/large0']);
  const after = Buffer.from(first.next!, 'base64url');
  const second = await liveTree(keysOf(read), { prefix: Buffer.alloc(0), after, limit: 2 });
  expect(second.items.map(({ name }) => name)).toEqual(['/small/', 'single']);
});
