import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/local-servers';
import { expect, test } from 'vitest';
import { readMemberConfig } from './member-config.ts';

async function readLatin1(text: string): Promise<object> {
  await using dir = tempDir();
  writeFileSync(dir.file('etcd.conf'), text, 'latin1');
  return Object.fromEntries(readMemberConfig(dir.file('etcd.conf')).flags);
}

test.each([
  '# Z\xFCrich\nname: one # \xB1\xB8\n',
  // In GBK, the second byte of a character may be a backslash.
  '# \xD5\\\nETCD_NAME=one\n',
])('comments may be in a code page: %j', async (text) => {
  expect(await readLatin1(text)).toEqual({ name: 'one' });
});

test.each([
  ['ETCD_NAME=one\nETCD_DATA_DIR=/Z\xFCrich\n', 'the value of data-dir is neither valid'],
  ['name: one\n\xA0data-dir: /a\n', 'line 2: it is neither valid'],
])('a code page outside comments is refused: %j', async (text, message) => {
  await expect(readLatin1(text)).rejects.toThrow(message);
});
