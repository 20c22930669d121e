import type { DestinationSpec } from '@etcd-ops/bus';

/** The options that no flag sets. They describe the configuration file of a call, and are absent without one. */
export type SavedOptions = {
  configPath?: string;
  /** The state directory of the daemon that reads the same file. */
  daemonStateDir?: string;
  /** If `init` wrote the file, the keys of the options whose values come from the file. */
  savedByInit?: readonly string[];
  /** `init` wrote the file for a machine that takes no backups. */
  isOfWorkstation?: boolean;
  /** The store to which the backups of this call are copied. */
  offsite?: DestinationSpec;
};
