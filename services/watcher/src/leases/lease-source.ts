/** The calls to an etcd member that the lease tracker needs. */
export interface LeaseSource {
  /** `ttlSeconds` is -1 when the lease no longer exists. */
  leaseTimeToLive(id: bigint): Promise<{ grantedTtlSeconds: number; ttlSeconds: number; revision: number }>;
  /** Returns the ids of all existing leases. */
  leases(): Promise<bigint[]>;
}
