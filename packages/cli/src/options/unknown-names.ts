import { nearestName } from '@etcd-ops/core';
import { type LocalizedText, UsageError, type UsageProblem } from '@etcd-ops/texts';
import type { Command } from './define-command.ts';
import { flagsByName, flagsOf, type NamedFlag, spellings } from './flag-index.ts';
import { commandForWord, FLAG_WORDS, formsOf, TASK_STEPS } from './near-misses.ts';
import { variablesOf } from './resolve-options.ts';

export function unknownCommand(name: string, names: readonly string[]): UsageError {
  if (name.startsWith('-')) {
    return new UsageError([
      {
        message: {
          en: `The flag ${name} comes before the command, but must come after it`,
          zh: `${name} 写在了子命令之前`,
        },
        remedy: {
          en: 'Put the command first: etcd-ops <command> [flags]. `etcd-ops help all` lists the commands.',
          zh: '请先写子命令：etcd-ops <子命令> [参数]；`etcd-ops help all` 列出全部子命令。',
        },
      },
    ]);
  }
  // The word `key` is a special case. Typed as a command, it probably means restic's `key` command, which manages encryption keys. Typed as
  // a help topic, it means a key in etcd.
  const meantCommand = name === 'key' ? 'help rotation' : formsOf(name).map(commandForWord).find(Boolean);
  const nearest = meantCommand === undefined ? nearestName(name, names) : `\`etcd-ops ${meantCommand}\``;
  const suggestion = nearest === undefined ? NO_SUGGESTION : didYouMean(nearest);
  // Some tasks need several commands, and `TASK_STEPS` lists them.
  const steps = TASK_STEPS[meantCommand ?? ''] ?? NO_SUGGESTION;
  return new UsageError([
    {
      message: { en: `There is no command ${name}`, zh: `没有子命令 ${name}` },
      remedy: {
        en: `${suggestion.en}${steps.en}\`etcd-ops help all\` lists all commands.`,
        zh: `${suggestion.zh}${steps.zh}\`etcd-ops help all\` 列出全部子命令。`,
      },
    },
  ]);
}

export function unknownFlag(spelling: string, command: Command, commands: readonly Command[]): UsageProblem {
  const known = flagsOf(command).flatMap((named) => [
    ...spellings(named),
    ...(named.flag.kind === 'boolean' ? [`--no-${named.name}`] : []),
  ]);
  // `FLAG_WORDS` maps flags of other tools to our flags, which may include a value. Keep those that this command has.
  const equivalents = FLAG_WORDS.find(([word]) => word.test(spelling))?.[1];
  const knownEquivalents = equivalents?.filter((flag) => known.includes(flag.split(' ')[0]!));
  // Normalise the spelling first, because users of other tools may type one dash, camel case or underscores.
  const word = kebab(spelling.replace(/^-+/, ''));
  // The user may have typed an action as a flag, as in `mirror --status`.
  const isAction = command.argument?.choices?.includes(word) === true && !known.includes(`--${word}`);
  const nearest = isAction
    ? `\`etcd-ops ${command.name} ${word}\``
    : knownEquivalents?.join(' / ') || nearestName(`--${word}`, known);
  const commandsWithFlag = commands.filter((other) => flagsByName(flagsOf(other)).has(spelling.replace(/^-+/, '')));
  const suggestion =
    command.flagHint?.(spelling) ?? (nearest === undefined ? belongsTo(commandsWithFlag) : didYouMean(nearest));
  return {
    message: {
      en: `There is no flag ${spelling} on etcd-ops ${command.name}`,
      zh: `etcd-ops ${command.name} 没有参数 ${spelling}`,
    },
    remedy: {
      en: `${suggestion.en}\`etcd-ops ${command.name} --help-all\` lists all flags.`,
      zh: `${suggestion.zh}\`etcd-ops ${command.name} --help-all\` 列出全部参数。`,
    },
  };
}

const NO_SUGGESTION: LocalizedText = { en: '', zh: '' };

export function didYouMean(nearest: string): LocalizedText {
  return { en: `Did you mean ${nearest}? `, zh: `是否想写 ${nearest}？` };
}

function belongsTo(commandsWithFlag: readonly Command[]): LocalizedText {
  if (commandsWithFlag.length === 0) return NO_SUGGESTION;
  const names = commandsWithFlag.map((owner) => `etcd-ops ${owner.name}`).join(', ');
  return { en: `This flag belongs to ${names}. `, zh: `它属于 ${names}。` };
}

function kebab(name: string): string {
  return name.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`).replaceAll('_', '-');
}

/** Returns the name of the flag that is most similar to an unknown key of the configuration file. */
export function nearestConfigKey(key: string, command: Command): string | undefined {
  return nearestName(kebab(key), flagsByName(flagsOf(command)).keys());
}

/** Returns the environment variable that is most similar to a misspelt one. Only the part after `ETCD_OPS_` is compared. */
export function nearestVariable(name: string, flags: readonly NamedFlag[]): string | undefined {
  const nearest = nearestName(
    name.slice('ETCD_OPS_'.length),
    flags.flatMap(variablesOf).map((variable) => variable.slice('ETCD_OPS_'.length)),
  );
  return nearest === undefined ? undefined : `ETCD_OPS_${nearest}`;
}
