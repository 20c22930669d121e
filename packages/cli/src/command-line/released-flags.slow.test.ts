import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { findCommand } from '../commands/find-command.ts';
import { flagsOf, settingsByName } from '../options/flag-index.ts';
import { readArguments } from '../options/read-arguments.ts';

/**
 * Reads the commands of the previous release. Each line has a command, its actions, and then its flags. A flag is written as its
 * spellings. `$name` is a name that exists only in environment variables and files, `!` marks a flag that exists only on the command line,
 * and `=` marks a flag that takes a value, followed by the choices.
 */
function released(): { name: string; actions: string[]; flags: string[] }[] {
  const text = readFileSync(join(import.meta.dirname, 'fixtures', 'released-flags.txt'), 'utf8');
  return text
    .trimEnd()
    .split('\n')
    .map((line) => {
      const [command = '', ...flags] = line.split(' ');
      const [name = '', actions] = command.split('=');
      return { name, actions: actions?.split('|') ?? [], flags };
    });
}

describe('what the previous release accepted is still accepted', () => {
  test.each(released())('etcd-ops $name', async ({ name, actions, flags }) => {
    const command = await findCommand(name);
    expect(command.argument?.choices ?? []).toEqual(expect.arrayContaining(actions));
    const named = flagsOf(command);
    const settings = settingsByName(named);
    for (const flag of flags) {
      const [names = '', choices] = flag.split('=');
      const spellings = names.replace('!', '').split(',');
      const read = spellings
        .filter((spelling) => spelling.startsWith('-'))
        .map((spelling) => readArguments(choices === undefined ? [spelling] : [spelling, 'value'], named));
      for (const one of read) expect(one, flag).toMatchObject({ unknown: [], problems: [], positional: [] });
      const [meant, ...others] = new Set(read.map(({ given }) => given[0]!.named));
      expect(others, `${flag} is one option`).toEqual([]);
      for (const choice of choices?.split('|').filter(Boolean) ?? []) expect(meant!.flag.parse(choice)).toBe(choice);
      if (names.endsWith('!')) continue;
      for (const setting of spellings.filter((spelling) => /^(?:--|\$)/.test(spelling))) {
        expect(settings.get(setting.replace(/^(?:--|\$)/, '')), `${setting} as a variable and in files`).toBe(meant);
      }
    }
  });
});
