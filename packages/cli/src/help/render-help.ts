import { type Language, type TwoColumnRow, twoColumns, wrap } from '@etcd-ops/texts';
import type { Command, Example } from '../options/define-command.ts';
import { flagsOf, type NamedFlag, writtenDefault } from '../options/flag-index.ts';
import type { HelpDetail } from '../options/read-arguments.ts';
import { SECTION_NAMES, SECTIONS } from '../options/sections.ts';
import { EXIT_CODES } from './exit-codes.ts';
import { TEXTS } from './texts.ts';
import { wrapCommand } from './wrap-command.ts';

export interface HelpOptions {
  language: Language;
  width: number;
}

/** Renders the page of `--help-all`, with every example, flag and exit code of a command. */
export function renderFullHelp(command: Command, options: HelpOptions): string {
  const { language, width } = options;
  const indented = (text: string): string[] => wrap(text, width - 2).map((line) => `  ${line}`);
  const flags = flagsOf(command);
  const flagSections = SECTION_NAMES.map((name) => {
    const sectionFlags = flags.filter(({ flag }) => flag.kind !== 'unneeded' && (flag.section ?? 'own') === name);
    const rows = sectionFlags.map((named) => flagRow(named, language));
    return section(SECTIONS[name][language], table(rows, options));
  });
  return page([
    [`${TEXTS.usage[language]}${usageOf(command, language)}`],
    wrap(command.description[language], width),
    section(TEXTS.examples[language], exampleLines(command.examples, options)),
    argumentLines(command, options),
    ...flagSections,
    unneededLines(flags, options),
    section(TEXTS.settings[language], indented(TEXTS.precedence[language])),
    section(TEXTS.exitCodes[language], indented(exitCodesText(command, language))),
  ]);
}

/** Joins the blocks that are not empty, with a blank line between them. */
export function page(blocks: readonly (readonly string[])[]): string {
  const texts = blocks.filter((lines) => lines.length > 0).map((lines) => `${lines.join('\n')}\n`);
  return texts.join('\n');
}

/** Returns a heading followed by its lines, or nothing if there are no lines. */
export function section(heading: string, lines: readonly string[]): string[] {
  return lines.length === 0 ? [] : [heading, ...lines];
}

/** Renders two columns. By default the right one, with the descriptions, gets more than half of the width. */
export function table(rows: readonly TwoColumnRow[], options: { width: number; leftMax?: number }): string[] {
  const { width, leftMax = Math.min(38, Math.floor(width * 0.4)) } = options;
  return rows.length === 0 ? [] : twoColumns(rows, { width, leftMax });
}

/** Returns the usage line, such as `etcd-ops get <key> [flags]`. */
export function usageOf({ name, argument, runsProgram }: Command, language: Language): string {
  const words = argument === undefined ? [] : [argument.required ? `<${argument.name}>` : `[${argument.name}]`];
  return [
    'etcd-ops',
    name,
    ...words,
    TEXTS.flags[language],
    ...(runsProgram === true ? [TEXTS.program[language]] : []),
  ].join(' ');
}

export function exitCodesText({ exitCodes = [] }: Command, language: Language): string {
  const own = exitCodes.map((code) => `${code} ${EXIT_CODES[code]![language]}`);
  return [TEXTS.commonExits[language], ...own].join(TEXTS.semicolon[language]);
}

export function exampleLines(examples: readonly Example[], { language, width }: HelpOptions): string[] {
  return examples
    .flatMap((example) => [
      ...wrap(example[language], width - 4).map((line) => `# ${line}`),
      ...wrapCommand(example.command, width - 2),
    ])
    .map((line) => `  ${line}`);
}

export function argumentLines({ argument }: Command, options: HelpOptions): string[] {
  if (argument === undefined) return [];
  const { language } = options;
  const choices = argument.choices === undefined ? '' : ` (${argument.choices.join(', ')})`;
  const row = { left: `<${argument.name}>`, right: `${argument[language]}${choices}` };
  return section(TEXTS.argument[language], table([row], options));
}

/** Returns the help row of a flag: its syntax, and its description with choices and default. The detail level `all` adds its aliases. */
export function flagRow({ name, flag }: NamedFlag, language: Language, detail: HelpDetail = 'all'): TwoColumnRow {
  const short = flag.short === undefined ? '    ' : `-${flag.short}, `;
  const value = flag.kind === 'boolean' ? '' : ` <${flag.value ?? 'value'}>`;
  const aliases = (flag.aliases ?? []).map((alias) => `--${alias}`).join(', ');
  const repetition = flag.form === 'verbatim' ? TEXTS.repeatable : TEXTS.commaSeparated;
  const notes = [
    // The choices are listed unless the value's placeholder already shows them, as in `<table|json>`.
    ...(flag.choices !== undefined && flag.value !== flag.choices.join('|') ? [flag.choices.join(', ')] : []),
    ...(detail === 'all' && flag.kind === 'list' ? [repetition[language]] : []),
    ...defaultNote(flag, language),
    ...(detail === 'all' && aliases !== '' ? [`${TEXTS.also[language]} ${aliases}`] : []),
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

/** Lists the flags that are accepted only for compatibility. There are many, so they are grouped by the reason why they are not needed. */
function unneededLines(flags: readonly NamedFlag[], { language, width }: HelpOptions): string[] {
  const byReason = Map.groupBy(
    flags.filter(({ flag }) => flag.kind === 'unneeded'),
    ({ flag }) => flag[language],
  );
  const lines = [...byReason].flatMap(([reason, members]) => [
    ...wrap(members.map(({ name }) => `--${name}`).join(', '), width - 2).map((line) => `  ${line}`),
    ...wrap(reason, width - 6).map((line) => `      ${line}`),
  ]);
  return section(TEXTS.notNeeded[language], lines);
}
