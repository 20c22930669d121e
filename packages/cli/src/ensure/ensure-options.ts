import type { EtcdTarget, ForeignRepository, Inventory, ObjectStore } from '@etcd-ops/core';
import type { MemberPlan, NewestBackup, Owner, WantedChanges } from '@etcd-ops/actions';
import type { AdoptingOptions } from '../options/layout-options.ts';
import type { ChangeOptions } from '../options/moment-options.ts';
import type { IdentityOptions } from '../options/packing-options.ts';
import type { RepositoryOptions } from '../options/repository-options.ts';
import type { ProgressMode } from '../output/progress-line.ts';

export interface EnsureOptions extends RepositoryOptions, AdoptingOptions, IdentityOptions, ChangeOptions {
  dataDir?: string;
  walDir?: string;
  name: string;
  initialCluster: string;
  initialClusterToken: string;
  initialAdvertisePeerUrls?: string[];
  target?: EtcdTarget;
  owner?: string;
  quick: boolean;
  allowNew: boolean;
  allowOlder: boolean;
  allMembersLost: boolean;
  allowOtherCluster: boolean;
  revision?: number;
  timeline?: number;
  initialClusterState: 'new' | 'existing';
  check: boolean;
  yes: boolean;
  output: 'table' | 'json';
  progress?: ProgressMode;
}

/** What the steps of `ensure` share: the options as parsed, and the backups found. */
export interface EnsureContext {
  options: EnsureOptions;
  members: MemberPlan;
  store: ObjectStore;
  inventory: Inventory;
  foreign: ForeignRepository | undefined;
  backup: NewestBackup | undefined;
  signal: AbortSignal;
  owner: Owner | undefined;
  changes: WantedChanges;
}
