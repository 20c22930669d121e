import { randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { repeatEvery } from '@etcd-ops/core';
import { isKubernetesError } from '@etcd-ops/kubernetes/api';
import type { LoopTools } from './loop-tools.ts';

const LEASE_NAME = 'etcd-ops-operator';
/** How many times a replica tries to acquire or renew the Lease within one Lease duration. */
const ATTEMPTS_PER_LEASE = 6;
/** A leader that cannot renew the Lease stops after this fraction of its duration, well before another replica can take over. */
const STOP_SHARE = 2 / 3;

interface Lease {
  metadata: { name: string; resourceVersion?: string };
  spec: { holderIdentity?: string; leaseDurationSeconds?: number; renewTime?: string };
}

type LeadershipOptions = Omit<LoopTools, 'signal'> & { namespace: string; seconds: number };

/**
 * Implements leader election with a Lease, because the Kubernetes client library does not provide it. As in client-go, a replica considers
 * the Lease expired if it has seen no change for the Lease duration. Each replica uses its own clock, so clocks need not agree.
 *
 * A former leader may still finish a request. Any action that must happen only once is therefore also guarded by the EtcdTask's
 * `resourceVersion`.
 */
export class Leadership {
  readonly #options: LeadershipOptions;
  readonly #identity = `${hostname()}_${randomUUID()}`;
  readonly #collection: string;
  /** The version of another replica's Lease, and when this replica first saw that version. */
  #lastChange: { version: string | undefined; atMs: number } | undefined;

  constructor(options: LeadershipOptions) {
    this.#options = options;
    this.#collection = `/apis/coordination.k8s.io/v1/namespaces/${options.namespace}/leases`;
  }

  /** Calls `lead` each time this replica becomes the leader, with a signal that is aborted when it loses the leadership. */
  async run(lead: (term: AbortSignal) => Promise<void>, signal: AbortSignal): Promise<void> {
    const { logger, clock, seconds } = this.#options;
    while (!signal.aborted) {
      const requestedAtMs = performance.now();
      if ((await this.#acquireOrRenew()) !== 'held') {
        await clock.sleep((seconds * 1000) / ATTEMPTS_PER_LEASE, signal).catch(() => undefined);
        continue;
      }
      logger.info('operator-leads');
      const term = new AbortController();
      const renewing = this.#keepRenewing(term, requestedAtMs);
      try {
        await lead(AbortSignal.any([signal, term.signal]));
        if (!signal.aborted) logger.warn('operator-lease-lost');
      } finally {
        term.abort();
        await renewing;
        await this.#release();
      }
    }
  }

  /** Renews the Lease until `term` is aborted. It aborts `term` itself if the Lease is taken, or was not renewed in time. */
  async #keepRenewing(term: AbortController, requestedAtMs: number): Promise<void> {
    const { clock, seconds } = this.#options;
    // The time counts from the start of the last successful request, because the API server may have applied it at once.
    const startStopTimer = (askedMs: number) =>
      setTimeout(() => term.abort(), askedMs + seconds * 1000 * STOP_SHARE - performance.now());
    let stopTimer = startStopTimer(requestedAtMs);
    let heldAtMs = clock.now();
    const renew = async (): Promise<void> => {
      const askedMs = performance.now();
      const outcome = await this.#acquireOrRenew();
      // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- The monotonic clock stops while the machine is suspended.
      const hasLapsed = outcome === 'unknown' && clock.now() - heldAtMs > seconds * 1000;
      if (outcome === 'taken' || hasLapsed) term.abort();
      if (outcome !== 'held') return;
      heldAtMs = clock.now();
      clearTimeout(stopTimer);
      stopTimer = startStopTimer(askedMs);
    };
    await repeatEvery(renew, { everyMs: (seconds * 1000) / ATTEMPTS_PER_LEASE, signal: term.signal, clock });
    clearTimeout(stopTimer);
  }

  /** Returns `held` if this replica has the Lease, `taken` if another replica has it, and `unknown` if the request failed. */
  async #acquireOrRenew(): Promise<'held' | 'taken' | 'unknown'> {
    const { api, logger, seconds } = this.#options;
    // The field `renewTime` requires microsecond precision.
    const renewTime = new Date().toISOString().replace('Z', '000Z');
    const spec = { holderIdentity: this.#identity, leaseDurationSeconds: seconds, renewTime };
    try {
      const lease = await api.get<Lease>(`${this.#collection}/${LEASE_NAME}`);
      if (lease === undefined) await api.create(this.#collection, { metadata: { name: LEASE_NAME }, spec });
      else if (this.#isHeldByOther(lease)) return 'taken';
      else await api.replace(`${this.#collection}/${LEASE_NAME}`, { ...lease, spec });
      return 'held';
    } catch (error) {
      if (!isKubernetesError(error)) throw error;
      // A conflict only means that another replica was faster.
      if (error.status !== 409) logger.warn('operator-lease-failed', { error });
      return 'unknown';
    }
  }

  #isHeldByOther({ metadata, spec: { holderIdentity = '', leaseDurationSeconds = 0 } }: Lease): boolean {
    if (holderIdentity === '' || holderIdentity === this.#identity) return false;
    if (this.#lastChange === undefined || this.#lastChange.version !== metadata.resourceVersion) {
      this.#lastChange = { version: metadata.resourceVersion, atMs: performance.now() };
    }
    return performance.now() - this.#lastChange.atMs < leaseDurationSeconds * 1000;
  }

  /** Releases the Lease, so that another replica can take over at once. If this fails, the Lease expires. */
  async #release(): Promise<void> {
    const { api } = this.#options;
    const path = `${this.#collection}/${LEASE_NAME}`;
    const lease = await api.get<Lease>(path).catch(() => undefined);
    if (lease?.spec.holderIdentity === this.#identity) await api.replace(path, { ...lease, spec: {} }).catch(() => {});
  }
}
