import type { LocalizedText } from '@etcd-ops/texts';
import type { SectionName } from './sections.ts';

/** Where the value of an option comes from. A flag takes precedence over an environment variable, and that over the configuration file. */
export type SettingSource = 'flag' | 'variable' | 'file';

/** The part of a call from which a command's definition tells what the call uses. */
export interface CallView<Options> {
  readonly options: Options;
  /** The arguments, of which the first may be an action such as `plan` in `gc plan`. */
  readonly words: readonly string[];
  /** The options that are set, as opposed to those that have their default. */
  readonly settings: ReadonlyMap<string, { readonly source: SettingSource }>;
}

/** Flags that have no effect in this call, by their section in the help or by their option keys, and the reason. */
export interface IdleFlags {
  sections?: readonly SectionName[];
  options?: readonly string[];
  because: LocalizedText;
}

/**
 * When a group of flags has an effect: only with one of the subcommands in `actions`, or only together with one of the flags in `needs`.
 * The group is named by option keys (`options`) or by whole sections of the help (`sections`).
 */
export type FlagScope<Key extends string = string> = {
  sections?: readonly SectionName[];
  options?: readonly Key[];
} & ({ actions: readonly string[] } | { needs: readonly Key[] });

/** What one call of a command needs, such as a repository, a live etcd or a fleet. The code that prepares a call reads only this. */
export interface Uses {
  /**
   * How the backups are located when flags are missing. `finds` takes those of the only cluster known on this host, for example from its
   * daemon. `named` takes a known cluster only if --cluster-name names it. `creates` uses only flags and defaults.
   */
  repository?: 'finds' | 'named' | 'creates' | undefined;
  /**
   * Which live etcd is used. `alone` is any cluster, independent of backups. `of-backups` is the cluster that the repository belongs to, so
   * etcdctl's variables cannot name another one. `if-named` is like `of-backups`, but never falls back to the default address.
   */
  etcd?: 'alone' | 'of-backups' | 'if-named' | undefined;
  /**
   * What the command needs from a fleet or daemon. With `runs-command`, the restorers do its work. With `one-cluster`, it asks for the
   * settings of one cluster. With `all-clusters`, it works on every cluster unless one is named.
   */
  fleet?: 'runs-command' | 'one-cluster' | 'all-clusters' | undefined;
  /** What it changes: one of the above, or the place in the first of these options that is set. */
  writes?: 'repository' | 'etcd' | 'fleet' | { options: readonly string[]; otherwise?: string } | undefined;
  /** It compares the ids of the clusters itself, so the known backups may go with other endpoints. */
  checksCluster?: boolean;
  /** It stores a full snapshot before it changes the cluster. */
  backsUpFirst?: boolean;
  /** It asks the members that the backups name, if it finds those. */
  asksRecordedMembers?: boolean;
  /** It maintains or copies a repository, often from cron, so it never leaves the default folder for the backups of a daemon. */
  tendsBackups?: boolean;
  /** The etcd user of --user is also the one that writes the keys. */
  writesAsUser?: boolean;
  /** It takes the state directory of a known cluster only while its daemon runs. */
  needsRunningDaemon?: boolean;
  /** It also takes the NATS of a known daemon. Other commands do without the daemon, and --nats would give their work to a fleet. */
  takesNats?: boolean;
  /** Its standard error is a log for programs, unless it is a terminal. */
  logs?: boolean;
  /** It runs until it is stopped, and sends alerts whose commands may be pasted on other hosts. */
  isDaemon?: boolean;
  /** It has the captured changes uploaded before it reads the backups (`store/flush-captured.ts`). */
  flushes?: boolean;
  /** It logs in on the hosts of --ssh, so saved hosts apply only if the endpoints belong to their cluster. */
  logsInOnHosts?: boolean;
  /** It decrypts objects with the keys of this host's API server, unless a flag names other keys. */
  findsApiServerKeys?: boolean;
  /** It needs the receivers of notifications that `init` saved. */
  needsSavedReceivers?: boolean;
  /** Its flags are settings to save, so the off-site store that they name is not opened for it. */
  savesSettings?: boolean;
  /** What it has changed is copied to the off-site store after it has succeeded, because no daemon may be running. */
  copiesOffsite?: 'backup' | 'pins' | undefined;
  /** The off-site store may be its target, so its failures do not suggest reading from there. */
  mayWriteOffsite?: boolean;
  /** The flags that have no effect in this call. The user is warned if one of them is given. */
  idle?: readonly IdleFlags[];
}
