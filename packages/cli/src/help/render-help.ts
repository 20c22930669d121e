import { type Command, type CommandSpec, TASKS, type TaskName } from '../options/define-command.ts';
import { flagsOf, type NamedFlag, writtenDefault } from '../options/flag-index.ts';
import { SECTION_NAMES, SECTIONS } from '../options/sections.ts';
import { EXIT_CODES } from './exit-codes.ts';
import { type Language, languageOf, type TwoColumnRow, twoColumns, wrap } from '@etcd-ops/messages';
import { TEXTS } from './texts.ts';
import { wrapCommand } from './wrap-command.ts';

const WIDTH_MIN = 50;
const WIDTH_MAX = 120;

/** On a narrow terminal the meanings keep more than half of the line. */
function flagColumnsMax(width: number): number {
  return Math.min(38, Math.floor(width * 0.4));
}

export interface HelpOptions {
  language: Language;
  /** Width of the page in columns. */
  width: number;
}

/** Uses the width of the terminal, within a readable range. */
export function helpOptions(
  environment: Readonly<Record<string, string | undefined>>,
  columns: number | undefined,
): HelpOptions {
  return { language: languageOf(environment), width: Math.max(WIDTH_MIN, Math.min(WIDTH_MAX, columns ?? 100)) };
}

/** Renders the first page: commands grouped by task. */
export function renderProgramHelp(
  commands: readonly Command[],
  version: string,
  { language, width }: HelpOptions,
): string {
  const say = (text: keyof typeof TEXTS): string => TEXTS[text][language];
  const nameColumns = Math.max(...commands.map((command) => command.name.length));
  const tasks = (Object.keys(TASKS) as TaskName[]).flatMap((task) => {
    const members = commands.filter((command) => command.task === task);
    if (members.length === 0) return [];
    const rows = members.map((command) => ({
      left: command.name.padEnd(nameColumns),
      right: command.summary[language],
    }));
    return ['', TASKS[task][language], ...twoColumns(rows, { width, leftMax: nameColumns })];
  });
  const examples = ['demo', 'snapshot', 'list', 'restore'].flatMap(
    (name) => commands.find((command) => command.name === name)?.examples.slice(0, 1) ?? [],
  );
  return [
    ...wrap(`etcd-ops ${version}: ${say('tagline')}`, width),
    '',
    `${say('usage')}etcd-ops ${say('command')} ${say('flags')}`,
    ...tasks,
    '',
    say('examples'),
    ...exampleLines(examples, { language, width }),
    '',
    say('settings'),
    ...wrap(say('precedence'), width - 2).map((line) => `  ${line}`),
    '',
    ...wrap(say('more'), width),
    '',
  ].join('\n');
}

/** Renders the page of one command. */
export function renderCommandHelp(command: Command, { language, width }: HelpOptions): string {
  const say = (text: keyof typeof TEXTS): string => TEXTS[text][language];
  const flags = flagsOf(command);
  return [
    `${say('usage')}${usageOf(command, language)}`,
    '',
    ...wrap(command.description[language], width),
    ...(command.examples.length === 0
      ? []
      : ['', say('examples'), ...exampleLines(command.examples, { language, width })]),
    ...argumentLines(command, { language, width }),
    ...SECTION_NAMES.flatMap((section) => {
      const members = flags.filter(({ flag }) => flag.kind !== 'unneeded' && (flag.section ?? 'own') === section);
      if (members.length === 0) return [];
      return [
        '',
        SECTIONS[section][language],
        ...twoColumns(
          members.map((named) => flagRow(named, language)),
          { width, leftMax: flagColumnsMax(width) },
        ),
      ];
    }),
    ...unneededLines(flags, { language, width }),
    '',
    say('settings'),
    ...wrap(say('precedence'), width - 2).map((line) => `  ${line}`),
    '',
    `${say('exitCodes')} (${say('seeOperations')})`,
    ...wrap(
      [say('commonExits'), ...(command.exitCodes ?? []).map((code) => `${code} ${EXIT_CODES[code]![language]}`)].join(
        language === 'zh' ? '，' : ', ',
      ),
      width - 2,
    ).map((line) => `  ${line}`),
    '',
  ].join('\n');
}

/** `etcd-ops get <key> [flags]` */
export function usageOf({ name, argument }: Command, language: Language): string {
  const words = argument === undefined ? [] : [argument.required ? `<${argument.name}>` : `[${argument.name}]`];
  return ['etcd-ops', name, ...words, TEXTS.flags[language]].join(' ');
}

function exampleLines(examples: CommandSpec['examples'], { language, width }: HelpOptions): string[] {
  return examples
    .flatMap((example) => [
      ...wrap(example[language], width - 4).map((line) => `# ${line}`),
      ...wrapCommand(example.command, width - 2),
    ])
    .map((line) => `  ${line}`);
}

function argumentLines({ argument }: Command, { language, width }: HelpOptions): string[] {
  if (argument === undefined) return [];
  const choices = argument.choices === undefined ? '' : ` (${argument.choices.join(', ')})`;
  return [
    '',
    TEXTS.argument[language],
    ...twoColumns([{ left: `<${argument.name}>`, right: `${argument[language]}${choices}` }], {
      width,
      leftMax: flagColumnsMax(width),
    }),
  ];
}

/** Returns a flag as it is typed, and its meaning with choices, default and other names. */
export function flagRow({ name, flag }: NamedFlag, language: Language): TwoColumnRow {
  const short = flag.short === undefined ? '    ' : `-${flag.short}, `;
  const value = flag.kind === 'boolean' ? '' : ` <${flag.value ?? 'value'}>`;
  const notes = [
    ...(flag.choices !== undefined && flag.value !== flag.choices.join('|') ? [flag.choices.join(', ')] : []),
    ...(flag.kind === 'list' ? [TEXTS.repeatable[language]] : []),
    ...defaultNote(flag, language),
    ...(flag.aliases === undefined
      ? []
      : [`${TEXTS.also[language]} ${flag.aliases.map((alias) => `--${alias}`).join(', ')}`]),
  ];
  return {
    left: `${short}--${name}${value}`,
    right: `${flag[language]}${notes.length === 0 ? '' : ` (${notes.join('; ')})`}`,
  };
}

function defaultNote(flag: NamedFlag['flag'], language: Language): string[] {
  if (flag.defaultText !== undefined) return [`${TEXTS.default[language]} ${flag.defaultText[language]}`];
  const written = writtenDefault(flag);
  return written === undefined || flag.defaultValue === false ? [] : [`${TEXTS.default[language]} ${written}`];
}

/** Groups unneeded flags by reason, because there are many. */
function unneededLines(flags: readonly NamedFlag[], { language, width }: HelpOptions): string[] {
  const byReason = Map.groupBy(
    flags.filter(({ flag }) => flag.kind === 'unneeded'),
    ({ flag }) => flag[language],
  );
  if (byReason.size === 0) return [];
  const lines = [...byReason].flatMap(([reason, members]) => [
    ...wrap(members.map(({ name }) => `--${name}`).join(', '), width - 2).map((line) => `  ${line}`),
    ...wrap(reason, width - 6).map((line) => `      ${line}`),
  ]);
  return ['', TEXTS.notNeeded[language], ...lines];
}
