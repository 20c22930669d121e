import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { readVariables } from './read-variables.ts';

test('the variables of a service have the values that systemd gives it', async () => {
  await using scratch = tempDir();
  const lines = ['PASSWORD=ab#cd', '; OLD=1', '#OFF=1', ' QUOTED = "a \\"b\\" c\\n"', 'LONG=one,\\', 'two', 'EMPTY='];
  writeFileSync(scratch.file('snapshot.env'), lines.join('\r\n'));
  expect(readVariables(scratch.file('snapshot.env'))).toEqual({
    PASSWORD: 'ab#cd',
    QUOTED: 'a "b" c\\n',
    LONG: 'one,two',
    EMPTY: '',
  });
});

test('reads UTF-16 and comments in a code page, and names a variable whose value is undecodable', async () => {
  await using dir = tempDir();
  const path = dir.file('snapshot.env');
  writeFileSync(path, '\uFEFFETCD_OPS_BUCKET=/备份\r\n', 'utf16le');
  expect(readVariables(path)).toEqual({ ETCD_OPS_BUCKET: '/备份' });
  writeFileSync(path, '# \xB1\xB8\xB7\xDD\nETCD_OPS_BUCKET=/b\n', 'latin1');
  expect(readVariables(path)).toEqual({ ETCD_OPS_BUCKET: '/b' });
  writeFileSync(path, 'ETCD_OPS_ETCD_PASSWORD=geh\xE9im\n', 'latin1');
  expect(() => readVariables(path)).toThrow(/, the value of ETCD_OPS_ETCD_PASSWORD is neither valid UTF-8 nor UTF-16$/);
});
