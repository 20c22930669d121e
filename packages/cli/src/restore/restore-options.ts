import { type EtcdTarget } from '@etcd-ops/core';
import type { ChangeOptions, MomentOptions } from '../options/moment-options.ts';
import type { AdoptingOptions } from '../options/layout-options.ts';
import type { IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import { type ProgressMode } from '../output/progress-line.ts';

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
  forMirror?: string;
  startFiles?: string;
  startDataDir?: string;
  clientUrls?: string;
  memberConfig?: string;
  etcdImage?: string;
  cacert?: string;
  cert?: string;
  key?: string;
  target?: EtcdTarget;
  skipHashCheck: boolean;
  verify: 'crc' | 'sha256';
  maxFetchers: number;
  plan?: boolean;
  output: 'table' | 'json';
  verbose?: boolean;
  progress: ProgressMode;
}
