import { monotonicMs, pollUntil, type Clock, type LeaseRecord } from '@etcd-ops/core';
import type { ReadableState } from '@etcd-ops/etcd-client/mirror-records';
import type { Logger } from '@etcd-ops/service-kit';

/**
 * How long a change to a leased key waits for the watcher service to publish the lease's TTL. If the TTL arrives after this wait, the keys
 * are moved to a new lease with the correct TTL.
 */
const TTL_WAIT_MS = 500;
const TTL_POLL_MS = 5;
/**
 * The maximum number of cached TTLs. A full cache takes about 100 MB, and holds more leases than a single replay of deltas can contain.
 * Beyond the limit, the oldest entries are dropped.
 */
const TTLS_MAX = 1_000_000;

export interface SourceTtlsOptions {
  leaseUnknownTtlSeconds: number;
  /** The running source cluster, if the mirror is connected to it. */
  live?: Pick<ReadableState, 'leaseTtlSeconds'> | undefined;
  onLearned?: ((lease: bigint, ttlSeconds: number) => void) | undefined;
  clock: Clock;
  logger: Logger;
  signal: AbortSignal;
}

/** Adds the TTLs from a watcher's lease records to `ttls`, in the form that `SourceTtls.learn` takes. */
export function noteTtls(ttls: Map<bigint, number>, records: readonly LeaseRecord[]): void {
  for (const { id, grantedTtlSeconds, source } of records) {
    // A record of a lease that is `gone` has the TTL 0, which must not replace a known TTL.
    if (grantedTtlSeconds > 0 || (source === 'gone' && !ttls.has(id))) ttls.set(id, grantedTtlSeconds);
  }
}

/** Caches the TTLs of the source's leases, so that the mirror can grant matching leases at the target. */
export class SourceTtls {
  readonly #options: SourceTtlsOptions;
  readonly #ttls = new Map<bigint, number>();

  constructor(options: SourceTtlsOptions) {
    this.#options = options;
  }

  /** Records a lease's TTL. It is 0 if the lease ended before the watcher read its TTL, which is common for the leases of locks. */
  learn(lease: bigint, ttlSeconds: number): void {
    if (ttlSeconds > 0 || !this.#ttls.has(lease)) this.#ttls.set(lease, ttlSeconds);
    if (ttlSeconds > 0) this.#options.onLearned?.(lease, ttlSeconds);
    if (this.#ttls.size > TTLS_MAX) this.#ttls.delete(this.#ttls.keys().next().value!);
  }

  /**
   * Reads a lease's TTL from the running source again. The source may have reused the ID, or the lease may have ended before its first key
   * arrived. If the source does not respond, nothing changes.
   */
  async check(lease: bigint): Promise<void> {
    const { live, onLearned } = this.#options;
    try {
      const ttlSeconds = await live?.leaseTtlSeconds(lease);
      if (ttlSeconds !== undefined) onLearned?.(lease, ttlSeconds);
    } catch {
      // The TTL is requested again at the next renewal.
    }
  }

  /**
   * Returns the TTL of a lease. It may wait briefly, because the watcher can publish the TTL after the lease's first key.
   * @param arrivedMs When that key arrived from the event stream. The wait is counted from this time, so that the waits for many queued
   * keys do not add up. Without this argument, the method does not wait.
   */
  async of(lease: bigint, arrivedMs = -Infinity): Promise<number> {
    const { clock, signal, leaseUnknownTtlSeconds, logger, live } = this.#options;
    // Do not wait if the source is reachable through `live`, because the TTL can be read from the source instead.
    const timeoutMs = live === undefined ? TTL_WAIT_MS - Math.max(0, monotonicMs(clock) - arrivedMs) : 0;
    await pollUntil(() => this.#ttls.has(lease), { everyMs: TTL_POLL_MS, timeoutMs, signal, clock });
    const ttlSeconds = this.#ttls.get(lease) ?? (await live?.leaseTtlSeconds(lease));
    // A TTL of 0 means that the lease ended before its TTL was read, so the default applies without a warning.
    if (ttlSeconds !== undefined) return ttlSeconds || leaseUnknownTtlSeconds;
    logger.warn('mirror-ttl-unknown', { lease: lease.toString(16) });
    return leaseUnknownTtlSeconds;
  }
}
