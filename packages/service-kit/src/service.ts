import type { Failure } from '@etcd-ops/bus';

/** Health of a service. `detail` is one line for people and never holds a secret. */
export interface ServiceHealth {
  /** False: only a restart helps. */
  live: boolean;
  /** True: it is doing its work. A service that waits for NATS or etcd is live, but not ready. */
  ready: boolean;
  /** As `ready`, whatever the state of the clusters that it serves. Default: `ready`. */
  readyWithoutClusters?: boolean;
  detail: string;
  /** A standby sets it until it has tried to reach the store and etcd. */
  isStarting?: true;
  /** The error that keeps a standby from taking over. */
  failure?: Failure;
}

/**
 * A long-running unit. Its constructor does no work.
 * - `run` MUST settle only when everything that it started has ended.
 * - An aborted `signal` means drain: accept nothing new, finish or hand back current work, then resolve.
 * - `run` rejects only with failures that a restart could cure or a person must see; ordinary outages are waited out.
 */
export interface Service {
  readonly name: string;
  run(signal: AbortSignal): Promise<void>;
  health(): ServiceHealth;
}
