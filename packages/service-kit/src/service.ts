import type { Failure } from '@etcd-ops/bus';

/** The health of a service. `detail` is one human-readable line, and never contains a secret. */
export interface ServiceHealth {
  /** False if only a restart can fix the service. */
  live: boolean;
  /** True if the service is doing its work. A service that is waiting for NATS or etcd is live, but not ready. */
  ready: boolean;
  /** Like `ready`, but ignoring the state of the clusters that the service handles. Default: `ready`. */
  readyWithoutClusters?: boolean;
  detail: string;
  /** Set by a standby daemon until it has made its first attempt to reach the backup store and etcd. */
  isStarting?: true;
  /** The error that prevents a standby from becoming active. */
  failure?: Failure;
}

/**
 * A long-running component. Its constructor does no work.
 * - `run` MUST settle only when everything that it started has ended.
 * - An aborted `signal` means drain: accept no new work, finish or return the current work, and then resolve.
 * - `run` rejects only for failures that a restart could fix or that an operator must see. It waits for ordinary outages to end.
 */
export interface Service {
  readonly name: string;
  run(signal: AbortSignal): Promise<void>;
  health(): ServiceHealth;
}
