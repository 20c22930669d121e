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
