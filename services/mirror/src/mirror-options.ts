import type { Bus } from '@etcd-ops/bus';
import type { Clock } from '@etcd-ops/core';
import type { EtcdKeys } from '@etcd-ops/etcd-client';
import type { KeyMapping } from '@etcd-ops/etcd-client/mirror-records';
import type { Logger } from '@etcd-ops/service-kit';
import type { Heartbeat } from './heartbeat.ts';
import type { LiveSource } from './live-source.ts';
import type { MirrorMetrics } from './metrics.ts';
import type { RepositorySource } from './repository-source.ts';

export interface MirrorOptions {
  /** Name of the mirror at the target. */
  name: string;
  /** The name of the source cluster, as used in its backup repository and on NATS. */
  cluster: string;
  mapping: KeyMapping;
  /** The client of the target cluster. */
  keys: EtcdKeys;
  /** The backups of the source. If there are none, the mirror reads the keys from the running source cluster. */
  repository: RepositorySource | undefined;
  /** The running source, for a mirror that reads neither backups nor the event stream. */
  live?: LiveSource | undefined;
  /**
   * Returns the NATS connection that provides the event stream of the source, or undefined while there is none. Without this function, all
   * changes come from the repository.
   */
  events?: (() => Promise<Bus | undefined>) | undefined;
  /** `keep` gives leased keys a lease with the same TTL at the target. `none` writes them without a lease. */
  leases: 'keep' | 'none';
  leaseUnknownTtlSeconds: number;
  /** What to do when other clients write to keys in the mirrored range of the target. */
  foreignWrites: 'refuse' | 'overwrite' | 'report';
  /** Allows overwriting a target range that already contains data. */
  replace: boolean;
  /** The user confirms that source and target are different clusters, although they look alike. */
  isOtherCluster: boolean;
  /** How far the target is deliberately kept behind the source. */
  delayMs: number;
  /** How often to check for new backups while there is no event stream. */
  pollMs: number;
  /** The heartbeat that shows at the target that the mirror is running. The caller disposes of it. */
  heartbeat?: Heartbeat | undefined;
  clock: Clock;
  logger: Logger;
  metrics: MirrorMetrics;
  signal: AbortSignal;
}
