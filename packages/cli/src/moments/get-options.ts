import type { EtcdOptions } from '../options/etcd-options.ts';
import type { EncryptionAtRestOptions, KubernetesOptions } from '../options/kubernetes-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import type { SelectionOptions } from './key-selection.ts';
import type { SourceOptions } from './open-source.ts';
import type { SortTarget } from './sorted-keys.ts';

/** The parsed flags of `etcd-ops get`. Most have the same meaning as in `etcdctl get`. */
export interface GetOptions
  extends
    SourceOptions,
    SelectionOptions,
    KubernetesOptions,
    EncryptionAtRestOptions,
    RemoteReadOptions,
    Partial<EtcdOptions> {
  /** Read the running cluster instead of backups. */
  live: boolean;
  keysOnly: boolean;
  countOnly: boolean;
  printValueOnly: boolean;
  hex: boolean;
  limit: number;
  sortBy: SortTarget;
  order: 'ASCEND' | 'DESCEND';
  output: 'simple' | 'json' | 'fields' | 'yaml' | 'wide';
  /** The value of --output as typed. It tells an explicit `simple` from the default, which shows objects as tables on a terminal. */
  outputText?: string;
}
