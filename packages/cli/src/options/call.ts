import type { LocalizedText } from '@etcd-ops/texts';
import type { AsOfOptions } from './as-of-option.ts';
import type { Uses } from './command-uses.ts';
import type { Command, OptionsOf } from './define-command.ts';
import type { DestinationOptions } from './destination-option.ts';
import type { EtcdOptions } from './etcd-options.ts';
import type { natsFlags, natsOpsFlags } from './nats-options.ts';
import type { OffsiteOptions } from './offsite-options.ts';
import type { IdentityOptions, RecipientOptions } from './packing-options.ts';
import type { GivenValue } from './read-arguments.ts';
import type { RepositoryOptions } from './repository-options.ts';
import type { Environment, FileValue, Settings } from './resolve-options.ts';
import type { SavedOptions } from './saved-options.ts';

type StoreOptions = RepositoryOptions & DestinationOptions & AsOfOptions & OffsiteOptions;
type ConnectionOptions = EtcdOptions & OptionsOf<typeof natsFlags & typeof natsOpsFlags>;
type KeyOptions = IdentityOptions & RecipientOptions;
/** The formats differ between commands. */
type OutputOptions = { output: string; progress: string };

/** The options of any command. Those of the shared flags have their types here, and a command's `run` gets the types of all its own. */
export type CallOptions = Readonly<
  Partial<StoreOptions & ConnectionOptions & KeyOptions & OutputOptions> & SavedOptions & Record<string, unknown>
>;

/** The configuration file of a call: the one of --config, or the default one. */
export interface SavedSettings {
  readonly path: string;
  /** The kind of machine for which `init` wrote the file; undefined for any other file. */
  readonly role: 'host' | 'workstation' | undefined;
  /** Its values for the command, also those that a flag or an environment variable overrules. */
  readonly values: readonly FileValue[];
  readonly daemonStateDir: string | undefined;
  readonly hasOffsiteCopy: boolean;
  /**
   * Returns the options that the daemon gets from this file, which tell the cluster that the file is for.
   * @throws UsageError if the daemon would refuse them.
   */
  daemonOptions(): CallOptions;
}

/** One call of a command, with all that its flags, the environment and the configuration file say. `call/read-call.ts` builds it. */
export interface Call {
  readonly command: Command;
  /** All commands, of which the call may suggest others. */
  readonly commands: readonly Command[];
  /** The command line after the name of the command. */
  readonly args: readonly string[];
  readonly argument: string | undefined;
  /** Further arguments, for commands that take several. */
  readonly more: readonly string[];
  /** The argument and the further ones. */
  readonly words: readonly string[];
  /** The flags on the command line, as they were typed. */
  readonly given: readonly GivenValue[];
  readonly environment: Environment;
  readonly saved: SavedSettings | undefined;
  /** The options that are set, each with its source. */
  readonly settings: Settings;
  /** The value of each option, from its setting, a preset or its default. */
  readonly options: CallOptions;
  /** Notes for the user before the command starts: one line each, for standard error. */
  readonly notes: readonly string[];
  /** Says that the default file is not used. It is kept for a failure if a program reads standard error. */
  readonly failureNote?: LocalizedText | undefined;
}

/** Returns what the definition of the command declares for this call. */
export function usesOfCall(call: Pick<Call, 'command' | 'options' | 'words' | 'settings'>): Uses {
  return call.command.uses?.(call) ?? {};
}

let current: Call | undefined;

/** Returns the call that this process runs. The commands that it suggests repeat some of its flags. */
export function currentCall(): Call | undefined {
  return current;
}

export function setCurrentCall(call: Call): void {
  current = call;
}
