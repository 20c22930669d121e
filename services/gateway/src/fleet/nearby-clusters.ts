import type { Live } from '@etcd-ops/actions/live';
import type { Reads } from '@etcd-ops/actions/browse';
import type { ViewRequest } from '@etcd-ops/bus';

/**
 * Direct access to the clusters of a daemon that runs on the same host as the console. The console can use that daemon's certificates and
 * stores itself.
 */
export interface NearbyClusters {
  /** Loads the settings of a cluster. The other methods use the most recently loaded settings. */
  prepare(cluster: string): Promise<void>;
  live(cluster: string): Live | undefined;
  /** Returns the flags that a printed command needs to connect to the store and to the running cluster. */
  flags(cluster: string): { store: readonly string[]; etcd: readonly string[] } | undefined;
  /** The clusters with which the daemon was started. */
  readonly recordedNames: readonly string[];
  /** Reads a view from the cluster's store, in place of a daemon that is not active. */
  readView(request: ViewRequest): Promise<unknown>;
  readonly continuedTimeline: Reads['continuedTimeline'];
  readonly snapshots: Pick<Reads, 'planSnapshot' | 'snapshot' | 'openSnapshot'>;
}
