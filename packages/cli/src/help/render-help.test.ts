import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { COMMANDS } from '../commands/command-list.ts';
import type { Command } from '../options/define-command.ts';
import { flagsOf } from '../options/flag-index.ts';
import { SECTIONS } from '../options/sections.ts';
import { EXIT_CODES } from './exit-codes.ts';
import { displayWidth, type Language, languageOf, wrap } from '@etcd-ops/texts';
import { renderAllCommands, renderFirstPage } from './program-pages.ts';
import { flagRow, type HelpOptions, renderFullHelp } from './render-help.ts';
import { examplesOfAction, renderShortHelp } from './short-help.ts';
import { TOPIC_NAMES } from './topic-list.ts';
import { renderTopic } from './topics.ts';

const WIDTH = 100;

/** The height of a terminal window that a short page must fit. */
const SCREEN_LINES = 40;

function actionsOf(command: Command): string[] {
  return Object.keys(command.help.actions ?? {});
}

function shortPages(options: HelpOptions): string[] {
  return [
    renderFirstPage(COMMANDS, '0.0.0', options),
    ...COMMANDS.flatMap((command) =>
      [undefined, ...actionsOf(command)].map((action) => renderShortHelp(command, action, options)),
    ),
  ];
}

function pages(language: Language, width: number): string[] {
  const options = { language, width };
  return [
    ...shortPages(options),
    renderAllCommands(COMMANDS, options),
    ...TOPIC_NAMES.map((topic) => renderTopic(topic, options)),
    ...COMMANDS.map((command) => renderFullHelp(command, options)),
  ];
}

function fixture(name: string): string {
  return join(import.meta.dirname, 'fixtures', name);
}

/** Lists each group of flags once, one line for each flag. A flag that commands word differently has a line for each wording. */
function flagGroups(language: Language): string {
  const groups = Map.groupBy(
    COMMANDS.flatMap((command) => flagsOf(command).map((named) => ({ command, named }))),
    ({ command, named: { flag } }) => (flag.section === undefined ? command.name : SECTIONS[flag.section][language]),
  );
  const texts = [...groups].map(([heading, members]) => {
    const lines = members.map(({ named }) => flagRow(named, language)).map(({ left, right }) => `${left}  ${right}\n`);
    return `${heading}\n${[...new Set(lines)].join('')}`;
  });
  return texts.join('\n');
}

describe.each(['en', 'zh'] as const)('help in %s', (language) => {
  test('the short pages match their snapshot (vitest -u after an intended change)', async () => {
    const text = shortPages({ language, width: WIDTH }).join(`${'='.repeat(WIDTH)}\n`);
    await expect(text).toMatchFileSnapshot(fixture(`help.${language}.txt`));
  });

  test('the flags match their snapshot (vitest -u after an intended change)', async () => {
    await expect(flagGroups(language)).toMatchFileSnapshot(fixture(`flags.${language}.txt`));
  });

  test.each([50, 80, 100])('fits a terminal of %i columns, except where a single word is longer', (width) => {
    const flagAndValue = /^ +(-\w, )?\S+( \S+| \S*".*")?( \\)?$/;
    const wide = pages(language, width)
      .join('\n')
      .split('\n')
      .filter((line) => displayWidth(line) > width);
    expect(wide.filter((line) => !flagAndValue.test(line))).toEqual([]);
  });

  test('each short page fits one screen of 80 columns', () => {
    const long = shortPages({ language, width: 80 }).filter((page) => page.split('\n').length - 1 > SCREEN_LINES);
    expect(long.map((page) => `${page.split('\n')[0]}: ${page.split('\n').length - 1} lines`)).toEqual([]);
  });

  test('--help-all contains every flag of every command', () => {
    for (const command of COMMANDS) {
      const page = renderFullHelp(command, { language, width: WIDTH });
      for (const { name } of flagsOf(command)) expect(page, command.name).toContain(`--${name}`);
    }
  });
});

test('each flag is described in both languages, without a full stop', () => {
  for (const command of COMMANDS) {
    for (const { name, flag } of flagsOf(command)) {
      expect(flag.en, name).toMatch(/^\S.*([^.]|\.\.\.)$/);
      expect(flag.zh, name).toMatch(/^\S.*([^.]|\.\.\.)$/);
    }
    expect(command.summary.en).toMatch(/^[a-z].*[^.]$/);
    expect(command.description.en).toMatch(/\.$/);
    expect(command.description.zh).toMatch(/。$/);
    expect(command.examples.length, command.name).toBeGreaterThanOrEqual(3);
    for (const action of actionsOf(command)) {
      expect(command.argument?.choices, command.name).toContain(action);
      expect(examplesOfAction(command, action), `${command.name} ${action}`).not.toEqual([]);
    }
    for (const code of command.exitCodes ?? []) expect(EXIT_CODES).toHaveProperty(String(code));
  }
});

test.each([
  { language: 'en', prefix: 'only for `recover space`: ' },
  { language: 'zh', prefix: '仅用于 `recover space`：' },
] as const)('the page of an action in $language omits the prefix that limits a flag to it', ({ language, prefix }) => {
  const recover = COMMANDS.find(({ name }) => name === 'recover')!;
  const options = { language, width: 300 };
  const text = recover.flags['defragment']![language].replace(prefix, '');
  expect(renderFullHelp(recover, options)).toContain(`  ${prefix}${text}`);
  expect(renderShortHelp(recover, 'space', options)).toContain(`  ${text}`);
});

test.each([
  { environment: {}, is: 'en' },
  { environment: { LANG: 'en_US.UTF-8' }, is: 'en' },
  { environment: { LANG: 'zh_CN.UTF-8' }, is: 'zh' },
  { environment: { LANG: 'zh_TW' }, is: 'zh' },
  { environment: { LANG: 'zh_CN.UTF-8', LC_ALL: 'C' }, is: 'en' },
  { environment: { LANG: 'de_DE.UTF-8', LC_ALL: 'zh_CN.UTF-8' }, is: 'zh' },
  { environment: { LANG: 'zh_CN.UTF-8', LC_ALL: '' }, is: 'zh' },
])('$environment selects $is', ({ environment, is }) => {
  expect(languageOf(environment)).toBe(is);
});

test('text wraps between words, and between Chinese characters but not before a full stop', () => {
  expect(wrap('one two three', 8)).toEqual(['one two', 'three']);
  expect(wrap('unbreakable', 4)).toEqual(['unbreakable']);
  expect(wrap('备份存放位置。', 12)).toEqual(['备份存放位', '置。']);
});
