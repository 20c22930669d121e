import { expect, test } from 'vitest';
import { forkedBackups } from '../command-line/testing/forked-backups.ts';
import { typeCommand } from '../command-line/testing/type-command.ts';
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
