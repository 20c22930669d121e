import { randomBytes } from 'node:crypto';
import { mkdirSync, readdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import type * as CacheFolders from './cache-folders.ts';

// The query gives this file a module of its own, without the caches that other tests of this process have registered.
const { allocatedBytes, evictCaches, registerCache } = (await import(
  `${import.meta.resolve('./cache-folders.ts')}?own`
)) as typeof CacheFolders;

test('the oldest entries go until there is space, and only those on the same disk', async () => {
  await using dir = tempDir();
  const cache = registerCache(dir.path);
  const entry = (letter: string): string => join(cache, `m-${letter.repeat(32)}`);
  for (const [letter, atS] of Object.entries({ a: 3, b: 1, c: 4, d: 2, x: 0 })) {
    mkdirSync(join(entry(letter), 'inner'), { recursive: true });
    writeFileSync(join(entry(letter), 'inner', 'db'), randomBytes(100_000), { flush: true });
    utimesSync(entry(letter), atS, atS);
  }
  const evict = (bytes: number, path = dir.path) => [
    evictCaches(path, bytes),
    readdirSync(cache)
      .map((name) => name.at(-1)!)
      .toSorted()
      .join(''),
  ];
  expect(evict(0)).toEqual([false, 'abcdx']);
  expect(evict(1e9, '/dev/fd')).toEqual([false, 'abcdx']);
  expect(evict(allocatedBytes(entry('b')))).toEqual([true, 'acdx']);
  expect(evict(allocatedBytes(entry('d')) + 1)).toEqual([true, 'cx']);
  expect(evict(1e9)).toEqual([true, 'x']);
  expect(evict(1e9)).toEqual([false, 'x']);
});
