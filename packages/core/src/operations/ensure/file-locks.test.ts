import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, symlinkSync, writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/local-servers';
import { afterEach, expect, test, vi } from 'vitest';
import { findLockHolder } from './file-locks.ts';

afterEach(() => void vi.unstubAllEnvs());

const pathOf = (program: string): string =>
  spawnSync('sh', ['-c', `command -v ${program}`], { encoding: 'utf8' }).stdout.trim();

test.for(['/proc/locks', 'flock', 'perl'])('%s alone tells a locked file from a free one', async (means, context) => {
  const [perl, isList] = [pathOf('perl'), means === '/proc/locks'];
  if (perl === '' || !existsSync(isList ? means : pathOf(means))) context.skip(`this system lacks perl or ${means}`);
  await using folder = tempDir();
  const path = folder.file('db');
  writeFileSync(path, '');
  if (!isList) symlinkSync(pathOf(means), folder.file(means));
  writeFileSync(folder.file('true'), '#!/bin/sh\n', { mode: 0o700 });
  vi.stubEnv('PATH', folder.path);
  const find = () => findLockHolder([folder.file('missing'), path], isList ? means : folder.file('no list'));
  expect(await find()).toBeUndefined();
  using holder = spawn(perl, ['-e', 'open(F, "<", shift); flock(F, 2); syswrite(STDOUT, 1); <STDIN>', path]);
  await once(holder.stdout, 'data');
  expect(await find()).toMatchObject({ path });
});

test('without any of them, a file does not count as free', async () => {
  await using folder = tempDir();
  writeFileSync(folder.file('db'), '');
  vi.stubEnv('PATH', folder.path);
  await expect(findLockHolder([folder.file('db')], folder.file('no list'))).rejects.toThrow(
    'Cannot determine whether etcd is using',
  );
});
