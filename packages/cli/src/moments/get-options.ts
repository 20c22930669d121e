import type { EtcdOptions } from '../options/etcd-options.ts';
import type { EncryptionAtRestOptions, KubernetesOptions } from '../options/kubernetes-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import type { SelectionOptions } from './key-selection.ts';
import type { SourceOptions } from './open-source.ts';
import type { SortTarget } from './sorted-keys.ts';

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
  /** The format as it was given, if it was. */
  outputText?: string;
}
