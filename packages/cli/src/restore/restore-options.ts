import type { EtcdTarget } from '@etcd-ops/core';
import type { ChangeOptions, MomentOptions } from '../options/moment-options.ts';
import type { AdoptingOptions } from '../options/layout-options.ts';
import type { IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import type { ProgressMode } from '../output/progress-line.ts';

/** The parsed flags of `etcd-ops restore`. commands/restore.ts has the help text of each. */
export interface RestoreOptions
  extends RepositoryOptions, AdoptingOptions, IdentityOptions, MomentOptions, ChangeOptions {
  dataDir?: string;
  walDir?: string;
  name: string;
  initialCluster: string;
  initialClusterToken: string;
  initialAdvertisePeerUrls?: string[];
  replace?: boolean;
  allMembers?: boolean;
  owner?: string;
  fromFile?: string;
  fromVersion?: string;
  keepPassword?: string[];
  toFile?: string;
  /** The name of a mirror that will continue replicating into the restored cluster. */
  forMirror?: string;
  /** The folder for generated files that start each member, such as a systemd unit and a static pod. */
  startFiles?: string;
  startDataDir?: string;
  clientUrls?: string;
  memberConfig?: string;
  etcdImage?: string;
  cacert?: string;
  cert?: string;
  key?: string;
  /** The etcd version that will start from the restored data, such as `3.5`. */
  target?: EtcdTarget;
  skipHashCheck: boolean;
  verify: 'crc' | 'sha256';
  maxFetchers?: number;
  plan?: boolean;
  output: 'table' | 'json';
  verbose?: boolean;
  progress: ProgressMode;
}
