import { expect, test } from 'vitest';
import { COMMANDS, flagsOf, writtenDefault } from '@etcd-ops/cli';
import { commandsPage } from './commands-page.ts';
import { FLAG_FAMILIES } from './flag-families.ts';
import { membersOf, namesOf } from './flag-text.ts';

const page = commandsPage(COMMANDS);
/** Returns the part of the page from the line that begins with `line` up to the next line that begins with `next`. */
const part = (line: string, next: string): string => {
  const begin = page.indexOf(`\n${line}`);
  return begin < 0 ? '' : page.slice(begin + 1).split(`\n${next}`)[0]!;
};
const partOf = ({ name, argument }: (typeof COMMANDS)[number]): string =>
  part(`- **\`${name}${argument === undefined ? '`' : ' <'}`, '- **').split('\n## ')[0]!;
const names = (text: string, flag: string): boolean => new RegExp(`(?:^|[ \`])--${flag}(?:$|[ ,\`])`, 'm').test(text);
const shared = part('## Shared flags', '## ');

test('every flag and every other spelling is named, by its command or among the shared flags', () => {
  for (const command of COMMANDS) {
    const own = partOf(command);
    for (const { name, flag } of flagsOf(command)) {
      expect(names(own, name) || names(shared, name), `${command.name} --${name}`).toBe(true);
      for (const alias of flag.aliases ?? []) expect(names(page, alias), `${command.name} --${alias}`).toBe(true);
    }
  }
});

test('families of flags name only flags that exist, with their defaults', () => {
  for (const family of FLAG_FAMILIES) {
    const found = COMMANDS.map((command) => membersOf(family, flagsOf(command)));
    const whole = found.find(({ length }) => length === namesOf(family).length);
    expect(whole, family.flags).toBeDefined();
    for (const named of whole!) {
      const byDefault = named.flag.defaultText?.en ?? writtenDefault(named.flag);
      if (byDefault !== undefined && byDefault !== 'false') expect(family.text, named.name).toContain(byDefault);
    }
    expect(page).toContain(`- \`${family.flags}\`: ${family.text}\n`);
  }
});

test('no word looks like HTML, which readers of the page would not see', () => {
  const outsideCode = page.replaceAll(/^```[\s\S]*?^```/gm, '').replaceAll(/`[^`\n]*`/g, '');
  expect(outsideCode.match(/<[a-z][\w-]*>/g)).toBeNull();
});
