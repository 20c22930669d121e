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
/** The output options. They are typed as strings, because each command supports different formats. */
type OutputOptions = { output: string; progress: string };

/** The options of any command. Only the shared flags are typed here. A command's `run` function gets the types of all its own flags. */
export type CallOptions = Readonly<
  Partial<StoreOptions & ConnectionOptions & KeyOptions & OutputOptions> & SavedOptions & Record<string, unknown>
>;

/** The configuration file that a call uses: the file that --config names, or the default file. */
export interface SavedSettings {
  readonly path: string;
  /** Whether commands find the file without --config. `readCall` sets this field. */
  readonly isDefault?: boolean;
  /** The kind of machine for which `init` wrote the file; undefined for any other file. */
  readonly role: 'host' | 'workstation' | undefined;
  /** The values that the file sets for the command, including values that a flag or an environment variable overrides. */
  readonly values: readonly FileValue[];
  readonly daemonStateDir: string | undefined;
  readonly hasOffsiteCopy: boolean;
  /**
   * Returns the options that the daemon reads from this file. They identify the cluster that the file describes.
   * @throws UsageError if the options are invalid for the daemon.
   */
  daemonOptions(): CallOptions;
}

/** What `init` saved on a host that backs up a cluster. */
export interface HostSettings {
  readonly endpoints: readonly string[];
  /** Whether a `recover` with the same settings as this call would find its ssh hosts in them. */
  readonly hasSshHosts: boolean;
}

/** One invocation of a command, with its settings from flags, the environment and the configuration file. `readCall` builds it. */
export interface Call {
  readonly command: Command;
  /** The definitions of all commands, which are needed to suggest another command to the user. */
  readonly commands: readonly Command[];
  /** The command line after the name of the command. */
  readonly args: readonly string[];
  readonly argument: string | undefined;
  /** The positional arguments after the first, for commands that take several. */
  readonly more: readonly string[];
  /** All positional arguments. */
  readonly words: readonly string[];
  /** The flags on the command line, as they were typed. */
  readonly given: readonly GivenValue[];
  readonly environment: Environment;
  readonly saved: SavedSettings | undefined;
  /** Reads what `init` saved on this machine for a cluster. `readCall` sets this field. */
  readonly readHostSettings?: (clusterName: string) => Promise<HostSettings | undefined>;
  /** The options that are set, each with its source. */
  readonly settings: Settings;
  /** The value of each option, from its setting, a preset or its default. */
  readonly options: CallOptions;
  /** Notes for the user before the command starts: one line each, for standard error. */
  readonly notes: readonly string[];
  /**
   * A note that the default configuration file was not used. If the user asked for machine-readable output, the note is printed only when
   * the command fails.
   */
  readonly failureNote?: LocalizedText | undefined;
}

/** Returns the resources that this invocation needs, as the command's definition declares them in `uses`. */
export function usesOfCall(call: Pick<Call, 'command' | 'options' | 'words' | 'settings'>): Uses {
  return call.command.uses?.(call) ?? {};
}

let current: Call | undefined;

/** Returns the command invocation that this process runs. Commands that are suggested in messages copy some of its flags. */
export function currentCall(): Call | undefined {
  return current;
}

export function setCurrentCall(call: Call | undefined): void {
  current = call;
}
