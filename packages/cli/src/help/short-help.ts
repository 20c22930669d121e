import { type Language, type TwoColumnRow, wrap } from '@etcd-ops/texts';
import type { ActionHelp, Command, Example, ShortHelp } from '../options/define-command.ts';
import { flagsOf } from '../options/flag-index.ts';
import {
  argumentLines,
  exampleLines,
  flagRow,
  type HelpOptions,
  page,
  section,
  table,
  usageOf,
} from './render-help.ts';
import { TEXTS } from './texts.ts';
import { topicsFor } from './topic-list.ts';

const EXAMPLES_MAX = 3;
/** Matches the start of a flag's description that limits the flag to some actions, such as "only for `recover space`: ". */
const ACTIONS_OF_FLAG = /^(?:only for [^:]+: |仅用于 [^：]+：)/;

/** Renders the page of `etcd-ops recover --help`, or that of `etcd-ops recover space --help` if the command has this action. */
export function renderShortHelp(command: Command, action: string | undefined, options: HelpOptions): string {
  const { language, width } = options;
  const actions = new Map(Object.entries(command.help.actions ?? {}));
  const actionHelp = actions.get(action ?? '');
  const help: ShortHelp = actionHelp ?? command.help;
  const usage =
    actionHelp === undefined
      ? usageOf(command, language)
      : `etcd-ops ${command.name} ${actionUsage(action!, actionHelp)} ${TEXTS.flags[language]}`;
  const examples = actionHelp === undefined ? command.examples : examplesOfAction(command, action!);
  const actionRows = [...actions].map(([name, one]) => ({
    left: actionUsage(name, one),
    right: one.summary[language],
  }));
  const actionsOrArgument =
    actions.size === 0 ? argumentLines(command, options) : section(TEXTS.actions[language], table(actionRows, options));
  const alternatives = (help.instead ?? []).map((other) => ({ left: other.command, right: other[language] }));
  return page([
    [`${TEXTS.usage[language]}${usage}`],
    wrap((help.about ?? command.description)[language], width),
    actionHelp === undefined ? actionsOrArgument : [],
    section(TEXTS.examples[language], exampleLines(examples.slice(0, EXAMPLES_MAX), options)),
    section(TEXTS.commonFlags[language], table(flagRows(command, { keys: help.flags, action, language }), options)),
    section(TEXTS.instead[language], table(alternatives, options)),
    footer(command, options),
  ]);
}

export function examplesOfAction({ name, examples }: Command, action: string): Example[] {
  return examples.filter(({ command }) => `${command} `.startsWith(`etcd-ops ${name} ${action} `));
}

function actionUsage(name: string, { argument }: ActionHelp): string {
  return argument === undefined ? name : `${name} ${argument}`;
}

/** Returns the help rows of the flags in `keys`. On the page of one action, a prefix that limits a flag to that action is dropped. */
function flagRows(
  command: Command,
  { keys, action, language }: { keys: readonly string[]; action: string | undefined; language: Language },
): TwoColumnRow[] {
  const flags = flagsOf(command);
  const rows = keys.map((key) =>
    flagRow(
      flags.find((named) => named.key === key)!,
      language,
      'short',
    ),
  );
  // If no flag has a short form, the space that is reserved for it is removed.
  const hasShortForms = rows.some(({ left }) => left.startsWith('-'));
  return rows.map(({ left, right }) => {
    const [prefix = ''] = ACTIONS_OF_FLAG.exec(right) ?? [];
    const isPrefixRedundant = prefix.includes(`\`${command.name} ${action}\``);
    return {
      left: hasShortForms ? left : left.trimStart(),
      right: isPrefixRedundant ? right.slice(prefix.length) : right,
    };
  });
}

function footer(command: Command, { language, width }: HelpOptions): string[] {
  const topics = topicsFor(command).join(TEXTS.comma[language]);
  return [
    `${TEXTS.allFlags[language]}etcd-ops ${command.name} --help-all`,
    ...(topics === '' ? [] : wrap(`${TEXTS.sharedFlags[language]}etcd-ops help ${topics}`, width)),
  ];
}
