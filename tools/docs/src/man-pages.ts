import {
  type Command,
  EXIT_CODES,
  exitCodesText,
  flagRow,
  flagsOf,
  SECTION_NAMES,
  SECTIONS,
  type TaskName,
  TASKS,
  TEXTS,
  usageOf,
  wrapCommand,
} from '@etcd-ops/cli';
import type { Language } from '@etcd-ops/texts';

const HEADINGS = {
  name: { en: 'NAME', zh: '名称' },
  synopsis: { en: 'SYNOPSIS', zh: '概要' },
  description: { en: 'DESCRIPTION', zh: '描述' },
  seeAlso: { en: 'SEE ALSO', zh: '参见' },
} as const;

/** The maximum width of an example, which allows for the margins of man(1) on an 80-column terminal. */
const EXAMPLE_COLUMNS = 68;

export interface ManOptions {
  readonly language: Language;
  readonly version: string;
}

/** Returns the manual pages by file name: `etcd-ops.1`, and one per command, made from the tables that `--help-all` prints. */
export function manPages(commands: readonly Command[], options: ManOptions): Map<string, string> {
  const pages = new Map([['etcd-ops.1', programPage(commands, options)]]);
  for (const command of commands) pages.set(`etcd-ops-${command.name}.1`, commandPage(command, options));
  return pages;
}

function programPage(commands: readonly Command[], { language, version }: ManOptions): string {
  const tasks = (Object.keys(TASKS) as TaskName[]).flatMap((task) => {
    const members = commands.filter((command) => command.task === task);
    const rows = members.flatMap((command) => term(`etcd-ops-${command.name}(1)`, command.summary[language]));
    return members.length === 0 ? [] : [heading(TASKS[task][language]), ...rows];
  });
  const codes = Object.entries(EXIT_CODES).flatMap(([code, meaning]) => term(code, meaning[language]));
  return join([
    ...head('etcd-ops', { summary: TEXTS.tagline[language], language, version }),
    roff(`etcd-ops ${TEXTS.command[language]} ${TEXTS.flags[language]}`),
    heading(HEADINGS.description[language]),
    roff(TEXTS.pages[language]),
    ...tasks,
    heading(TEXTS.settings[language]),
    roff(TEXTS.precedence[language]),
    heading(TEXTS.exitCodes[language]),
    ...codes,
  ]);
}

function commandPage(command: Command, { language, version }: ManOptions): string {
  const flags = flagsOf(command).filter(({ flag }) => flag.kind !== 'unneeded');
  const { argument } = command;
  const choices = argument?.choices === undefined ? '' : ` (${argument.choices.join(', ')})`;
  const sections = SECTION_NAMES.flatMap((section) => {
    const members = flags.filter(({ flag }) => (flag.section ?? 'own') === section);
    const rows = members
      .map((named) => flagRow(named, language))
      .flatMap(({ left, right }) => term(left.trim(), right));
    return members.length === 0 ? [] : [heading(SECTIONS[section][language]), ...rows];
  });
  const actions = Object.entries(command.help.actions ?? {}).flatMap(([name, action]) =>
    term(`${name} ${action.argument ?? ''}`.trim(), action.about[language]),
  );
  const instead = (command.help.instead ?? []).flatMap((other) => term(`etcd-ops ${other.command}`, other[language]));
  return join([
    ...head(`etcd-ops-${command.name}`, { summary: command.summary[language], language, version }),
    roff(usageOf(command, language)),
    heading(HEADINGS.description[language]),
    roff(command.description[language]),
    ...(argument === undefined ? [] : term(`<${argument.name}>`, `${argument[language]}${choices}`)),
    ...actions,
    heading(TEXTS.examples[language]),
    ...command.examples.flatMap((example) => [
      '.PP',
      roff(example[language]),
      '.PP',
      '.nf',
      ...wrapCommand(example.command, EXAMPLE_COLUMNS).map((line) => `    ${roff(line)}`),
      '.fi',
    ]),
    ...sections,
    heading(TEXTS.exitCodes[language]),
    roff(exitCodesText(command, language)),
    ...(instead.length === 0 ? [] : [heading(TEXTS.instead[language]), ...instead]),
    heading(HEADINGS.seeAlso[language]),
    roff('etcd-ops(1)'),
  ]);
}

function head(name: string, { summary, language, version }: ManOptions & { summary: string }): string[] {
  return [
    `.TH "${roff(name.toUpperCase())}" 1 "" "etcd\\-ops ${version}" "etcd\\-ops"`,
    // Turn off hyphenation and justification, so that commands and flags can be copied.
    '.nh',
    '.ad l',
    heading(HEADINGS.name[language]),
    `${roff(name)} \\- ${roff(summary)}`,
    heading(HEADINGS.synopsis[language]),
  ];
}

function heading(text: string): string {
  return `.SH "${roff(text)}"`;
}

function term(left: string, right: string): string[] {
  return ['.TP', `\\fB${roff(left)}\\fR`, roff(right)];
}

/**
 * Escapes text for groff_man(7). An unescaped `-` would become a typographic hyphen, which a shell rejects. A line must not begin with a
 * dot.
 */
function roff(text: string): string {
  return text
    .replaceAll('\\', '\\e')
    .replaceAll('-', '\\-')
    .replaceAll('"', '\\(dq')
    .replaceAll("'", '\\(aq')
    .replaceAll('^', '\\(ha')
    .replaceAll('~', '\\(ti')
    .replaceAll('`', '\\(ga')
    .replace(/^\./, '\\&.');
}

function join(lines: readonly string[]): string {
  return `${lines.join('\n')}\n`;
}
