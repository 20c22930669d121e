import type { SourceOptions } from '../moments/open-source.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { EncryptionAtRestOptions } from '../options/kubernetes-options.ts';
import type { RemoteReadOptions } from '../options/nats-options.ts';
import type { SelectionOptions } from './past-selection.ts';

export interface UndeleteCommandOptions
  extends SourceOptions, SelectionOptions, EncryptionAtRestOptions, RemoteReadOptions, Partial<EtcdOptions> {
  plan: boolean;
  overwrite: boolean;
  generated: boolean;
  orphans: boolean;
  accept?: string[];
  leasedKeys: 'renew' | 'leave-out';
  leaseUnknownTtl: number;
  wait: number;
  output: 'table' | 'json' | 'yaml';
  writeUsername?: string;
  writePasswordFile?: string;
  yes: boolean;
}

/** Explicitly named kinds and keys are restored even if a controller generates them. */
export function wantsGenerated({ generated, kind }: UndeleteCommandOptions, keys: readonly string[]): boolean {
  return generated || kind !== undefined || keys.length > 0;
}
