import type { Purpose } from '@etcd-ops/core';
import type { LocalizedText, UsageProblem } from '@etcd-ops/texts';
import type { CallView, FlagScope, Uses } from './command-uses.ts';
import type { Flag } from './flag.ts';
import type { StrayWordRule } from './near-misses.ts';
import type { SavedOptions } from './saved-options.ts';

/** The flags of a command by option key, such as `dataDir`. The flag's name is the key in kebab case (`--data-dir`). */
export type Flags = Readonly<Record<string, Flag>>;

type ValueOf<F> = F extends Flag<infer Value> ? Value : never;
type RequiredKeys<F extends Flags> = { [Key in keyof F]: undefined extends ValueOf<F[Key]> ? never : Key }[keyof F];

/** Options of a command: flags with a default are always set, the others only when given. */
export type OptionsOf<F extends Flags> = { [Key in RequiredKeys<F>]: ValueOf<F[Key]> } & {
  [Key in Exclude<keyof F, RequiredKeys<F>>]?: Exclude<ValueOf<F[Key]>, undefined>;
};

/** A set of flags that has, for each property of `Options`, a flag of the same name and type. */
export type FlagsFor<Options> = Flags & { readonly [Name in keyof Options]-?: Flag<Options[Name] | undefined> };

export interface ArgumentSpec extends LocalizedText {
  readonly name: string;
  readonly required: boolean;
  readonly choices?: readonly string[];
  /** The choice that applies if the argument is omitted. */
  readonly defaultChoice?: string;
  /** Shell completion for an argument without choices. */
  readonly completes?: 'file';
  /** Maximum number of further arguments; default 0. */
  readonly more?: number;
}

export interface Example extends LocalizedText {
  readonly command: string;
}

/** The content of the `-h` page of a command or action, apart from its first three examples. The page must fit on one screen. */
export interface ShortHelp<Key extends string = string> {
  /** What the command or action does. The default is the description of the command. */
  readonly about?: LocalizedText;
  /** The flags that users need most often. */
  readonly flags: readonly Key[];
  /** Commands that do a similar job, each with the situation in which it is the better choice. */
  readonly instead?: readonly Example[];
}

/** The help page of an action, such as `etcd-ops recover space`. It shows only the command's examples for this action. */
export interface ActionHelp<Key extends string = string> extends ShortHelp<Key> {
  /** What follows the action on the command line: `<name>...`. */
  readonly argument?: string;
  /** A short summary for the list of actions on the command's help page. */
  readonly summary: LocalizedText;
  readonly about: LocalizedText;
}

export interface CommandHelp<Key extends string = string> extends ShortHelp<Key> {
  readonly actions?: Readonly<Record<string, ActionHelp<Key>>>;
}

/** Headings of the list of all commands. */
export const TASKS = {
  try: { en: 'Try it', zh: '快速体验' },
  backup: { en: 'Back up', zh: '备份' },
  recover: { en: 'Recover', zh: '恢复' },
  monitor: { en: 'Monitor', zh: '监控' },
  look: { en: 'Inspect', zh: '查看' },
  maintain: { en: 'Maintain backups', zh: '维护备份' },
  fleet: { en: 'Run a fleet', zh: '多集群管理' },
  shell: { en: 'This program', zh: '其他' },
} as const satisfies Record<string, LocalizedText>;

export type TaskName = keyof typeof TASKS;

/** The parsed options of a command together with their raw sources, for `CommandSpec.check`. */
export interface ResolvedCall {
  /** The final values, after flags, variables, the configuration file and defaults were merged. */
  readonly options: Readonly<Record<string, unknown>>;
  readonly argument: string | undefined;
  /** Each flag on the command line. `-o json` has the key `output`, the spelling `-o` and the text `json`. */
  readonly given: readonly { named: { key: string }; spelling: string; text: string }[];
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Each setting of the configuration file, with its position (`etcd-ops.yaml, line 3`) and its unparsed values. */
  readonly file: readonly { name?: string; where: string; texts: readonly string[] }[];
  /** Removes quotes and blanks around a raw value. */
  readonly read?: (text: string, form: 'word') => string;
}

/** A command that a report or an error message of the running command suggests. */
export interface Suggestion {
  /** Its first argument, such as `quorum` in `recover quorum`. */
  readonly action: string;
  /** Whether the suggested command and action are the same as those that are running. */
  readonly isRepeated: boolean;
}

/** The definition of a command. `Options` is the type of the parsed flag values that its functions receive. */
export interface CommandSpec<F extends Flags, Options = OptionsOf<F> & SavedOptions> {
  readonly name: string;
  /** The command whose section of the configuration file also applies to this one. */
  readonly aliasOf?: string;
  /** The heading under which `etcd-ops help all` lists the command. */
  readonly task: TaskName;
  /** A short summary for lists of commands, without a full stop. */
  readonly summary: LocalizedText;
  /** Full sentences for `--help-all` and the manual page. */
  readonly description: LocalizedText;
  readonly argument?: ArgumentSpec;
  /** The words after `--` are a program and its arguments. `run` receives them as `more`, and returns the program's exit code. */
  readonly runsProgram?: boolean;
  readonly flags: F;
  readonly help: CommandHelp<NoInfer<keyof F & string>>;
  /** Example command lines. `--help` shows the first three, and `--help-all` shows all of them. */
  readonly examples: readonly Example[];
  /** Specific exit codes of this command, in addition to 0, 1, 2 and 130. */
  readonly exitCodes?: readonly number[];
  /**
   * The resources that the command needs, such as backups or a running etcd. Before `run` is called, these resources are located, and the
   * options that describe them are filled in.
   */
  readonly uses?: (call: CallView<NoInfer<Options>>) => Uses;
  /**
   * The flags that apply only to some actions, or only together with another flag. Using such a flag elsewhere causes a warning. A test
   * checks that their help texts state the restriction.
   */
  readonly flagScopes?: readonly FlagScope<NoInfer<keyof F & string>>[];
  /**
   * Returns the flags to carry over when another command's message suggests this command. Their values are copied from the command that
   * printed the message.
   */
  readonly inherits?: (suggestion: Suggestion) => Flags;
  /** Replaces saved settings that do not apply to this invocation. It runs before the cluster is located. */
  readonly overrideSettings?: (call: CallView<NoInfer<Options>>) => NoInfer<Options>;
  /** Rules that guess what the user meant by an unexpected positional argument. The first rule that matches is used. */
  readonly strayWords?: readonly StrayWordRule[];
  /** Returns a hint for an unknown flag, for cases in which the most similar flag name would be a wrong suggestion. */
  readonly flagHint?: (spelling: string) => LocalizedText | undefined;
  /**
   * Returns the purpose of this invocation, such as a recovery. On a nearly full disk, a recovery may use more of the remaining space than
   * other work may. The default is `routine`.
   */
  readonly purpose?: (options: NoInfer<Options>) => Purpose;
  /**
   * Validates the raw arguments and settings. It finds mistakes that are not visible in the merged options, such as a flag that was given
   * twice.
   */
  readonly check?: (call: ResolvedCall) => UsageProblem[];
  /** Runs the command. It must load its dependencies with `import()`, so that help and completion stay fast. */
  run(options: OptionsOf<F>, argument: string | undefined, more: readonly string[]): Promise<number | void>;
}

/**
 * The type through which shared code sees any command. That code does the parsing, the preparation before a command runs, the help, the
 * shell completion and the manual.
 */
export type Command = Omit<CommandSpec<Flags, Readonly<Record<string, unknown>>>, 'run'>;

export interface RunnableCommand extends Command {
  run(options: Record<string, unknown>, argument: string | undefined, more: readonly string[]): Promise<number | void>;
}

/**
 * Defines a command. Its flags and their aliases, the `ETCD_OPS_*` environment variables, the configuration keys, the help in both
 * languages, shell completion and docs/COMMANDS.md are all derived from this definition.
 */
export function defineCommand<const F extends Flags>(spec: CommandSpec<F>): RunnableCommand {
  // The cast is safe, because the options are parsed by the same flags that define their type.
  return spec as unknown as RunnableCommand;
}

/** Converts an option such as `dataDir` to its flag name, `data-dir`. */
export function flagName(key: string): string {
  return key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Converts a flag name such as `data-dir` to its environment variable, `ETCD_OPS_DATA_DIR`. */
export function variableName(name: string): string {
  return `ETCD_OPS_${name.toUpperCase().replaceAll('-', '_')}`;
}
