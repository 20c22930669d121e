import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { isExecutable } from './is-executable.ts';

test('only an existing file with the permission to run is executable', async () => {
  await using dir = tempDir();
  writeFileSync(dir.file('program'), '', { mode: 0o755 });
  writeFileSync(dir.file('text'), '', { mode: 0o644 });
  const paths = [dir.file('program'), dir.file('text'), dir.file('missing'), dir.path];
  expect(paths.filter(isExecutable)).toEqual([dir.file('program')]);
});
