import { execFileSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { chooseLines, type Choice } from './choose-lines.ts';

test('faults go into the named files, and into the lines that are new since a commit', async () => {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'lines-'));
  // Pass only PATH. Inside a Git hook, other environment variables point to the real repository.
  const env = { PATH: process.env['PATH'] };
  const git = (...words: string[]) =>
    execFileSync('git', words, { cwd: dir.path, env, encoding: 'utf8', stdio: 'pipe' });
  const write = (name: string, letters: string) =>
    writeFileSync(join(dir.path, name), letters.replaceAll(/./g, '$&\n'));
  git('init');
  for (const name of ['same', 'edited', 'shorter']) write(name, 'abcde');
  git('add', '.');
  const since = git('write-tree').trim();
  write('edited', 'XbYZe');
  write('shorter', 'abde');
  write('untracked', 'abcde');
  const chosen = (choice: Choice): string[] =>
    [...chooseLines(['same', 'edited', 'shorter', 'untracked'], choice, dir.path)].map(
      ([path, isChosen]) => `${path} ${[1, 2, 3, 4, 5].filter(isChosen).join('')}`,
    );
  expect(chosen({})).toHaveLength(4);
  expect(chosen({ file: ['sa*', 'edited'] })).toEqual(['same 12345', 'edited 12345']);
  expect(chosen({ since })).toEqual(['edited 134', 'untracked 12345']);
  expect(chosen({ since, file: ['sa*', 'edited'] })).toEqual(['edited 134']);
  expect(() => chosen({ since: 'mistyped' })).toThrow('mistyped');
});
