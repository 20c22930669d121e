import { globSync, mkdirSync, truncateSync, utimesSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { keepCode } from './code-cache.ts';

const PACKS = [
  { name: 'old/list', writtenAt: 1, readAt: 1 },
  { name: 'new/status', writtenAt: 2, readAt: 9 },
  { name: 'new/init', writtenAt: 3, readAt: 3 },
  { name: 'new/backup', writtenAt: 4, readAt: 4 },
];

test.for([
  { isUnlimited: false, kept: 'new/backup new/get new/status' },
  { isUnlimited: true, kept: 'new/backup new/get new/init new/status old/list' },
])('a cache keeps 64 MiB of the commands that ran last; unlimited: $isUnlimited', async ({ isUnlimited, kept }) => {
  await using cache = tempDir();
  if (isUnlimited) writeFileSync(cache.file('unlimited'), '');
  for (const { name, writtenAt, readAt } of PACKS) {
    const path = cache.file('etcd-ops', name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, '');
    truncateSync(path, 30 * 2 ** 20);
    utimesSync(path, readAt, writtenAt);
  }
  keepCode(cache.file('etcd-ops', 'new/get'), new Map(), { pack: undefined, isPartial: false });
  expect(
    globSync('*/*', { cwd: cache.file('etcd-ops') })
      .toSorted()
      .join(' '),
  ).toBe(kept);
});
