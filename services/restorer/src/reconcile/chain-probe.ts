import type { ClusterReport } from '@etcd-ops/bus';
import {
  clusterRecordKey,
  listingCacheOf,
  manifestKey,
  planRestore,
  timelineRecordKey,
  type Inventory,
  type ObjectStore,
} from '@etcd-ops/core';

/**
 * The minimum interval between two listings of the newest deltas by a probe. If a heartbeat is configured, a probe runs every 30 seconds,
 * so every second probe lists the deltas. Without a heartbeat, probes are rarer, and every probe lists them.
 */
const DELTA_LISTING_PAUSE_MS = 45_000;

/**
 * Checks cheaply that a healthy repository is still healthy: the newest full snapshot and the metadata records are unchanged, and new
 * deltas continue the backup chain. A probe usually takes four metadata requests and at most one short listing.
 */
export class ChainProbe {
  readonly #cluster: string;
  readonly #listingState: symbol;
  readonly #probedKeys: string[];
  readonly #chain: { timeline: number; first: number; last: number };
  #deltasListedMs = performance.now();

  /** `inventory` MUST include a full snapshot. `state` is that of the cached listing from which it was read. */
  constructor(inventory: Inventory, state: symbol) {
    const { cluster } = inventory;
    const { timeline, revision, full, deltas } = planRestore(inventory, { kind: 'latest' }, { allowOlder: true });
    this.#cluster = cluster;
    this.#listingState = state;
    this.#probedKeys = [
      full.key,
      manifestKey(full.key),
      timelineRecordKey(cluster, timeline),
      clusterRecordKey(cluster),
    ];
    this.#chain = { timeline, first: deltas[0]?.first ?? revision, last: revision };
  }

  /** Returns false if the whole repository must be inspected again. `durable` is the last revision uploaded before this call. */
  async confirm(store: ObjectStore, durable: ClusterReport['durable'], signal: AbortSignal): Promise<boolean> {
    const cache = listingCacheOf(store, this.#cluster);
    const { timeline, first, last } = this.#chain;
    // Fail the probe if the whole store has to be listed again. That listing may exceed the probe's time limit, so it is left to the next
    // complete inspection.
    // A new timeline also needs a complete inspection.
    if (cache.isWholeDue || (durable?.timeline ?? timeline) !== timeline) return false;
    const listsDeltas = cache.isCheap || performance.now() - this.#deltasListedMs >= DELTA_LISTING_PAUSE_MS;
    if (listsDeltas) this.#deltasListedMs = performance.now();
    await cache.probe(this.#probedKeys, listsDeltas ? first : undefined, signal);
    // The services have uploaded a revision that the store does not show, so deltas were lost.
    const lacksStoredRevisions = listsDeltas && (durable?.revision ?? 0) > Math.max(last, cache.deltasTo(timeline));
    // The cache's state changes when the probe finds an unexpected change.
    return cache.state === this.#listingState && !lacksStoredRevisions;
  }
}
