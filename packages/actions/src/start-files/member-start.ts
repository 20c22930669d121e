/** Start settings of a member: the single source for the unit, the configuration file, the environment file and the pod. */
export interface MemberStart {
  name: string;
  dataDir: string;
  /** Set when the log is in another directory. */
  walDir: string | undefined;
  listenPeerUrls: string[];
  listenClientUrls: string[];
  advertisePeerUrls: string[];
  advertiseClientUrls: string[];
  initialCluster: string;
  token: string;
  clientTls: TlsFiles | undefined;
  peerTls: TlsFiles | undefined;
  /** Version of the etcd that wrote the backup, as far as known: `3.5.16` or `3.5`. */
  etcdVersion: string;
  owner: string | undefined;
  /** `existing`: the member joins a live cluster, with an empty data directory. */
  state: 'new' | 'existing';
  /** Further flags of etcd, without dashes, with their values as on a command line. */
  settings: Record<string, string>;
  sources: SettingSources;
  /** The values that had to be guessed. `certificates` is the guessed folder of the certificate files. */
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
  /** From the cluster or its backup. */
  learned: string[];
  /** The settings of TLS that follow those of the running members. */
  likeOthers?: string[];
  /** The member's configuration, if one was named. */
  file: { path: string; taken: string[] } | undefined;
  /** Settings in which that file differs from the cluster, whose value was written. */
  differing: { name: string; written: string; inFile: string }[];
  /** Settings that the start files cannot carry, or that this version of etcd does not have. */
  leftOut: string[];
  /** Settings that matter to the whole cluster and that no source reveals: etcd's defaults apply. */
  unknown: string[];
}
