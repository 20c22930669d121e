import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { readConfigFile, type ConfigFile } from './config-file.ts';
import { snapshotCommand } from '../snapshot/snapshot-command.ts';

async function read(bytes: Buffer): Promise<ConfigFile> {
  await using dir = tempDir();
  writeFileSync(dir.file('settings.yaml'), bytes);
  return await readConfigFile(dir.file('settings.yaml'), snapshotCommand, COMMANDS);
}

test.each(['', '\uFEFF \r\n\r\n'])('--config with the empty file %j is accepted with a warning', async (text) => {
  const { values, problems, warning } = await read(Buffer.from(text));
  expect([values, problems]).toEqual([[], []]);
  expect(warning?.en).toMatch(/settings\.yaml is empty/);
});

test('comments may be in any code page', async () => {
  const { values } = await read(Buffer.from('# Z\xFCrich\r\nbucket: /b # \xB1\xB8\xB7\xDD\r\n', 'latin1'));
  expect(values).toMatchObject([{ key: 'bucket', texts: ['/b'] }]);
});

test.each([
  ['# Z\xFCrich\ncluster-name: Jos\xE9\n', 'line 2: the value of cluster-name'],
  ['cluster-name: "a # Jos\xE9"\n', 'line 1: the value of cluster-name'],
  ['cluster-name: |\n  a\n  # Jos\xE9\n', 'line 3: the value of cluster-name'],
  ['snapshot:\n  endpoints:\n    - a\n    - Jos\xE9\n', 'line 4: the value of snapshot.endpoints'],
  ['bucket: /b\nJos\xE9: a\n', 'line 2: it'],
  ['bucket: &\xE9 /b\ncluster-name: Jos\xE9\n', 'line 1: it'],
  ['etcd-password: top: secr\xE9t\n', 'line 1: it'],
])('a code page outside comments is refused: %j', async (text, where) => {
  await expect(read(Buffer.from(text, 'latin1'))).rejects.toThrow(`settings.yaml, ${where} is neither valid`);
});

test('an empty device means that no file is wanted', async () => {
  expect(await readConfigFile('/dev/null', snapshotCommand, COMMANDS)).toEqual({
    values: [],
    problems: [],
    valuesOf: expect.any(Function),
  });
});

test('a file with thousands of unknown keys is refused without parsing its end', async () => {
  const keys = Array.from({ length: 3_000 }, (_, at) => `k${at}: 1\n`);
  expect((await read(Buffer.from(`${keys.join('')}]`))).problems).toHaveLength(50);
});
