/** Limits of the lease tracker, which are settings of the watcher. */
export interface LeaseLimits {
  /** Maximum number of concurrent TTL requests. The effective limit is lower while etcd responds slowly. */
  leaseAsksMax: number;
  /** Maximum number of requests in a second. */
  leaseAsksPerSecondMax: number;
  /**
   * The maximum number of cached lease ids, and of ids queued for a TTL request. If a lease does not fit, its TTL is requested when the
   * lease is seen again.
   */
  leasesKnownMax: number;
  /** Minimum time between two listings of all leases. */
  leaseListPeriodMs: number;
}
