import type { ValueForm } from '@etcd-ops/core';
import { type LocalizedText, ValueError } from '@etcd-ops/texts';
import type { SectionName } from './sections.ts';
import {
  parseBoolean,
  parseBytes,
  parseClusterName,
  parseCount,
  parseDuration,
  parseEndpoints,
  parseList,
  parsePath,
  parseText,
  parseTime,
  parseWord,
  type TimeContext,
  type TypedTime,
} from '@etcd-ops/texts/parse';
import type { ClusterSpec } from '@etcd-ops/bus';

type FieldsIn<Group> = Group extends readonly unknown[] ? never : Group extends object ? keyof Group & string : never;
/** A field of a cluster's spec, such as `timezone` or `defrag.windowMs`. */
export type SpecField = {
  [Name in keyof ClusterSpec]-?: Name | `${Name}.${FieldsIn<ClusterSpec[Name]>}`;
}[keyof ClusterSpec];

/** Description of a flag of any kind; source for help, completion, variables, configuration keys and docs/COMMANDS.md. */
export interface FlagSpec extends LocalizedText {
  /** Placeholder for its value in help: `--data-dir <path>`. */
  readonly value?: string;
  readonly short?: string;
  /** Other spellings of the same flag: those of the Go etcd-ops, etcdctl and gardener. */
  readonly aliases?: readonly string[];
  /** Heading in help; default: that of the command itself. */
  readonly section?: SectionName;
  /** Names of flags that cannot be combined with this one. */
  readonly conflicts?: readonly string[];
  /**
   * Lets the switch `by` turn this flag into the flag `to`. For example, `--before-delete KEY --prefix` is read as `--before-delete-prefix
   * KEY`, because users of etcdctl write `KEY --prefix`.
   */
  readonly widened?: { readonly by: string; readonly to: string };
  /** The flag that gets the number after an `@`. With `timeline`, `--revision 184467@2` also sets `--timeline 2`. */
  readonly behindAt?: string;
  /** Text in help instead of the plain default. */
  readonly defaultText?: LocalizedText;
  /** Printed to standard error when the flag is used. */
  readonly warning?: LocalizedText;
  /** Like `warning`, but computed from the options. `origin` is the flag, variable or line of the file that set the value. */
  readonly note?: (origin: string, options: Readonly<Record<string, unknown>>) => LocalizedText | undefined;
  /** Shell completion for its value. */
  readonly completes?: 'file' | 'directory';
  /** Part of the value to hide from the process list: all of it, or what follows a colon. */
  readonly secret?: 'whole' | 'behind-colon';
  /** How the raw value is cleaned before parsing. The default `word` strips quotes and blanks around it, and `verbatim` keeps them. */
  readonly form?: ValueForm;
  /** Accepted on the command line and in the environment only, not in the configuration file. */
  readonly notInFile?: boolean;
  /** Accepted on the command line only: in variables and configuration files its name means another flag. */
  readonly lineOnly?: boolean;
  /** An exception to `lineOnly`: the values for which the command's own section of the configuration file may set this flag. */
  readonly claims?: (text: string) => boolean;
  /** Aliases that apply only to variables and configuration files, because on this command's line they name another flag. */
  readonly settingNames?: readonly string[];
  /** Value when none follows: `--flag` at the end of the line or before another flag. */
  readonly bare?: string;
  /** For a preset: maps each value of this flag to new defaults of other options. */
  readonly implies?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** A second short form, for users of etcdctl. */
  readonly otherShort?: string;
  /** The field of a cluster's spec that gets the value; see `spec-fields.ts`. */
  readonly field?: SpecField;
  /** The value, such as `never`, that sets another field `to` its value for off instead. Any other value sets that field to `otherwise`. */
  readonly off?: { value: string | number; field: SpecField; to: false | 0; otherwise?: true };
}

export type FlagKind = 'value' | 'list' | 'boolean' | 'unneeded';

/** `Value` is the type that the command receives; it includes undefined where there is no default. */
export interface Flag<Value = unknown> extends FlagSpec {
  readonly kind: FlagKind;
  readonly choices?: readonly string[];
  readonly defaultValue?: Value;
  /** @throws ValueError that describes a valid value. */
  parse(text: string): Value;
  /** A time flag has this function, which also returns the zone in which the time was read. */
  readonly readTime?: (text: string) => TypedTime;
  /** The option that also gets the value as it was typed. */
  readonly textOption?: string;
}

type Defaulted<Value> = FlagSpec & { readonly default: Value };

function flagOf<Value>(
  spec: FlagSpec & { readonly default?: Value },
  kind: FlagKind,
  parse: (text: string) => Value,
): Flag<Value> {
  const { default: defaultValue, ...rest } = spec;
  return { ...rest, kind, parse, ...(defaultValue === undefined ? {} : { defaultValue }) };
}

/** Free text and passwords may contain anything, including line breaks. */
function isOneLine({ form = 'word' }: FlagSpec): boolean {
  return form !== 'verbatim' && form !== 'user';
}

export function text(spec: Defaulted<string>): Flag<string>;
export function text(spec: FlagSpec): Flag<string | undefined>;
export function text(spec: FlagSpec): Flag<string | undefined> {
  return flagOf<string | undefined>({ value: 'text', ...spec }, 'value', isOneLine(spec) ? parseWord : parseText);
}

/** The name of a cluster, which is also that of its repository. */
export function clusterName(spec: Defaulted<string>): Flag<string>;
export function clusterName(spec: FlagSpec): Flag<string | undefined>;
export function clusterName(spec: FlagSpec): Flag<string | undefined> {
  return flagOf<string | undefined>({ value: 'name', ...spec }, 'value', parseClusterName);
}

export function file(spec: Defaulted<string>): Flag<string>;
export function file(spec: FlagSpec): Flag<string | undefined>;
export function file(spec: FlagSpec): Flag<string | undefined> {
  return flagOf<string | undefined>({ value: 'file', completes: 'file', ...spec }, 'value', parsePath);
}

export function directory(spec: Defaulted<string>): Flag<string>;
export function directory(spec: FlagSpec): Flag<string | undefined>;
export function directory(spec: FlagSpec): Flag<string | undefined> {
  return flagOf<string | undefined>({ value: 'path', completes: 'directory', ...spec }, 'value', parsePath);
}

/** Defines a flag for a bucket or folder, such as `s3://backups/etcd`. `settlePlaces` later splits it into its parts. */
export function place(spec: Defaulted<string>): Flag<string>;
export function place(spec: FlagSpec): Flag<string | undefined>;
export function place(spec: FlagSpec): Flag<string | undefined> {
  return flagOf<string | undefined>({ value: 'path', ...spec }, 'value', parseWord);
}

export function count(spec: Defaulted<number>): Flag<number>;
export function count(spec: FlagSpec): Flag<number | undefined>;
export function count(spec: FlagSpec): Flag<number | undefined> {
  return flagOf<number | undefined>({ value: 'count', form: 'ascii', ...spec }, 'value', parseCount);
}

/** Defines a flag for a size, which is parsed into bytes. */
export function bytes(spec: Defaulted<number>): Flag<number>;
export function bytes(spec: FlagSpec): Flag<number | undefined>;
export function bytes(spec: FlagSpec): Flag<number | undefined> {
  return flagOf<number | undefined>({ value: 'bytes', form: 'ascii', ...spec }, 'value', parseBytes);
}

/** Defines a flag for a duration, which is parsed into milliseconds. The default is written as users write it, such as `10s`. */
export function duration(spec: Defaulted<string>): Flag<number>;
export function duration(spec: FlagSpec): Flag<number | undefined>;
export function duration(spec: FlagSpec & { readonly default?: string }): Flag<number | undefined> {
  const { default: written, ...rest } = spec;
  const shown =
    written === undefined ? {} : { default: parseDuration(written), defaultText: { en: written, zh: written } };
  return flagOf<number | undefined>({ value: 'duration', form: 'ascii', ...rest, ...shown }, 'value', parseDuration);
}

/** Defines a flag for a time in milliseconds since the epoch. `10m` and `14:03` lie in the past, unless `direction` says otherwise. */
export function time({ direction, ...spec }: FlagSpec & Pick<TimeContext, 'direction'>): Flag<number | undefined> {
  const read = (given: string): TypedTime => parseTime(given, { nowMs: Date.now(), direction });
  const parse = (given: string): number => read(given).timeMs;
  return { ...flagOf<number | undefined>({ value: 'time', form: 'ascii', ...spec }, 'value', parse), readTime: read };
}

export function choice<const Choice extends string>(
  choices: readonly Choice[],
  spec: Defaulted<NoInfer<Choice>>,
): Flag<Choice>;
export function choice<const Choice extends string>(
  choices: readonly Choice[],
  spec: FlagSpec,
): Flag<Choice | undefined>;
export function choice<const Choice extends string>(
  choices: readonly Choice[],
  spec: FlagSpec,
): Flag<Choice | undefined> {
  const parse = (given: string): Choice => {
    // Choices ignore case.
    const found = choices.find((one) => one.toLowerCase() === given.toLowerCase());
    if (found === undefined) {
      throw new ValueError({ en: `It is one of ${choices.join(', ')}.`, zh: `只能是 ${choices.join('、')} 之一。` });
    }
    return found;
  };
  return {
    ...flagOf<Choice | undefined>({ value: choices.join('|'), form: 'ascii', ...spec }, 'value', parse),
    choices,
  };
}

/** Defines a repeatable flag with comma-separated values. */
export function list(spec: Defaulted<string[]>): Flag<string[]>;
export function list(spec: FlagSpec): Flag<string[] | undefined>;
export function list(spec: FlagSpec): Flag<string[] | undefined> {
  return flagOf<string[] | undefined>({ value: 'list', ...spec }, 'list', parseList);
}

/** Endpoints of etcd, and repeatable. */
export function endpoints(spec: FlagSpec): Flag<string[] | undefined> {
  return flagOf<string[] | undefined>({ value: 'urls', form: 'ascii', ...spec }, 'list', parseEndpoints);
}

/** Files on this host, comma separated and repeatable. */
export function files(spec: FlagSpec): Flag<string[] | undefined> {
  const parse = (given: string): string[] => parseList(given).map(parsePath);
  return flagOf<string[] | undefined>({ value: 'files', ...spec }, 'list', parse);
}

/** Defines a repeatable flag whose values are not split, because they may contain commas. */
export function texts(spec: FlagSpec): Flag<string[] | undefined> {
  return flagOf<string[] | undefined>({ value: 'text', form: 'verbatim', ...spec }, 'list', (given) => [given]);
}

/** Defines a switch that is off by default. It accepts `--flag`, `--flag true`, `--flag=false` and `--no-flag`. */
export function boolean(spec: FlagSpec & { readonly default?: boolean }): Flag<boolean> {
  return flagOf<boolean>({ default: false, form: 'ascii', ...spec }, 'boolean', parseBoolean);
}

/** A switch that is undefined unless it is given, because its default depends on what the command finds. */
export function optionalBoolean(spec: FlagSpec): Flag<boolean | undefined> {
  return flagOf<boolean | undefined>({ form: 'ascii', ...spec }, 'boolean', parseBoolean);
}

/** A flag of another tool that has no effect here: it is accepted with its value, and `en`/`zh` explain why it is not needed. */
export function unneeded(spec: FlagSpec): Flag<undefined> {
  return flagOf<undefined>({ value: 'value', form: 'verbatim', ...spec }, 'unneeded', () => undefined);
}

/** A release of etcd with its patch number. */
export function etcdRelease(spec: FlagSpec): Flag<string | undefined> {
  return flagOf<string | undefined>({ value: 'release', ...spec }, 'value', (given) => {
    if (/^v?3\.\d+\.\d+$/.test(given)) return given;
    throw new ValueError({ en: 'Write the whole release, such as 3.5.16.', zh: '请写完整的版本号，如 3.5.16。' });
  });
}

/** A revision as etcdctl takes it: also as --rev, and 0 is the newest. */
export function revision(spec: FlagSpec): Flag<number | undefined> {
  const flag = count({ value: 'revision', aliases: ['rev'], ...spec });
  return { ...flag, parse: (given) => flag.parse(given) || undefined };
}
