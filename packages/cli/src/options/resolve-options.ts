import type { readValue } from '@etcd-ops/core';
import type { TypedTime } from '@etcd-ops/texts/parse';
import { variableName } from './define-command.ts';
import type { NamedFlag } from './flag-index.ts';
import type { GivenValue } from './read-arguments.ts';
import { type UsageProblem, ValueError } from '@etcd-ops/texts';

/** A value from the configuration file; a list has several texts. */
export interface FileValue {
  readonly key: string;
  /** As the file spells it. */
  readonly name?: string;
  readonly texts: readonly string[];
  /** Position in the file: `etcd-ops.yaml, line 3`. */
  readonly where: string;
}

export interface OptionSources {
  readonly flags: readonly NamedFlag[];
  /** The flags on the command line. */
  readonly given: readonly GivenValue[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  readonly file: readonly FileValue[];
  /** Removes quotes and blanks around a value. The function is part of the core, which help does not load. */
  readonly read?: typeof readValue;
}

export interface UsedFlag {
  readonly named: NamedFlag;
  readonly origin: string;
  /** The value as given, including quotes and blanks around it. */
  readonly written: string;
  /** The value of a time, with its zone. */
  readonly time?: TypedTime;
}

export interface ResolvedOptions {
  readonly options: Record<string, unknown>;
  /** Flags with a given value, and its source: `--bucket`, `ETCD_OPS_BUCKET`, `etcd-ops.yaml, line 3`. */
  readonly used: ReadonlyMap<string, UsedFlag>;
  readonly problems: readonly UsageProblem[];
}

/** Resolves the value of each flag. The first source with a value wins: flag, environment, configuration file, preset, default. */
export function resolveOptions({ flags, ...sources }: OptionSources): ResolvedOptions {
  const options: Record<string, unknown> = {};
  const used = new Map<string, UsedFlag>();
  const problems: UsageProblem[] = [];
  for (const named of flags) {
    const source = sourceOf(named, sources);
    if (source === undefined) {
      if (named.flag.defaultValue !== undefined) options[named.key] = named.flag.defaultValue;
      continue;
    }
    used.set(named.key, { named, origin: source.origin, written: source.written });
    if (source.contradiction !== undefined) problems.push(source.contradiction);
    try {
      const values = source.texts.map((text) => named.flag.parse(text));
      // Repeated lists are joined; for any other flag the last value counts.
      const value = named.flag.kind === 'list' ? values.flat() : values.at(-1);
      if (value !== undefined) options[named.key] = value;
      if (named.flag.textOption !== undefined) options[named.flag.textOption] = source.texts.at(-1);
      const time = named.flag.readTime?.(source.texts.at(-1)!);
      if (time === undefined) continue;
      // A relative time such as `10m` gives a new result each time it is parsed. Use the same result that is shown to the user.
      options[named.key] = time.timeMs;
      used.set(named.key, { ...used.get(named.key)!, time });
    } catch (error) {
      if (!(error instanceof ValueError)) throw error;
      problems.push(invalidValueProblem(source.origin, source.texts, error));
    }
  }
  Object.assign(options, impliedOptions(flags, options, used));
  return { options, used, problems: [...problems, ...conflicts(used)] };
}

/** Returns the values that a preset gives to those flags of the command that no other source sets. */
function impliedOptions(
  flags: readonly NamedFlag[],
  options: ResolvedOptions['options'],
  used: ResolvedOptions['used'],
): Record<string, unknown> {
  const implied = new Map(flags.flatMap(({ key, flag }) => Object.entries(flag.implies?.[String(options[key])] ?? {})));
  const open = flags.filter(({ key }) => implied.has(key) && !used.has(key));
  return Object.fromEntries(open.map(({ key, flag }) => [key, flag.parse(implied.get(key)!)]));
}

/** Describes a value that its flag refuses. */
export function invalidValueProblem(
  origin: string,
  texts: readonly string[],
  { said, isSecret }: ValueError,
): UsageProblem {
  const shown = isSecret ? '...' : texts.join(',');
  return {
    message: { en: `${origin} is "${shown}", which is not possible`, zh: `${origin} 的值 "${shown}" 无效` },
    remedy: said,
  };
}

/**
 * Reports one flag with different values under two of its spellings or variables, because the intended value is unclear. Repeating the same
 * spelling is allowed: the last value counts, so that users can override the flags of a script.
 */
function contradiction(
  named: NamedFlag,
  sources: readonly { origin: string; text: string }[],
): UsageProblem | undefined {
  if (named.flag.kind === 'list') return undefined;
  const last = sources.at(-1)!;
  const other = sources.findLast(
    ({ origin, text }) => positive(origin) !== positive(last.origin) && !isSame(named, text, last.text),
  );
  if (other === undefined) return undefined;
  const [one, two] = [other, last].map(({ origin, text }) => `${origin} "${text}"`);
  return {
    message: {
      en: `${one} and ${two} are the same option with two values`,
      zh: `${one} 与 ${two} 是同一个参数，值却不同`,
    },
    remedy: {
      en: `Keep one of them; its name is --${named.name}.`,
      zh: `请只保留一个；其名称为 --${named.name}。`,
    },
  };
}

/** `--no-x` counts as the spelling `--x`. */
function positive(spelling: string): string {
  return spelling.replace(/^--no-/, '--');
}

function isSame({ flag }: NamedFlag, one: string, other: string): boolean {
  if (one === other) return true;
  try {
    return flag.parse(one) === flag.parse(other);
  } catch {
    return false;
  }
}

interface Source {
  origin: string;
  written: string;
  texts: readonly string[];
  contradiction?: UsageProblem | undefined;
}

function sourceOf(
  named: NamedFlag,
  { given, environment, file, read = (text) => text }: Omit<OptionSources, 'flags'>,
): Source | undefined {
  const plain = (text: string): string => read(text, named.flag.form ?? 'word');
  const onLine = given.filter((value) => value.named.key === named.key);
  const last = onLine.at(-1);
  if (last !== undefined) {
    const texts = onLine.map((value) => plain(value.text));
    const spelt = onLine.map(({ spelling }, index) => ({ origin: spelling, text: texts[index]! }));
    return { origin: last.spelling, written: last.text, texts, contradiction: contradiction(named, spelt) };
  }
  const variables = variablesOf(named).flatMap((origin) => {
    const text = plain(environment[origin] ?? '');
    // An empty variable counts as unset, as in other programs.
    return text === '' ? [] : [{ origin, text }];
  });
  const [variable] = variables;
  if (variable !== undefined) {
    const { origin, text } = variable;
    return {
      origin,
      written: environment[origin]!,
      texts: [text],
      contradiction: contradiction(named, variables.toReversed()),
    };
  }
  const inFile = file.findLast((value) => value.key === named.key);
  if (inFile === undefined) return undefined;
  return { origin: inFile.where, written: inFile.texts.at(-1) ?? '', texts: inFile.texts.map(plain) };
}

/** Returns the variable of the flag's own name first, then those of its other spellings. */
export function variablesOf({ name, flag }: NamedFlag): string[] {
  if (flag.lineOnly === true) return [];
  return [name, ...(flag.aliases ?? []), ...(flag.settingNames ?? [])].map(variableName);
}

function conflicts(used: ResolvedOptions['used']): UsageProblem[] {
  const origins = new Map([...used.values()].map(({ named, origin }) => [named.name, origin]));
  const problems: UsageProblem[] = [];
  const reported = new Set<string>();
  for (const { named, origin } of used.values()) {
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
