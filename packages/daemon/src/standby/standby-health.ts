import {
  compareChain,
  judgeCluster,
  readBackupFacts,
  readRemoteFacts,
  type Health,
  type HealthFacts,
  type LastStored,
} from '@etcd-ops/health';
import { QuotaCache } from '@etcd-ops/health/members';
import type { ClusterSpec } from '@etcd-ops/bus';
import {
  EtcdOpsError,
  listingCacheOf,
  monotonicMs,
  readInventory,
  readProofs,
  responseTimeout,
  type Clock,
} from '@etcd-ops/core';
import type { WriterPoll } from '@etcd-ops/writer';
import { assess } from './standby-observer.ts';

/** How long a health evaluation is cached. `well` applies to a healthy result. Both times are long, because each one lists the store. */
const PAUSE_MS = { well: 600_000, otherwise: 60_000 };
const TIMEOUT_MS = 30_000;

interface StandbyView {
  health: Health;
  lastStored: LastStored | undefined;
}

/**
 * Supplies a standby daemon's Prometheus metrics. It evaluates the cluster's outcomes and latest backups in the same way as
 * `etcd-ops status`. The store and etcd are read only during a scrape, and the result is cached.
 */
export class StandbyHealth {
  readonly #readFacts: () => Promise<HealthFacts>;
  readonly #clock: Clock;
  #last: Promise<StandbyView | undefined> = Promise.resolve(undefined);
  #dueMs = -Infinity;
  readonly #startedAt: string;

  constructor(readFacts: () => Promise<HealthFacts>, clock: Clock) {
    this.#readFacts = readFacts;
    this.#clock = clock;
    this.#startedAt = new Date(clock.now()).toISOString();
  }

  /** Returns undefined while the store cannot be read. */
  read(): Promise<StandbyView | undefined> {
    if (monotonicMs(this.#clock) >= this.#dueMs) {
      // `Infinity` prevents a second evaluation while this one runs.
      this.#dueMs = Infinity;
      this.#last = this.#judge();
    }
    return this.#last;
  }

  async #judge(): Promise<StandbyView | undefined> {
    const facts = await this.#readFacts().catch(() => undefined);
    const nowMs = this.#clock.now();
    // Hosts that are set up together start before any of them holds the lease, or has taken a backup.
    const lease = { seen: [], since: this.#startedAt, ...facts?.lease };
    const health = facts && judgeCluster({ ...facts, lease }, { nowMs });
    const isWell =
      health !== undefined && Object.values(health.outcomes).every((one) => ['good', 'unknown'].includes(one));
    this.#dueMs = monotonicMs(this.#clock) + PAUSE_MS[isWell ? 'well' : 'otherwise'];
    const backups = facts?.backups instanceof EtcdOpsError ? undefined : facts?.backups;
    return health && { health, lastStored: backups?.lastStored };
  }
}

/** Reads the facts about the backups and the members from the store and from etcd. */
export async function readStandbyFacts(spec: ClusterSpec, writers: WriterPoll): Promise<HealthFacts> {
  const signal = responseTimeout(TIMEOUT_MS);
  const cache = listingCacheOf(await writers.openStore(), spec.name);
  const listedMs = Date.now();
  // A maximum age of 0 refreshes every part of the cached listing.
  const store = await cache.view({ others: 0 }, signal);
  const [inventory, proofs, entries, members] = await Promise.all([
    readInventory(store, spec.name, { signal }),
    readProofs(store, spec.name, { signal }),
    writers.read({ signal }),
    assess(spec, new QuotaCache()),
  ]);
  const backups = await readBackupFacts(store, { inventory, proofs, listedMs, nowMs: Date.now(), signal });
  // If the backups are damaged or incomplete, expire the cached listing of the store. A repair may put back files at any position in the
  // sequence of backups.
  if (backups.chain?.isSound !== true || backups.later !== undefined) cache.expire();
  const compared = await compareChain(spec, members, backups);
  return { backups, members, compared, ...(await readRemoteFacts(store, spec.name, entries, writers.clockAheadMs)) };
}
