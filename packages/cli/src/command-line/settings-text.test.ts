import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readConfigFile } from './config-file.ts';
import { snapshotCommand } from '../commands/snapshot.ts';

test.each([
  ['an empty file', Buffer.alloc(0), /settings\.yaml is empty/],
  ['blank lines', Buffer.from('\uFEFF \r\n\r\n'), /settings\.yaml is empty/],
  [
    'a code page',
    Buffer.from('bucket: /b\ncluster-name: Jos\xE9\n', 'latin1'),
    /settings\.yaml, line 2: .*neither valid/,
  ],
])(
  '--config with %s is refused by that name, because the defaults may be another cluster',
  async (_, bytes, reason) => {
    await using dir = tempDir();
    writeFileSync(dir.file('settings.yaml'), bytes);
    await expect(readConfigFile(dir.file('settings.yaml'), snapshotCommand)).rejects.toThrow(reason);
  },
);

test('an empty device means that no file is wanted', async () => {
  expect(await readConfigFile('/dev/null', snapshotCommand)).toEqual({ values: [], problems: [] });
});
