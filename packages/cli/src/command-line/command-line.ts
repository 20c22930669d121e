import { languageOf, type LocalizedText, UsageError, type UsageProblem } from '@etcd-ops/texts';
import type { Command } from '../options/define-command.ts';
import { flagsOf, type NamedFlag, readsConfigFile } from '../options/flag-index.ts';
import { type GivenValue, type HelpDetail, readArguments } from '../options/read-arguments.ts';
import { type OptionSources, resolveOptions, type ResolvedOptions, variablesOf } from '../options/resolve-options.ts';
import { suggestCall } from '../options/near-misses.ts';
import { understoodTime } from '../options/understood-time.ts';
import type { ConfigFile } from '../settings/config-file.ts';
import { replacedValueNotes } from '../options/repeated-values.ts';

/**
 * Variables without a flag: set by bin/etcd-ops, the path of a nats-server, and settings of services. Images and environment files set them
 * for all commands.
 */
const OTHER_VARIABLES: ReadonlySet<string> = new Set([
  'ETCD_OPS_TOOLS_DIR',
  'ETCD_OPS_DOWNLOAD_URL',
  'ETCD_OPS_SYSTEM_ROOT',
  'ETCD_OPS_NATS_SERVER',
  'ETCD_OPS_NATS_OPS_URL',
  'ETCD_OPS_NATS_OPS_TOKEN_FILE',
  'ETCD_OPS_SPOOL_DIR',
  'ETCD_OPS_DISK_RESERVE_BYTES',
  'ETCD_OPS_COMMAND_PREFIX',
  'ETCD_OPS_TEST_TIMEOUT_FACTOR',
  'ETCD_OPS_RESTORE_ROOTS',
  'ETCD_OPS_RESTORE_POOL',
  'ETCD_OPS_GARBAGE_COLLECTOR_DRY_RUN',
  'ETCD_OPS_GARBAGE_COLLECTOR_ORPHAN_GRACE_MS',
  'ETCD_OPS_GATEWAY_WRITER_PASSWORD_FILE',
]);

const PREFIX = 'ETCD_OPS_';

type Environment = Readonly<Record<string, string | undefined>>;

export type CommandLine =
  | { readonly kind: 'help'; readonly detail: HelpDetail; readonly action: string | undefined }
  | {
      readonly kind: 'run';
      /** Whether `init` wrote the configuration file for a workstation, which takes no backups. */
      isOfInit?: boolean | undefined;
      isOfWorkstation?: boolean | undefined;
      configPath?: string | undefined;
      /** Says that the file of `init` is not used, if that could not be said at once. */
      failureNote?: LocalizedText;
      daemonStateDir?: string | undefined;
      offsiteSettings?: ConfigFile['offsiteSettings'];
      readonly options: Record<string, unknown>;
      readonly argument: string | undefined;
      /** Further arguments, for commands that take several. */
      readonly more: readonly string[];
      readonly given: readonly GivenValue[];
      /** The options that a flag, a variable or the file sets. */
      readonly used: ResolvedOptions['used'];
      /** The values of the file, also those that a flag or a variable overrules. */
      readonly file: OptionSources['file'];
      /** Notes for the user before the command starts: one line each, for standard error. */
      readonly notes: readonly string[];
    };

/**
 * Resolves the options and arguments of a command from its flags, the environment and the configuration file.
 * @param saved Counts as the configuration file, unless the call names one.
 * @throws UsageError listing every mistake on the command line, in the environment and in the configuration file.
 */
export async function readCommandLine(
  command: Command,
  args: readonly string[],
  environment: Environment,
  saved: OptionSources['file'] = [],
): Promise<CommandLine> {
  const flags = flagsOf(command);
  const read = readArguments(args, flags);
  if (read.helpAsked !== undefined) return { kind: 'help', detail: read.helpAsked, action: read.positional[0] };
  const problems: UsageProblem[] = [...read.problems];
  if (read.unknown.length > 0) {
    const [{ unknownFlag }, { COMMANDS }] = await Promise.all([
      import('../options/unknown-names.ts'),
      import('../commands/command-list.ts'),
    ]);
    for (const spelling of read.unknown) problems.push(unknownFlag(spelling, command, COMMANDS));
  }
  const program = command.runsProgram === true ? read.behindDashes : undefined;
  const positional = read.positional.slice(0, read.positional.length - (program?.length ?? 0));
  const argument = readPositional(command, positional, problems);
  const sources = {
    flags,
    given: read.given,
    environment,
    ...(await valueReader([...read.given, ...saved], environment)),
  };
  const config = readsConfigFile(command) ? await readConfig(command, sources) : undefined;
  const file = config?.values ?? saved;
  problems.push(...(config?.problems ?? []));
  const resolved = resolveOptions({ ...sources, file });
  problems.push(...resolved.problems);
  problems.push(...(command.check?.({ ...sources, file, options: resolved.options, argument }) ?? []));
  const warnings: LocalizedText[] = [];
  if (resolved.used.size > 0) {
    const [{ settlePlaces }, { encodeClusterName }] = await Promise.all([
      import('../options/settle-places.ts'),
      import('./core-values.ts'),
    ]);
    const places = settlePlaces(resolved, encodeClusterName);
    problems.push(...places.problems);
    warnings.push(...places.warnings);
  }
  if (problems.length > 0) throw new UsageError(problems);
  const configPath = config && String(resolved.options['config']);
  if (readsConfigFile(command)) delete resolved.options['config'];
  return {
    kind: 'run',
    options: resolved.options,
    argument,
    more: program ?? positional.slice(1),
    given: read.given,
    used: resolved.used,
    file,
    isOfInit: config?.isOfInit,
    isOfWorkstation: config?.isOfWorkstation,
    configPath,
    daemonStateDir: config?.daemonStateDir,
    offsiteSettings: config?.offsiteSettings,
    notes: [
      ...(config?.warning === undefined ? [] : [config.warning[languageOf(environment)]]),
      ...notesOf(resolved, environment),
      ...[...warnings, ...replacedValueNotes(read.given)].map((note) => note[languageOf(environment)]),
      ...(await misspeltVariables(environment, flags)),
    ],
  };
}

/** Returns the names of variables that can only be meant for a flag. */
function variablesForFlags(environment: Environment): string[] {
  return Object.keys(environment).filter((name) => name.startsWith(PREFIX) && !OTHER_VARIABLES.has(name));
}

function readPositional(command: Command, positional: readonly string[], problems: UsageProblem[]): string | undefined {
  const { argument } = command;
  const first = argument && positional[0];
  const strays = argument === undefined ? positional : positional.slice(1 + (argument.more ?? 0));
  if (command.runsProgram === true && strays.length > 0) {
    problems.push({
      message: { en: `"${strays[0]}" stands alone on the command line`, zh: `命令行上有多余的 "${strays[0]}"` },
      remedy: {
        en: `Put -- before the program, and quotes around a time of several words: etcd-ops ${command.name} 'yesterday 14:00' -- kubectl get pods.`,
        zh: `请在程序之前写 --，并给含空格的时间加上引号：etcd-ops ${command.name} '昨天 14:00' -- kubectl get pods。`,
      },
    });
    return first;
  }
  for (const stray of strays) {
    problems.push({
      message: { en: `"${stray}" stands alone on the command line`, zh: `命令行上有多余的 "${stray}"` },
      remedy: withSuggestion(strays.length === 1 ? suggestCall(command.name, stray) : undefined, {
        en: `Values follow their flag; \`etcd-ops ${command.name} -h\` shows examples.`,
        zh: `值应跟在参数之后；示例见 \`etcd-ops ${command.name} -h\`。`,
      }),
    });
  }
  if (argument === undefined) return undefined;
  const { en, zh, choices } = argument;
  const remedy =
    choices === undefined
      ? { en: `Name ${en}.`, zh: `请给出：${zh}。` }
      : {
          en: `Name one of these: ${choices.join(', ')}. \`etcd-ops ${command.name} -h\` explains them.`,
          zh: `请给出 ${choices.join('、')} 之一。说明见 \`etcd-ops ${command.name} -h\`。`,
        };
  if (first === undefined && argument.required) {
    problems.push({
      message: {
        en: `etcd-ops ${command.name} needs ${withArticle(argument.name)}`,
        zh: `etcd-ops ${command.name} 需要 ${argument.name}`,
      },
      remedy,
    });
  } else if (first !== undefined && argument.choices?.includes(first) === false) {
    const message = { en: `There is no ${argument.name} "${first}"`, zh: `没有 ${argument.name} "${first}"` };
    problems.push({ message, remedy: withSuggestion(suggestCall(command.name, first), remedy) });
  }
  return first;
}

function withSuggestion(suggestion: LocalizedText | undefined, remedy: LocalizedText): LocalizedText {
  return suggestion === undefined ? remedy : { en: `${suggestion.en} ${remedy.en}`, zh: suggestion.zh + remedy.zh };
}

/** Prepends "a" or "an" by the first letter, which is correct for the names of all arguments. */
function withArticle(noun: string): string {
  return `${/^[aeiou]/.test(noun) ? 'an' : 'a'} ${noun}`;
}

/** Loads the core only when there are values to read: help, version and completion do not need it. */
async function valueReader(given: readonly unknown[], environment: Environment): Promise<Pick<OptionSources, 'read'>> {
  if (given.length === 0 && variablesForFlags(environment).length === 0) return {};
  const { readValue } = await import('./core-values.ts');
  return { read: readValue };
}

async function readConfig(command: Command, sources: Omit<OptionSources, 'file'>): Promise<ConfigFile | undefined> {
  const config = sources.flags.filter(({ key }) => key === 'config');
  const { options } = resolveOptions({ ...sources, flags: config, file: [] });
  const path = options['config'];
  if (typeof path !== 'string') return undefined;
  const { readConfigFile } = await import('../settings/config-file.ts');
  return await readConfigFile(path, command);
}

function notesOf({ options, used }: ResolvedOptions, environment: Environment): string[] {
  const language = languageOf(environment);
  return [...used.values()].flatMap(({ named: { key, flag }, origin, written, time }) => {
    if (time !== undefined) return understoodTime(`${origin} "${written}"`, time, options)?.[language] ?? [];
    if (flag.kind === 'unneeded') {
      return {
        en: `${origin} is not needed and has no effect: ${flag.en}.`,
        zh: `无需 ${origin}：${flag.zh}。已忽略。`,
      }[language];
    }
    if (flag.note !== undefined) return flag.note(origin, options)?.[language] ?? [];
    if (flag.warning === undefined || options[key] === false) return [];
    return { en: `Beware of ${origin}: ${flag.warning.en}.`, zh: `注意 ${origin}：${flag.warning.zh}。` }[language];
  });
}

/** Finds variables that look like typing errors. Others may belong to a service or to the scripts of etcd-ops, and are ignored. */
export async function misspeltVariables(environment: Environment, flags: readonly NamedFlag[]): Promise<string[]> {
  const own = new Set(flags.flatMap(variablesOf));
  const foreign = variablesForFlags(environment).filter((name) => !own.has(name));
  // Naming the flags of all commands takes as long as reading a small repository.
  if (foreign.length === 0) return [];
  const { COMMANDS } = await import('../commands/command-list.ts');
  const known = new Set(COMMANDS.flatMap(flagsOf).flatMap(variablesOf));
  const unknown = foreign.filter((name) => !known.has(name));
  if (unknown.length === 0) return [];
  const { nearestVariable } = await import('../options/unknown-names.ts');
  return unknown.flatMap((name) => {
    const nearest = nearestVariable(name, flags);
    if (nearest === undefined) return [];
    const hint = {
      en: `The variable ${name} is not known; did you mean ${nearest}?`,
      zh: `未知的环境变量 ${name}；是否想写 ${nearest}？`,
    };
    return hint[languageOf(environment)];
  });
}
