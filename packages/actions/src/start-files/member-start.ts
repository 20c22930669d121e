/**
 * The settings with which a member starts. The systemd unit, the configuration file, the environment file and the static pod are all
 * generated from them.
 */
export interface MemberStart {
  name: string;
  dataDir: string;
  /** The WAL directory, if it is separate from the data directory. */
  walDir: string | undefined;
  listenPeerUrls: string[];
  listenClientUrls: string[];
  advertisePeerUrls: string[];
  advertiseClientUrls: string[];
  initialCluster: string;
  token: string;
  clientTls: TlsFiles | undefined;
  peerTls: TlsFiles | undefined;
  /** The version of the etcd that was backed up, as precisely as it is known: `3.5.16` or `3.5`. */
  etcdVersion: string;
  owner: string | undefined;
  /** `existing`: the member joins a live cluster, with an empty data directory. */
  state: 'new' | 'existing';
  /** Further flags of etcd, without dashes, with their values as on a command line. */
  settings: Record<string, string>;
  sources: SettingSources;
  /** The values that had to be guessed. `certificates` is the folder in which the certificate files are assumed to be. */
  assumptions?: { certificates: string | undefined; dataDir: boolean; clientUrls: boolean };
}

export type PlannedStart = Omit<MemberStart, 'settings' | 'sources'>;

export interface TlsFiles {
  caFile: string;
  certFile: string;
  keyFile: string;
}

/** Where the settings of a member come from, by the names of etcd's flags. */
export interface SettingSources {
  /** The settings that were read from the running cluster or its backup. */
  learned: string[];
  /** The TLS settings that were derived from the running members' TLS settings. */
  likeOthers?: string[];
  /** The member's configuration file, if the user specified one, and the settings that were taken from it. */
  file: { path: string; taken: string[] } | undefined;
  /** The settings whose value in the configuration file differs from the cluster's value. The generated files use the cluster's value. */
  differing: { name: string; written: string; inFile: string }[];
  /** The settings that cannot be written to the generated files that start etcd, or that this version of etcd does not support. */
  leftOut: string[];
  /** The cluster-wide settings whose values could not be determined. etcd's defaults apply to them. */
  unknown: string[];
}
