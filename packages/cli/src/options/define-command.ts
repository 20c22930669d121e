import type { Purpose } from '@etcd-ops/core';
import type { LocalizedText, UsageProblem } from '@etcd-ops/texts';
import type { CallView, FlagScope, Uses } from './command-uses.ts';
import type { Flag } from './flag.ts';
import type { StrayWordRule } from './near-misses.ts';
import type { SavedOptions } from './saved-options.ts';

/** Keyed by the name that the command uses (`dataDir`); the flag is the same in kebab case (`--data-dir`). */
export type Flags = Readonly<Record<string, Flag>>;

type ValueOf<F> = F extends Flag<infer Value> ? Value : never;
type RequiredKeys<F extends Flags> = { [Key in keyof F]: undefined extends ValueOf<F[Key]> ? never : Key }[keyof F];

/** Options of a command: flags with a default are always set, the others only when given. */
export type OptionsOf<F extends Flags> = { [Key in RequiredKeys<F>]: ValueOf<F[Key]> } & {
  [Key in Exclude<keyof F, RequiredKeys<F>>]?: Exclude<ValueOf<F[Key]>, undefined>;
};

/** Requires a flag of the same name and type for each property of `Options`. */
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

/** What the short page of a command or action shows, besides its first three examples. The page must fit one screen. */
export interface ShortHelp<Key extends string = string> {
  /** What it does; default: the description of the command. */
  readonly about?: LocalizedText;
  /** The flags that most calls need. */
  readonly flags: readonly Key[];
  /** Commands that do a similar job, each with the case in which it is the better one. */
  readonly instead?: readonly Example[];
}

/** The page of `etcd-ops recover space`. Its examples are those of the command that name the action. */
export interface ActionHelp<Key extends string = string> extends ShortHelp<Key> {
  /** What follows the action on the command line: `<name>...`. */
  readonly argument?: string;
  /** Half a line for the page of the command. */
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

/** A parsed call with its raw sources, for `CommandSpec.check`. */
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

/** A command that a report or a failure of the current call suggests. */
export interface Suggestion {
  /** Its first argument, such as `quorum` in `recover quorum`. */
  readonly action: string;
  /** Whether the current call is the same command with the same action. */
  readonly isRepeated: boolean;
}

/** The definition of a command. `Options` is the type in which its functions get the values of its flags. */
export interface CommandSpec<F extends Flags, Options = OptionsOf<F> & SavedOptions> {
  readonly name: string;
  /** The command whose section of the configuration file also applies to this one. */
  readonly aliasOf?: string;
  /** The heading under which `etcd-ops help all` lists the command. */
  readonly task: TaskName;
  /** Half a line for lists of commands, without a full stop. */
  readonly summary: LocalizedText;
  /** Full sentences for `--help-all` and the manual page. */
  readonly description: LocalizedText;
  readonly argument?: ArgumentSpec;
  /** The words behind `--` are a program with its arguments. `run` gets them as `more`, and returns its exit code. */
  readonly runsProgram?: boolean;
  readonly flags: F;
  readonly help: CommandHelp<NoInfer<keyof F & string>>;
  /** `--help` shows the first three, and `--help-all` the others, too. */
  readonly examples: readonly Example[];
  /** Specific exit codes of this command, in addition to 0, 1, 2 and 130. */
  readonly exitCodes?: readonly number[];
  /** What a call needs, such as backups or a running etcd. Those are found before `run`, and their options are filled in. */
  readonly uses?: (call: CallView<NoInfer<Options>>) => Uses;
  /** The flags that belong to some actions or to another flag. Elsewhere they get a warning. A test compares this with their help. */
  readonly flagScopes?: readonly FlagScope<NoInfer<keyof F & string>>[];
  /** The flags that this command takes from the current call when a report or a failure suggests it. */
  readonly inherits?: (suggestion: Suggestion) => Flags;
  /** Replaces saved settings that do not fit this call. It runs before the cluster is looked for. */
  readonly overrideSettings?: (call: CallView<NoInfer<Options>>) => NoInfer<Options>;
  /** Guesses what a word without a flag was meant for. The first rule with an answer counts. */
  readonly strayWords?: readonly StrayWordRule[];
  /** Says what to write instead of an unknown flag, where the most similar flag would be a wrong guess. */
  readonly flagHint?: (spelling: string) => LocalizedText | undefined;
  /** A recovery gets more of a tight disk. The default is `routine`. */
  readonly purpose?: (options: NoInfer<Options>) => Purpose;
  /** Validates the raw call, for mistakes that the merged options hide, such as a flag that was given twice. */
  readonly check?: (call: ResolvedCall) => UsageProblem[];
  /** Loads its dependencies with `import()` when it is called, so that help and completion stay fast. */
  run(options: OptionsOf<F>, argument: string | undefined, more: readonly string[]): Promise<number | void>;
}

/** A command as the general code sees it: for parsing, preparing a call, help, completion and the manual. */
export type Command = Omit<CommandSpec<Flags, Readonly<Record<string, unknown>>>, 'run'>;

export interface RunnableCommand extends Command {
  run(options: Record<string, unknown>, argument: string | undefined, more: readonly string[]): Promise<number | void>;
}

/**
 * Single source for the description of a command. Its flags, their other spellings, `ETCD_OPS_*` variables, configuration keys, help in
 * both languages, completion and docs/COMMANDS.md are derived from it.
 */
export function defineCommand<const F extends Flags>(spec: CommandSpec<F>): RunnableCommand {
  // The flags that define the type of the options also parsed them.
  return spec as unknown as RunnableCommand;
}

/** Converts an option such as `dataDir` to its flag name, `data-dir`. */
export function flagName(key: string): string {
  return key.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
}

/** Converts a flag name such as `data-dir` to its variable, `ETCD_OPS_DATA_DIR`. */
export function variableName(name: string): string {
  return `ETCD_OPS_${name.toUpperCase().replaceAll('-', '_')}`;
}
