import { expect, test } from 'vitest';
import { COMMANDS } from './command-list.ts';
import { isCommand, findCommand } from './find-command.ts';

test('loads each command of the list by its name', async () => {
  for (const { name, summary } of COMMANDS) {
    expect(await findCommand(name)).toMatchObject({ name, summary, run: expect.any(Function) });
  }
  expect(isCommand('toString')).toBe(false);
  await expect(findCommand('restor')).rejects.toThrow('restor');
});
