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

/**
 * The definition of a flag of any type. Help, completion, environment variables, configuration keys and docs/COMMANDS.md derive from it.
 */
export interface FlagSpec extends LocalizedText {
  /** Placeholder for its value in help: `--data-dir <path>`. */
  readonly value?: string;
  readonly short?: string;
  /** Aliases of the flag, for compatibility with the Go etcd-ops, etcdctl and gardener. */
  readonly aliases?: readonly string[];
  /** The help section that lists the flag. By default, the flag is listed among the command's own options. */
  readonly section?: SectionName;
  readonly conflicts?: readonly string[];
  /**
   * When the boolean flag named in `by` is given, this flag is treated as the flag named in `to`. For example, `--before-delete KEY
   * --prefix` is read as `--before-delete-prefix KEY`, because users of etcdctl write `KEY --prefix`.
   */
  readonly widened?: { readonly by: string; readonly to: string };
  /**
   * The name of another flag, which receives the number after an `@` in this flag's value. For example, if this field is `timeline`, then
   * `--revision 184467@2` also sets `--timeline 2`.
   */
  readonly behindAt?: string;
  /** The text that help shows instead of the raw default value. */
  readonly defaultText?: LocalizedText;
  readonly warning?: LocalizedText;
  /** Like `warning`, but computed from the options. `origin` is the flag, environment variable or line of the file that set the value. */
  readonly note?: (origin: string, options: Readonly<Record<string, unknown>>) => LocalizedText | undefined;
  /** Shell completion for its value. */
  readonly completes?: 'file' | 'directory';
  /** Part of the value to hide from the process list: all of it, or what follows a colon. */
  readonly secret?: 'whole' | 'behind-colon';
  /** How the raw value is cleaned before parsing. The default `word` strips quotes and blanks around it, and `verbatim` keeps them. */
  readonly form?: ValueForm;
  /** Accepted on the command line and in the environment only, not in the configuration file. */
  readonly notInFile?: boolean;
  /**
   * If true, the flag is accepted only on the command line. This is needed if an environment variable or configuration key with this flag's
   * name already sets a different flag.
   */
  readonly lineOnly?: boolean;
  /**
   * The names and aliases of this flag that also name a setting of the daemon with another meaning. An environment variable or a top-level
   * key with such a name does not set this flag. The command line and the command's own section of the configuration file do.
   */
  readonly homonyms?: readonly string[];
  /**
   * An exception to `lineOnly`. If this function returns true for a value, the command's section of the configuration file may set the flag
   * to that value.
   */
  readonly claims?: (text: string) => boolean;
  /**
   * Aliases that are accepted only in environment variables and configuration files. On the command line, this command uses these names for
   * a different flag.
   */
  readonly settingNames?: readonly string[];
  /** The value to use if the flag is given without one, that is, at the end of the line or directly before another flag. */
  readonly bare?: string;
  /** For a preset: maps each value of this flag to new defaults of other options. */
  readonly implies?: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** A second short form, for users of etcdctl. */
  readonly otherShort?: string;
  /** The field of a cluster's spec that gets the value; see `spec-fields.ts`. */
  readonly field?: SpecField;
  /**
   * A special `value`, such as `never`, that turns a feature off by setting `field` to `to`. Any other value sets `field` to `otherwise`.
   */
  readonly off?: { value: string | number; field: SpecField; to: false | 0; otherwise?: true };
}

/** A `list` flag is repeatable. An `unneeded` flag is accepted for compatibility, and ignored. */
export type FlagKind = 'value' | 'list' | 'boolean' | 'unneeded';

/** `Value` is the type that the command receives; it includes undefined where there is no default. */
export interface Flag<Value = unknown> extends FlagSpec {
  readonly kind: FlagKind;
  readonly choices?: readonly string[];
  readonly defaultValue?: Value;
  /** @throws ValueError that describes a valid value. */
  parse(text: string): Value;
  /** Parses the value of a time flag, and also returns the time zone in which it was interpreted. */
  readonly readTime?: (text: string) => TypedTime;
  /** The key of another option that receives the unparsed value. */
  readonly textOption?: string;
}

type Defaulted<Value> = FlagSpec & { readonly default: Value };

/** Builds a flag. In the functions below, the overload with a `default` gives a flag whose value is never undefined. */
function flagOf<Value>(
  spec: FlagSpec & { readonly default?: Value },
  kind: FlagKind,
  parse: (text: string) => Value,
): Flag<Value> {
  const { default: defaultValue, ...rest } = spec;
  return { ...rest, kind, parse, ...(defaultValue === undefined ? {} : { defaultValue }) };
}

/** Returns whether a flag's value must be a single line. Free text and passwords may contain anything, including line breaks. */
function isOneLine({ form = 'word' }: FlagSpec): boolean {
  return form !== 'verbatim' && form !== 'user';
}

export function text(spec: Defaulted<string>): Flag<string>;
export function text(spec: FlagSpec): Flag<string | undefined>;
export function text(spec: FlagSpec): Flag<string | undefined> {
  return flagOf<string | undefined>({ value: 'text', ...spec }, 'value', isOneLine(spec) ? parseWord : parseText);
}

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

/** Defines a flag for a bucket or folder, such as `s3://backups/etcd`. `settleLocations` later splits it into its parts. */
export function location(spec: Defaulted<string>): Flag<string>;
export function location(spec: FlagSpec): Flag<string | undefined>;
export function location(spec: FlagSpec): Flag<string | undefined> {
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
  const defaults =
    written === undefined ? {} : { default: parseDuration(written), defaultText: { en: written, zh: written } };
  return flagOf<number | undefined>({ value: 'duration', form: 'ascii', ...rest, ...defaults }, 'value', parseDuration);
}

/** Defines a flag for a time, parsed into milliseconds since the epoch. `10m` and `14:03` are in the past, unless `direction` is set. */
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
      throw new ValueError({
        en: `The value must be one of ${choices.join(', ')}.`,
        zh: `只能是 ${choices.join('、')} 之一。`,
      });
    }
    return found;
  };
  return {
    ...flagOf<Choice | undefined>({ value: choices.join('|'), form: 'ascii', ...spec }, 'value', parse),
    choices,
  };
}

export function list(spec: Defaulted<string[]>): Flag<string[]>;
export function list(spec: FlagSpec): Flag<string[] | undefined>;
export function list(spec: FlagSpec): Flag<string[] | undefined> {
  return flagOf<string[] | undefined>({ value: 'list', ...spec }, 'list', parseList);
}

export function endpoints(spec: FlagSpec): Flag<string[] | undefined> {
  return flagOf<string[] | undefined>({ value: 'urls', form: 'ascii', ...spec }, 'list', parseEndpoints);
}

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

/** Defines a switch that is undefined unless it is given, because the command chooses its default at run time. */
export function optionalBoolean(spec: FlagSpec): Flag<boolean | undefined> {
  return flagOf<boolean | undefined>({ form: 'ascii', ...spec }, 'boolean', parseBoolean);
}

/** Defines a flag that is accepted only for compatibility with another tool. It has no effect, and `en` and `zh` explain why. */
export function unneeded(spec: FlagSpec): Flag<undefined> {
  return flagOf<undefined>({ value: 'value', form: 'verbatim', ...spec }, 'unneeded', () => undefined);
}

/** Defines a flag for a full etcd version, including the patch number. */
export function etcdRelease(spec: FlagSpec): Flag<string | undefined> {
  return flagOf<string | undefined>({ value: 'release', ...spec }, 'value', (given) => {
    if (/^v?3\.\d+\.\d+$/.test(given)) return given;
    throw new ValueError({ en: 'Specify the full version, such as 3.5.16.', zh: '请写完整的版本号，如 3.5.16。' });
  });
}

/** Defines a flag for a revision. As in etcdctl, it has the alias --rev, and 0 means the latest revision. */
export function revision(spec: FlagSpec): Flag<number | undefined> {
  const flag = count({ value: 'revision', aliases: ['rev'], ...spec });
  return { ...flag, parse: (given) => flag.parse(given) || undefined };
}
