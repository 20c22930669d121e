import { expect, test } from 'vitest';
import { COMMANDS } from './command-list.ts';
import { isCommand, loadCommand } from './load-command.ts';

test('loads each command of the list by its name', async () => {
  for (const { name, summary } of COMMANDS) {
    expect(await loadCommand(name)).toMatchObject({ name, summary, run: expect.any(Function) });
  }
  expect(isCommand('toString')).toBe(false);
  await expect(loadCommand('restor')).rejects.toThrow('restor');
});
