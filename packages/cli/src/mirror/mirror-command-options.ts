import type { LogLevel } from '@etcd-ops/service-kit';
import type { NatsOptions } from '@etcd-ops/daemon';
import type { RepositorySourceOptions } from '../moments/open-repository.ts';
import type { EtcdOptions } from '../options/etcd-options.ts';
import type { CacheOptions } from '../options/keys-options.ts';
import type { MirrorFlags, TargetEtcdOptions } from '../options/mirror-options.ts';

export interface MirrorCommandOptions
  extends RepositorySourceOptions, CacheOptions, NatsOptions, MirrorFlags, TargetEtcdOptions, Partial<EtcdOptions> {
  fromRepository: boolean;
  fromCluster: boolean;
  revision?: number;
  time?: number;
  allowOlder: boolean;
  deletionsBelow?: string;
  repair: boolean;
  wait: number;
  stateDir?: string;
  http: string;
  logLevel?: LogLevel;
  verbose?: boolean;
  output: 'table' | 'json';
}
