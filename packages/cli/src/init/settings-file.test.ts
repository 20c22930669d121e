import { writeFileSync } from 'node:fs';
import { tempDir } from '@etcd-ops/test-kit';
import { expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { readSettings, renderSettings } from './settings-file.ts';

test('values that look like YAML are read back as they were', async () => {
  await using scratch = tempDir();
  const path = scratch.file('config.yaml');
  for (const name of ['0123', 'null', '~', 'a: b #c', '生产', '[x]', '*x']) {
    const settings = new Map(
      Object.entries({
        bucket: ['s3://backups'],
        etcdUsername: [name],
        schedule: ['@daily'],
        alarmIgnore: [name, 'b'],
      }),
    );
    writeFileSync(path, await renderSettings(path, settings, COMMANDS));
    expect(await readSettings(path, COMMANDS)).toEqual(settings);
  }
});

test('the comments, spellings and other sections of a user stay', async () => {
  await using scratch = tempDir();
  const path = scratch.file('config.yaml');
  writeFileSync(
    path,
    '\uFEFF# Mine.\r\nstore-container: /old\r\nprefix: 007\r\nstore-profile: x\r\nrestore:\r\n  name: m1 # always\r\n',
  );
  const settings = new Map(Object.entries({ bucket: ['/new'], clusterName: ['007'] }));
  expect(await renderSettings(path, settings, COMMANDS)).toBe(
    '# Mine.\nstore-container: /new\nprefix: 007\nrestore:\n  name: m1 # always\n',
  );
});

test.each(['```yaml\nbucket: /old\nprefix: a\n```\n', 'bucket:\u00A0/old\nprefix: a\n'])(
  'the pasted file %j, which commands accept, can be changed',
  async (text) => {
    await using scratch = tempDir();
    const path = scratch.file('config.yaml');
    writeFileSync(path, text);
    const settings = new Map(Object.entries({ bucket: ['/new'], clusterName: ['a'] }));
    writeFileSync(path, await renderSettings(path, settings, COMMANDS));
    expect(await readSettings(path, COMMANDS)).toEqual(settings);
  },
);

test('a section whose lines are all commented out is empty, and can be filled again', async () => {
  await using scratch = tempDir();
  const path = scratch.file('config.yaml');
  writeFileSync(path, 'restore:\nsnapshot:\n#  standby: false\n');
  expect(await readSettings(path, COMMANDS)).toEqual(new Map());
  const settings = new Map([['standby', ['true']]]);
  const text = await renderSettings(path, settings, COMMANDS);
  expect(text).toContain('#  standby: false');
  writeFileSync(path, text);
  expect(await readSettings(path, COMMANDS)).toEqual(settings);
});
