import type { readValue } from '@etcd-ops/core';
import type { TypedTime } from '@etcd-ops/texts/parse';
import type { SettingSource } from './command-uses.ts';
import { variableName } from './define-command.ts';
import type { NamedFlag } from './flag-index.ts';
import type { GivenValue } from './read-arguments.ts';
import { type UsageProblem, ValueError } from '@etcd-ops/texts';

/** A value from the configuration file. A YAML list has one text for each item. */
export interface FileValue {
  readonly key: string;
  /** The key as it is spelled in the file. */
  readonly name?: string;
  readonly texts: readonly string[];
  /** Position in the file: `etcd-ops.yaml, line 3`. */
  readonly where: string;
}

export type Environment = Readonly<Record<string, string | undefined>>;

export interface OptionSources {
  readonly flags: readonly NamedFlag[];
  readonly given: readonly GivenValue[];
  readonly environment: Environment;
  readonly file: readonly FileValue[];
  /**
   * Removes quotes and blanks around a value. The function is passed in because it belongs to the core package, and help must not load that
   * package.
   */
  readonly read?: typeof readValue;
}

/** The value that a flag, an environment variable or the configuration file gives to one option. */
export interface Setting {
  readonly named: NamedFlag;
  readonly source: SettingSource;
  /** Names the source in messages: `--bucket`, `ETCD_OPS_BUCKET` or `bucket (etcd-ops.yaml, line 3)`. */
  readonly origin: string;
  /** The parsed value. It is absent if the value is invalid. */
  readonly value?: unknown;
  /** The value as the user wrote it, without surrounding quotes and blanks. It is absent if the value is invalid. */
  readonly text?: string;
  /** The value of a time, with its zone. */
  readonly time?: TypedTime;
  readonly problems: readonly UsageProblem[];
}

/** The settings of a command by option key, in the order of the command's flags. */
export type Settings = ReadonlyMap<string, Setting>;

export interface ResolvedOptions {
  readonly options: Record<string, unknown>;
  readonly settings: Settings;
  readonly problems: readonly UsageProblem[];
}

/** Resolves the value of each flag. The first source with a value wins: flag, environment, configuration file, preset, default. */
export function resolveOptions(sources: OptionSources): ResolvedOptions {
  return completeSettings(readGivenSettings(sources), sources);
}

/** Parses the settings of the command line and the environment. They decide which configuration file applies. */
export function readGivenSettings({ flags, given, environment, read }: Omit<OptionSources, 'file'>): Settings {
  return collectSettings(flags, (named) => readFlag(named, given, read) ?? readVariable(named, environment, read));
}

/** Adds the configuration file, presets and defaults to the settings of the command line and the environment. */
export function completeSettings(
  given: Settings,
  { flags, file, read }: Pick<OptionSources, 'flags' | 'file' | 'read'>,
): ResolvedOptions {
  const settings = collectSettings(flags, (named) => given.get(named.key) ?? readFileValue(named, file, read));
  const options: Record<string, unknown> = {};
  for (const { key, flag } of flags) {
    const setting = settings.get(key);
    const value = setting === undefined ? flag.defaultValue : setting.value;
    if (value !== undefined) options[key] = value;
    if (flag.textOption !== undefined && setting?.text !== undefined) options[flag.textOption] = setting.text;
  }
  Object.assign(options, impliedOptions(flags, options, settings));
  const problems = [...settings.values()].flatMap((setting) => setting.problems);
  return { options, settings, problems: [...problems, ...conflictProblems(settings)] };
}

function collectSettings(flags: readonly NamedFlag[], find: (named: NamedFlag) => Setting | undefined): Settings {
  const settings = new Map<string, Setting>();
  for (const named of flags) {
    const setting = find(named);
    if (setting !== undefined) settings.set(named.key, setting);
  }
  return settings;
}

/** Returns the values that a preset supplies for the flags that are not set in any other way. */
function impliedOptions(
  flags: readonly NamedFlag[],
  options: ResolvedOptions['options'],
  settings: Settings,
): Record<string, unknown> {
  // `implies` maps a preset's value to the texts of other options.
  const implied = new Map(flags.flatMap(({ key, flag }) => Object.entries(flag.implies?.[String(options[key])] ?? {})));
  const unsetFlags = flags.filter(({ key }) => implied.has(key) && !settings.has(key));
  return Object.fromEntries(unsetFlags.map(({ key, flag }) => [key, flag.parse(implied.get(key)!)]));
}

export function invalidValueProblem(
  origin: string,
  texts: readonly string[],
  { said, isSecret }: ValueError,
): UsageProblem {
  const shown = isSecret ? '...' : texts.join(',');
  return {
    message: { en: `${origin} is "${shown}", which is not valid`, zh: `${origin} 的值 "${shown}" 无效` },
    remedy: said,
  };
}

/**
 * Reports a flag that has different values under two of its aliases or environment variables, because the intended value is unclear.
 * Repeating a flag with the same spelling is allowed. The final value then wins, so that users can override the flags of a script.
 */
function contradictions(named: NamedFlag, sources: readonly { origin: string; text: string }[]): UsageProblem[] {
  if (named.flag.kind === 'list') return [];
  const last = sources.at(-1)!;
  const other = sources.findLast(
    ({ origin, text }) =>
      withoutNegation(origin) !== withoutNegation(last.origin) && !isSameValue(named, text, last.text),
  );
  if (other === undefined) return [];
  const [one, two] = [other, last].map(({ origin, text }) => `${origin} "${text}"`);
  return [
    {
      message: {
        en: `${one} and ${two} set the same option to different values`,
        zh: `${one} 与 ${two} 是同一个参数，值却不同`,
      },
      remedy: {
        en: `Remove one of them. The option's main name is --${named.name}.`,
        zh: `请只保留一个；其名称为 --${named.name}。`,
      },
    },
  ];
}

/** Converts the spelling `--no-x` to `--x`, so that both count as the same spelling. */
function withoutNegation(spelling: string): string {
  return spelling.replace(/^--no-/, '--');
}

function isSameValue({ flag }: NamedFlag, one: string, other: string): boolean {
  if (one === other) return true;
  try {
    return flag.parse(one) === flag.parse(other);
  } catch {
    return false;
  }
}

function readFlag(named: NamedFlag, given: readonly GivenValue[], read: OptionSources['read']): Setting | undefined {
  const onLine = given.filter((value) => value.named.key === named.key);
  const last = onLine.at(-1);
  if (last === undefined) return undefined;
  const values = onLine.map(({ spelling, text }) => ({ origin: spelling, text: clean(text, named, read) }));
  const texts = values.map(({ text }) => text);
  const problems = contradictions(named, values);
  return parseSetting({ named, source: 'flag', origin: last.spelling, problems }, texts);
}

function readVariable(named: NamedFlag, environment: Environment, read: OptionSources['read']): Setting | undefined {
  const values = variablesOf(named)
    .map((origin) => ({ origin, text: clean(environment[origin] ?? '', named, read) }))
    // An empty environment variable counts as unset, as in other programs.
    .filter(({ text }) => text !== '');
  if (values[0] === undefined) return undefined;
  const { origin, text } = values[0];
  // The first variable wins, but `contradictions` expects the winner last.
  const problems = contradictions(named, values.toReversed());
  return parseSetting({ named, source: 'variable', origin, problems }, [text]);
}

function readFileValue(named: NamedFlag, file: readonly FileValue[], read: OptionSources['read']): Setting | undefined {
  const found = file.findLast((value) => value.key === named.key);
  if (found === undefined) return undefined;
  const texts = found.texts.map((text) => clean(text, named, read));
  return parseSetting({ named, source: 'file', origin: found.where, problems: [] }, texts);
}

function clean(text: string, { flag }: NamedFlag, read: OptionSources['read']): string {
  return read === undefined ? text : read(text, flag.form ?? 'word');
}

/** Adds the parsed value to a setting, or a usage error if one of the texts is invalid for the flag. */
function parseSetting(setting: Setting, texts: readonly string[]): Setting {
  const { flag } = setting.named;
  const text = texts.at(-1)!;
  try {
    const values = texts.map((one) => flag.parse(one));
    // A relative time such as `10m` gives a different result each time it is parsed. Parse it once, so that the command uses the time that
    // is shown to the user.
    const time = flag.readTime?.(text);
    if (time !== undefined) return { ...setting, value: time.timeMs, text, time };
    // Repeated lists are joined; for any other flag the last value is used.
    return { ...setting, value: flag.kind === 'list' ? values.flat() : values.at(-1), text };
  } catch (error) {
    if (!(error instanceof ValueError)) throw error;
    return { ...setting, problems: [...setting.problems, invalidValueProblem(setting.origin, texts, error)] };
  }
}

/** Returns the environment variables of a flag: first the variable for its name, then those for its aliases. */
export function variablesOf({ name, flag }: NamedFlag): string[] {
  if (flag.lineOnly === true) return [];
  const names = [name, ...(flag.aliases ?? []), ...(flag.settingNames ?? [])];
  return names.filter((one) => !flag.homonyms?.includes(one)).map(variableName);
}

/** Reports each pair of flags that are set although they cannot be combined, once. */
function conflictProblems(settings: Settings): UsageProblem[] {
  const origins = new Map([...settings.values()].map(({ named, origin }) => [named.name, origin]));
  const problems: UsageProblem[] = [];
  const reported = new Set<string>();
  for (const { named, origin } of settings.values()) {
    for (const other of named.flag.conflicts ?? []) {
      const otherOrigin = origins.get(other);
      const pair = [named.name, other].toSorted().join(' ');
      if (otherOrigin === undefined || reported.has(pair)) continue;
      reported.add(pair);
      problems.push({
        message: {
          en: `${origin} and ${otherOrigin} cannot be given together`,
          zh: `${origin} 与 ${otherOrigin} 不能同时使用`,
        },
        remedy: { en: 'Remove one of them.', zh: '请去掉其中一个。' },
      });
    }
  }
  return problems;
}
