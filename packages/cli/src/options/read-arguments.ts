import { flagsByName, type NamedFlag, shortForms } from './flag-index.ts';
import type { UsageProblem } from '@etcd-ops/texts';

/** Matches the values that are accepted after a boolean flag. Digits and single letters are excluded, because they may be file names. */
const SWITCH_WORD = /^(?:true|false|yes|no|on|off)$/i;

export const HELP_FLAGS: ReadonlySet<string> = new Set(['-h', '--help', '--help-all']);

export type HelpDetail = 'short' | 'all';

/** A value on the command line, as written. */
export interface GivenValue {
  readonly named: NamedFlag;
  /** The spelling used: `--cacert`, `-o`, `--no-verify`. */
  readonly spelling: string;
  readonly text: string;
}

export interface ReadArguments {
  readonly given: readonly GivenValue[];
  readonly positional: readonly string[];
  /** The words after `--`. They are also included at the end of the positional arguments. */
  readonly behindDashes: readonly string[];
  readonly helpAsked: HelpDetail | undefined;
  /** The flags that were typed but do not exist, without their values. The caller suggests the most similar names. */
  readonly unknown: readonly string[];
  readonly problems: readonly UsageProblem[];
}

/**
 * Parses `--flag v`, `--flag=v`, `-f v`, `-f=v`; for booleans also `--flag`, `--flag false`, `--flag no` and `--no-flag`. After `--`
 * everything is positional. Continues after a mistake to report all of them together.
 */
export function readArguments(args: readonly string[], flags: readonly NamedFlag[]): ReadArguments {
  const reader = new ArgumentReader(args, flags);
  reader.readAll();
  return reader;
}

class ArgumentReader implements ReadArguments {
  readonly given: GivenValue[] = [];
  readonly positional: string[] = [];
  behindDashes: string[] = [];
  readonly unknown: string[] = [];
  readonly problems: UsageProblem[] = [];
  helpAsked: HelpDetail | undefined;
  readonly #unread: string[];
  readonly #byName: ReadonlyMap<string, NamedFlag>;
  readonly #byShort: ReadonlyMap<string, NamedFlag>;
  /**
   * The flag on the command line whose meaning a boolean flag can change. For example, with `--prefix`, `--before-delete KEY` becomes
   * `--before-delete-prefix KEY`. `#hasWideningSwitch` says whether that boolean flag was given.
   */
  readonly #widenableFlag: NamedFlag | undefined;
  #hasWideningSwitch = false;

  constructor(args: readonly string[], flags: readonly NamedFlag[]) {
    this.#unread = [...args];
    this.#byName = flagsByName(flags);
    this.#byShort = new Map(flags.flatMap((named) => shortForms(named.flag).map((short) => [short, named] as const)));
    this.#widenableFlag = flags.find(({ name, flag }) => flag.widened !== undefined && isOnLine(name, args));
  }

  readAll(): void {
    for (let next = this.#unread.shift(); next !== undefined; next = this.#unread.shift()) {
      const argument = this.#withPlainDashes(next);
      if (argument === '--') this.behindDashes = this.#unread.splice(0);
      else if (!argument.startsWith('-') || argument === '-') this.positional.push(argument);
      else this.#readFlag(argument);
    }
    this.positional.push(...this.behindDashes);
    if (this.#hasWideningSwitch) this.#widen();
    for (const value of [...this.given]) this.#splitAtSign(value);
  }

  /** Converts a long dash back to `--`, because word processors and chat programs replace `--` with a long dash. */
  #withPlainDashes(argument: string): string {
    // For example, `—bucket=b` gives the name `bucket`. The whole match includes the name.
    const [matched = '', name = ''] = /^[\u2010-\u2015\u2212]+-?([a-z][a-z-]*)/.exec(argument) ?? [];
    const isFlag = this.#byName.has(name) || this.#byName.has(name.replace(/^no-/, ''));
    return isFlag ? `--${name}${argument.slice(matched.length)}` : argument;
  }

  #readFlag(argument: string): void {
    const equals = argument.indexOf('=');
    const spelling = equals < 0 ? argument : argument.slice(0, equals);
    const inline = equals < 0 ? undefined : argument.slice(equals + 1);
    // Accept a value that is attached to a short flag, as in kubectl's `-oyaml` and `-lapp=web`. A word such as `-endpoints` is treated as
    // a misspelt long flag instead.
    const attachedTo = /^-[a-zA-Z][^=]/.test(argument) ? this.#byShort.get(argument[1]!) : undefined;
    if (attachedTo !== undefined && attachedTo.flag.kind !== 'boolean' && !this.#byName.has(spelling.slice(1))) {
      this.#readValue(attachedTo, { spelling: argument.slice(0, 2), inline: argument.slice(2) });
      return;
    }
    if (HELP_FLAGS.has(spelling)) {
      this.helpAsked = spelling === '--help-all' ? 'all' : (this.helpAsked ?? 'short');
      return;
    }
    if (this.#widenableFlag !== undefined && spelling === `--${this.#widenableFlag.flag.widened!.by}`) {
      this.#readWideningSwitch(this.#widenableFlag, { spelling, inline });
      return;
    }
    const known = spelling.startsWith('--') ? this.#byName : this.#byShort;
    const named = known.get(spelling.replace(/^--?/, ''));
    if (named === undefined) this.#readNegatedOrUnknown(spelling, inline);
    else this.#readValue(named, { spelling, inline });
  }

  /**
   * Parses the boolean flag `--prefix` in `--before-delete KEY --prefix`. A value after this `--prefix` is ambiguous. The user may mean the
   * prefix of the deleted keys, or may mean the command's ordinary `--prefix` flag. A usage error then shows how to write each of the two.
   */
  #readWideningSwitch(
    widened: NamedFlag,
    { spelling, inline }: { spelling: string; inline: string | undefined },
  ): void {
    const isValue = (text: string | undefined): text is string => text !== undefined && !text.startsWith('-');
    const value = inline ?? (isValue(this.#unread[0]) ? this.#unread.shift() : undefined);
    if (value === undefined || /^(true|false)$/i.test(value)) {
      this.#hasWideningSwitch = value?.toLowerCase() !== 'false';
      return;
    }
    const ordinaryName = this.#byName.get(spelling.slice(2))!.name;
    const { name, flag } = widened;
    this.problems.push({
      message: {
        en: `${spelling} takes no value when used with --${name}, but ${value} was given`,
        zh: `${spelling} 与 --${name} 同用时不带值，却给了 ${value}`,
      },
      remedy: {
        en: `To select all keys with this prefix, use --${flag.widened!.to} ${value}. Otherwise use --${ordinaryName} ${value}.`,
        zh: `若指以此开头的所有 key，请写 --${flag.widened!.to} ${value}；否则请写 --${ordinaryName} ${value}。`,
      },
    });
  }

  /** Reassigns the values of the widenable flag to its wider form, such as `--before-delete-prefix`. */
  #widen(): void {
    const from = this.#widenableFlag!;
    const to = this.#byName.get(from.flag.widened!.to)!;
    for (const [index, value] of this.given.entries()) {
      if (value.named === from) this.given[index] = { ...value, named: to };
    }
  }

  /** Splits a value such as `--revision 184467@2` into `--revision 184467` and `--timeline 2`. */
  #splitAtSign(value: GivenValue): void {
    const { named, spelling, text } = value;
    const timelineFlag = named.flag.behindAt === undefined ? undefined : this.#byName.get(named.flag.behindAt);
    const [, revision, timeline] = /^\s*([\d,]+)@t?(\d+)\s*$/.exec(text) ?? [];
    if (timelineFlag === undefined || revision === undefined || timeline === undefined) return;
    const index = this.given.indexOf(value);
    this.given[index] = { named, spelling, text: revision };
    // If the flag is repeated, only its final value is used. An `@` in one of its earlier values must not set --timeline.
    if (this.given.findLastIndex((one) => one.named === named) !== index) return;
    const explicit = this.given.findLast((one) => one.named === timelineFlag);
    if (explicit !== undefined && Number(explicit.text) !== Number(timeline)) {
      this.problems.push({
        message: {
          en: `${spelling} ${text} and ${explicit.spelling} ${explicit.text} contradict each other`,
          zh: `${spelling} ${text} 与 ${explicit.spelling} ${explicit.text} 相互矛盾`,
        },
        remedy: { en: `Omit ${explicit.spelling}.`, zh: `请去掉 ${explicit.spelling}。` },
      });
      return;
    }
    // Record the original flag with its value as the spelling. An error about --timeline then shows that the timeline came from the `@` in
    // that value.
    this.given.push({ named: timelineFlag, spelling: `${spelling} ${text}`, text: timeline });
  }

  #readNegatedOrUnknown(spelling: string, inline: string | undefined): void {
    const negated = spelling.startsWith('--no-') ? this.#byName.get(spelling.slice('--no-'.length)) : undefined;
    if (negated?.flag.kind === 'boolean' && inline === undefined) {
      this.given.push({ named: negated, spelling, text: 'false' });
    } else if (negated?.flag.kind === 'boolean') {
      this.problems.push({
        message: {
          en: `${spelling} takes no value, but ${inline} was given`,
          zh: `${spelling} 不带值，却给了 ${inline}`,
        },
        remedy: {
          en: `Use ${spelling}, or --${negated.name}=${inline}.`,
          zh: `请写 ${spelling}，或 --${negated.name}=${inline}。`,
        },
      });
    } else {
      this.unknown.push(spelling);
      // Skip the next word, which is most likely the value of the unknown flag. A separate error for it would only confuse the user.
      if (inline === undefined && this.#unread[0]?.startsWith('-') === false) this.#unread.shift();
    }
  }

  #readValue(named: NamedFlag, { spelling, inline }: { spelling: string; inline: string | undefined }): void {
    const [next] = this.#unread;
    const isBoolean = named.flag.kind === 'boolean';
    if (inline !== undefined) {
      // kubectl's `--dry-run=client` and `--dry-run=server` both count as true.
      const isDryRun = isBoolean && spelling === '--dry-run' && /^(?:client|server)$/.test(inline);
      this.given.push({ named, spelling, text: isDryRun ? 'true' : inline });
    } else if (isBoolean && !(next !== undefined && SWITCH_WORD.test(next))) {
      this.given.push({ named, spelling, text: 'true' });
    } else if (named.flag.bare !== undefined && (next === undefined || next.startsWith('-'))) {
      // The flag may be given without a value, and `bare` is then its value.
      this.given.push({ named, spelling, text: named.flag.bare });
    } else if (next === undefined || next.startsWith('--')) {
      this.problems.push({
        message: { en: `${spelling} needs a value`, zh: `${spelling} 需要一个值` },
        remedy: {
          en: `Use ${spelling} <${named.flag.value ?? 'value'}>. If the value begins with --, use ${spelling}=<value>.`,
          zh: `请写 ${spelling} <${named.flag.value ?? 'value'}>；以 -- 开头的值需写成 ${spelling}=<value>。`,
        },
      });
    } else {
      this.given.push({ named, spelling, text: next });
      this.#unread.shift();
    }
  }
}

function isOnLine(name: string, args: readonly string[]): boolean {
  return beforeDashes(args).some((one) => one === `--${name}` || one.startsWith(`--${name}=`));
}

/** Returns the arguments before `--`. Only these can be flags of etcd-ops. */
export function beforeDashes(args: readonly string[]): readonly string[] {
  return args.includes('--') ? args.slice(0, args.indexOf('--')) : args;
}
