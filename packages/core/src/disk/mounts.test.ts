import { mkdirSync, realpathSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { resolveLinks } from './mounts.ts';

// A missing target stands for one below a closed folder, which root could enter.
test.for<[string, Record<string, string>, string]>([
  ['a folder that exists', { data: 'open' }, 'open/member'],
  ['a folder that cannot be seen', { data: 'open/db/etcd' }, 'open/db/etcd/member'],
  ['another link', { data: 'open/next', 'open/next': '../hidden' }, 'hidden/member'],
  ['itself', { data: 'data' }, 'data/member'],
])('a link to %s is followed', async ([, links, expected]) => {
  await using dir = tempDir();
  const root = realpathSync(dir.path);
  mkdirSync(join(root, 'open'));
  for (const [name, target] of Object.entries(links)) symlinkSync(target, join(root, name));
  expect(resolveLinks(join(root, 'data/member'))).toBe(join(root, expected));
});
