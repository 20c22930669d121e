import { chmodSync, mkdirSync } from 'node:fs';
import { tempDir, withoutRoot } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { isMissing } from './is-missing.ts';

test('a path in an inaccessible directory is not known to be missing', async () => {
  await using dir = tempDir();
  chmodSync(dir.path, 0o755);
  mkdirSync(dir.file('closed'), { mode: 0o600 });
  using _ = withoutRoot();
  expect([dir.file('closed'), dir.file('closed', 'key'), dir.file('absent')].map(isMissing)).toEqual([
    false,
    false,
    true,
  ]);
});
