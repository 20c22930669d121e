import type { MemberSpec } from '@etcd-ops/core';
import type { IdentityOptions } from '../options/packing-options.ts';
import type { QuorumRecord } from '@etcd-ops/actions';
import type { RecoverOptions } from './run-space.ts';
import type { HistoryOptions } from '../options/history-options.ts';

export interface RecoverQuorumOptions extends HistoryOptions, RecoverOptions, IdentityOptions {
  initialCluster?: string;
  /** Members that gave no answer, and are off. */
  stopped?: string[];
  timeout: number;
  dataDir?: string;
  startFiles?: string;
  startDataDir?: string;
  clientUrls?: string[];
  etcdImage?: string;
  owner?: string;
  /** `m1=host-a`: the pool of the restorer on the host of a member; default: the member's name. */
  pools?: string[];
}

export interface QuorumRecovery {
  members: readonly MemberSpec[];
  /** Where etcd expects its data on the hosts; may contain `{name}`. */
  startDataDir: string;
  /** Begins a recovery, or continues that of an interrupted call if it restores the same state to the same kind of place. */
  begin: (wanted: WantedRecovery) => Promise<QuorumRecord>;
  /** Does nothing with --plan. */
  save: (record: QuorumRecord) => Promise<void>;
}

export interface WantedRecovery extends Pick<QuorumRecord, 'timeline' | 'revision' | 'isOnHosts'> {
  /** Where the directories are made. */
  dataDirFor: (token: string) => string;
}
