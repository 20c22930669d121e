import { existsSync } from 'node:fs';
import { mkdtemp, rm, stat, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { makeDirectories, makeDirectoriesSync } from './make-directories.ts';

let root: string;
beforeEach(async () => {
  root = await mkdtemp(join(tmpdir(), 'make-directories-'));
});
afterEach(() => rm(root, { recursive: true }));

describe.each([
  ['makeDirectories', makeDirectories],
  ['makeDirectoriesSync', async (path: string, mode?: number) => makeDirectoriesSync(path, mode)],
])('%s', (_name, make) => {
  test('gives the mode to the new directories, and leaves those that exist', async () => {
    await make(join(root, 'a'), 0o700);
    await make(join(root, 'a/b/c'), 0o710);
    await make(join(root, 'a/b/c/'), 0o700);
    const modes = await Promise.all(['a', 'a/b', 'a/b/c'].map(async (name) => (await stat(join(root, name))).mode));
    expect(modes.map((mode) => mode & 0o777)).toEqual([0o700, 0o710, 0o710]);
  });

  test('follows a link to a directory', async () => {
    await make(join(root, 'real'));
    await symlink('real', join(root, 'link'));
    await make(join(root, 'link'));
    await make(join(root, 'link/a/b'));
    expect((await stat(join(root, 'real/a/b'))).isDirectory()).toBe(true);
  });

  test('fails where a file or a dangling link is in the way', async () => {
    await writeFile(join(root, 'file'), '');
    await symlink('gone', join(root, 'link'));
    await expect(make(join(root, 'file'))).rejects.toMatchObject({ code: 'EEXIST' });
    await expect(make(join(root, 'file/a/b'))).rejects.toMatchObject({ code: 'ENOTDIR' });
    await expect(make(join(root, 'link/a'))).rejects.toMatchObject({ code: 'EEXIST', path: join(root, 'link') });
  });

  test('fails where the parent exists but takes no entries', async (context) => {
    if (!existsSync('/proc/self')) context.skip('only Linux has /proc');
    await expect(make('/proc/none/a')).rejects.toMatchObject({ code: 'ENOENT', path: '/proc/none' });
  });
});

test('names the topmost directory that it created', async () => {
  expect(await makeDirectories(join(root, 'a/b/c'))).toBe(join(root, 'a'));
  expect(await makeDirectories(join(root, 'a/b/d'))).toBe(join(root, 'a/b/d'));
  expect(await makeDirectories(join(root, 'a/b'))).toBeUndefined();
});

test('lets several calls create the same parents at once', async () => {
  const paths = ['x', 'y', 'y', 'z'].map((name) => join(root, 'a/b/c', name));
  await Promise.all(paths.map((path) => makeDirectories(path)));
  expect(paths.filter((path) => !existsSync(path))).toEqual([]);
});
