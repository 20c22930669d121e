import { expect, test } from 'vitest';
import { forkedBackups } from '../command-line/testing/forked-backups.ts';
import { tryCommand, typeCommand } from '../command-line/testing/type-command.ts';
import { diffCommand } from './diff-command.ts';
import { pinCommand } from '../retention/pin-command.ts';

test('a diff with a name or with --values leaves out the keys that were written with their old value', async () => {
  await using backups = await forkedBackups();
  await typeCommand(pinCommand, '2@1', '--name', 'before-upgrade', ...backups.flags);
  const diff = async (...words: string[]): Promise<unknown> =>
    JSON.parse(
      await typeCommand(diffCommand, ...words, '--cache-dir', backups.scratch.file('cache'), ...backups.flags),
    );
  expect(await diff('2@1', '7@1')).toMatchObject({ created: 2, changed: 1 });
  expect(await diff('2@1', '7@1', '--values')).toMatchObject({ created: 2, changed: 0 });
  expect(await diff('before-upgrade')).toMatchObject({ created: 2, changed: 0 });
});

test('a diff from before the first backup suggests the command that compares from the start of the backups', async () => {
  await using backups = await forkedBackups();
  const flags = ['--timeline', '1', '--cache-dir', backups.scratch.file('cache'), ...backups.flags];
  const [early, start] = ['2025-12-01T00:00:00Z', '2026-01-01T02:00:00.000Z'];
  expect((await tryCommand(diffCommand, early, '7@1', 'k1', ...flags)).error).toMatchObject({
    code: 'TIME_NOT_RESTORABLE',
    message: expect.stringContaining(`The backups begin at ${start}`),
    remedy: expect.stringContaining(`run \`etcd-ops diff ${start} 7@1 k1`),
  });
  expect(JSON.parse(await typeCommand(diffCommand, start, '7@1', 'k1', ...flags))).toMatchObject({ created: 1 });
  expect((await tryCommand(diffCommand, early, '2025-12-02T00:00:00Z', ...flags)).error).toMatchObject({
    remedy: expect.stringMatching(/^Restorable: /),
  });
});
