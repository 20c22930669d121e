import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import { displayWidth } from '@etcd-ops/texts';
import { wrapCommand } from './wrap-command.ts';

test('a command breaks before flags, and fits where no single word is longer', () => {
  expect(wrapCommand('etcd-ops list --bucket b', 30)).toEqual(['etcd-ops list --bucket b']);
  expect(wrapCommand('etcd-ops pin 7 --reason "before the upgrade" --until 2026-12-31 --bucket b', 40)).toEqual([
    'etcd-ops pin 7 \\',
    '    --reason "before the upgrade" \\',
    '    --until 2026-12-31 --bucket b',
  ]);
});

test('a shell reads the lines of each example as it reads the command', () => {
  const examples = COMMANDS.flatMap(({ examples: all }) => all.map(({ command }) => command)).filter((command) =>
    /^etcd-ops [^|<>;&`$]*$/.test(command),
  );
  expect(examples.length).toBeGreaterThan(60);
  // Each call prints its number of words and the words.
  const printer = `print() { printf '%s\\n' "$#" "$@"; }\n`;
  const read = (commands: readonly string[]) =>
    execFileSync('sh', ['-c', printer + commands.join('\n').replace(/^etcd-ops/gm, 'print')], { encoding: 'utf8' });
  const wrapped = examples.map((command) => wrapCommand(command, 58));
  expect(read(wrapped.map((lines) => lines.join('\n')))).toBe(read(examples));
  for (const line of wrapped.flat()) {
    if (displayWidth(line) > 58) expect(line).toMatch(/^ {4}\S+( \S+)?( \\)?$/);
  }
});
