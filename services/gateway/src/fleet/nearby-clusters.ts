import type { Live } from '@etcd-ops/actions/live';
import type { Reads } from '@etcd-ops/actions/browse';

/** Direct access to the clusters of a daemon on the console's own host, whose certificates and stores the console can use itself. */
export interface NearbyClusters {
  /** Reads the settings of a cluster. The other methods use the settings that were read last. */
  prepare(cluster: string): Promise<void>;
  live(cluster: string): Live | undefined;
  /** Flags with which a command reaches the store, and the running cluster. */
  flags(cluster: string): { store: readonly string[]; etcd: readonly string[] } | undefined;
  readonly snapshots: Pick<Reads, 'planSnapshot' | 'snapshot' | 'openSnapshot'>;
}
