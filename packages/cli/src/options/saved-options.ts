import type { DestinationSpec } from '@etcd-ops/bus';

/** The options that no flag sets. They describe where the settings of a command come from. */
export type SavedOptions = {
  configPath?: string;
  /** The state directory of the daemon that reads the same file. */
  daemonStateDir?: string;
  /** If `init` wrote the file, the keys of the options whose values come from the file. */
  savedByInit?: readonly string[];
  /** Whether `init` wrote the file for a workstation, which takes no backups. */
  isOfWorkstation?: boolean;
  /** Whether etcd's endpoints were left to the backups or a fleet. Those addresses are meant for other machines. */
  areEndpointsBorrowed?: boolean;
  /** The off-site store that holds a copy of the backups that the command works on. */
  offsite?: DestinationSpec;
};
