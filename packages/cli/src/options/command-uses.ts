import type { LocalizedText } from '@etcd-ops/texts';
import type { SectionName } from './sections.ts';

/** Where the value of an option comes from. A flag overrides an environment variable, which overrides the configuration file. */
export type SettingSource = 'flag' | 'variable' | 'file';

/** The parts of an invocation that a command's definition may read to decide which resources the command needs. */
export interface CallView<Options> {
  readonly options: Options;
  /** The arguments, of which the first may be an action such as `plan` in `gc plan`. */
  readonly words: readonly string[];
  /** The options that were set explicitly. Options that have their default value are not included. */
  readonly settings: ReadonlyMap<string, { readonly source: SettingSource }>;
}

/** Flags that have no effect in this invocation of a command, selected by help section or by option key, and the reason why. */
export interface IdleFlags {
  sections?: readonly SectionName[];
  options?: readonly string[];
  because: LocalizedText;
}

/**
 * The condition under which a group of flags has an effect. It requires either one of the subcommands in `actions`, or one of the flags in
 * `needs`. The group is specified by option keys (`options`) or by whole sections of the help (`sections`).
 */
export type FlagScope<Key extends string = string> = {
  sections?: readonly SectionName[];
  options?: readonly Key[];
} & ({ actions: readonly string[] } | { needs: readonly Key[] });

/**
 * What one invocation of a command needs, such as a repository, a live etcd or a fleet. The code that prepares the invocation relies on
 * this declaration alone.
 */
export interface Uses {
  /**
   * How the backups are located when flags are missing.
   * - `finds`: if daemons or services on this host back up exactly one cluster, that cluster's backups are used.
   * - `named`: the backups of a daemon or service are used only if --cluster-name selects its cluster.
   * - `creates`: only flags and defaults are used.
   */
  repository?: 'finds' | 'named' | 'creates' | undefined;
  /**
   * Which live etcd is used.
   * - `alone`: any cluster, independent of backups.
   * - `of-backups`: the cluster that the repository belongs to. etcdctl's environment variables cannot select a different cluster.
   * - `if-named`: like `of-backups`, but the command never falls back to etcd's default address.
   */
  etcd?: 'alone' | 'of-backups' | 'if-named' | undefined;
  /**
   * What the command needs from a fleet or daemon.
   * - `runs-command`: the restorer service, which reads the backups, does the command's work.
   * - `one-cluster`: the command requests the settings of one cluster.
   * - `all-clusters`: the command works on every cluster, unless the user specifies one.
   */
  fleet?: 'runs-command' | 'one-cluster' | 'all-clusters' | undefined;
  /**
   * What the command changes: the repository, etcd, the fleet, or a location that an option specifies. For a location, `options` lists the
   * candidate options in order of precedence.
   */
  writes?: 'repository' | 'etcd' | 'fleet' | { options: readonly string[]; otherwise?: string } | undefined;
  /**
   * The command itself checks that etcd and the backups have the same cluster ID. It may therefore use automatically found backups even if
   * the user gives etcd endpoints that differ from the ones configured for those backups.
   */
  checksCluster?: boolean;
  /** The command takes a full snapshot before it changes the cluster. */
  backsUpFirst?: boolean;
  /** The command connects to the etcd members that are recorded in the backups, if it finds any backups. */
  asksRecordedMembers?: boolean;
  /**
   * The command maintains or copies a repository, often from cron. It must always work on the same repository, so it never switches from
   * the default directory to a daemon's backups.
   */
  tendsBackups?: boolean;
  /** The etcd user of --user is also used to write keys. */
  writesAsUser?: boolean;
  /** The command uses the state directory of an automatically found daemon only while that daemon is running. */
  needsRunningDaemon?: boolean;
  /**
   * The command also uses the NATS connection settings of the daemon that was found. Other commands do not get these settings, because they
   * would take the `nats` option as a request to let a fleet do their work.
   */
  takesNats?: boolean;
  /** The command writes a structured log to standard error, unless standard error is a terminal. */
  logs?: boolean;
  /** The command runs until it is stopped. Its alerts suggest commands that users may paste on other hosts. */
  isDaemon?: boolean;
  /** Before the command reads the backups, it asks the daemon to upload the changes captured so far (`store/flush-captured.ts`). */
  flushes?: boolean;
  /**
   * The command logs in to the hosts of --ssh. Hosts from the configuration file are then used only if the endpoints belong to the cluster
   * that the file describes.
   */
  logsInOnHosts?: boolean;
  /** The command can reach etcd through the hosts of --ssh. The option `sshUse` tells it when to do so (`choose-cluster/ssh-use.ts`). */
  tunnelsToEtcd?: boolean;
  /** The command decrypts Kubernetes objects with the keys of this host's API server, unless a flag names other keys. */
  findsApiServerKeys?: boolean;
  /** The command needs the notification receivers that `init` saved. */
  needsSavedReceivers?: boolean;
  /** The command only saves its flags as settings, so the off-site store that they specify is not opened before the command runs. */
  savesSettings?: boolean;
  /** After a success, the backup or pins that the command wrote are copied off site, because there may be no daemon to copy them later. */
  copiesOffsite?: 'backup' | 'pins' | undefined;
  /** The command may write to the off-site store, so its error messages do not suggest reading from that store. */
  mayWriteOffsite?: boolean;
  /** The flags that have no effect in this invocation. The user is warned if one of them is given. */
  idle?: readonly IdleFlags[];
}
