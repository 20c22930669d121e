import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { cloneOrCopy, tryClone } from './clone-file.ts';

const directory = mkdtempSync(join(tmpdir(), 'etcd-ops-clone-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
const source = join(directory, 'source');
writeFileSync(source, 'new', { mode: 0o444 });

test('a file is cloned or copied for its owner alone', async () => {
  const target = join(directory, 'copy');
  await cloneOrCopy(source, target);
  expect(readFileSync(target, 'utf8')).toBe('new');
  expect(statSync(target).mode & 0o777).toBe(0o600);
});

test('a target that exists already is neither removed nor replaced', async () => {
  const target = join(directory, 'taken');
  writeFileSync(target, 'old');
  expect(await tryClone(source, target)).toBe(false);
  await expect(cloneOrCopy(source, target)).rejects.toMatchObject({ code: 'EEXIST' });
  expect(readFileSync(target, 'utf8')).toBe('old');
});
