import { describeError, type LeaseRecord, type Revision } from '@etcd-ops/core';
import { AdaptiveLimit } from './adaptive-limit.ts';
import { KnownLeases, type KnownLease } from './known-leases.ts';
import type { LeaseLimits } from './lease-limits.ts';
import { LeaseQueue } from './lease-queue.ts';
import { RequestRateLimit } from './request-rate-limit.ts';
import { UnknownLeases } from './unknown-leases.ts';
import { UnsettledLeases } from './unsettled-leases.ts';
import type { LeaseSource } from './lease-source.ts';

/** Maximum fraction of time spent listing all leases, because etcd locks its lease table (the lessor) during each listing. */
const LISTING_SHARE_MAX = 0.01;
const REQUEST_ATTEMPTS_MAX = 3;
/** Maximum number of lease records that wait to be published. At this limit, no further TTLs are requested. */
const RECORDS_MAX = 65_536;
/** Maximum number of known leases that are queued for a recheck of their TTL. */
const RECHECKS_MAX = 1_000;
/** The rate limit for rechecking a TTL before the next listing of all leases. Without it, every put could cause a recheck. */
const EARLY_RECHECKS_PER_SECOND = 20;
/**
 * After this many responses with the same TTL, a lease is rechecked at most once a second. This is for heavily used leases: Kubernetes, for
 * example, attaches all Events of a minute to one lease.
 */
const CONFIRMATIONS_MAX = 20;

/**
 * Fetches the granted TTL of each lease that a captured put uses, so that a restore can recreate the lease. Granting a lease causes no
 * watch event, so the tracker calls LeaseTimeToLive in the background when it first sees a lease id.
 *
 * The deletion of a key may mean that its lease has ended, and a client can then grant the same lease id with a different TTL. After
 * deletions, the tracker therefore lists the existing leases from time to time, and rechecks the TTL of each id that is used again. A
 * recheck runs immediately if the rate limit allows it, and otherwise later.
 */
export class LeaseTracker {
  readonly #source: LeaseSource;
  readonly #limits: LeaseLimits;
  readonly #now: () => number;
  readonly #onRecord: () => void;
  readonly #onError: (error: unknown) => void;
  readonly #known: KnownLeases;
  /** The leases whose TTLs have not been requested yet, in the order in which they were first seen. */
  readonly #waiting: LeaseQueue;
  readonly #rechecks = new LeaseQueue(RECHECKS_MAX);
  /** Known leases that were used again after a key deletion, and have not been rechecked yet. */
  readonly #deferred = new Set<bigint>();
  /** The leases whose TTL requests have failed, and are retried later. */
  readonly #unknown: UnknownLeases;
  /** The leases whose TTLs are not published yet, with the revisions that use them. */
  readonly #unsettled = new UnsettledLeases();
  readonly #records: LeaseRecord[] = [];
  readonly #concurrency: AdaptiveLimit;
  readonly #rateLimit: RequestRateLimit;
  /** The leases for which a TTL request is in flight. */
  readonly #inFlight = new Set<bigint>();
  /** Counts the periodic listings of live leases. Each lease is due for a recheck once per listing. */
  #listingCount = 0;
  #hasDeletionsSinceListing = false;
  #keyDeletionCount = 0;
  #earlyRechecks = { sinceMs: -Infinity, count: 0 };
  #nextListingMs: number;
  /** True if the TTLs of all existing leases that are not yet known must be requested. */
  #needsAllTtls = false;
  #nextAllTtlsMs = 0;
  #isListing = false;
  #stopped = false;
  #skippedCount = 0;

  constructor(
    options: LeaseLimits & {
      source: LeaseSource;
      now: () => number;
      onRecord: () => void;
      onError: (error: unknown) => void;
    },
  ) {
    this.#source = options.source;
    this.#limits = options;
    this.#now = options.now;
    this.#onRecord = options.onRecord;
    this.#onError = options.onError;
    this.#known = new KnownLeases(options.leasesKnownMax);
    this.#waiting = new LeaseQueue(options.leasesKnownMax);
    this.#unknown = new UnknownLeases(options.leasesKnownMax);
    this.#concurrency = new AdaptiveLimit(options.leaseAsksMax);
    this.#rateLimit = new RequestRateLimit({
      perSecondMax: options.leaseAsksPerSecondMax,
      atOnceMax: options.leaseAsksMax,
      now: options.now,
      onAgain: () => this.#sendRequests(),
    });
    this.#nextListingMs = options.now() + options.leaseListPeriodMs;
  }

  get pendingCount(): number {
    return this.#waiting.size + this.#rechecks.size + this.#inFlight.size;
  }

  get recordCount(): number {
    return this.#records.length;
  }

  /** The leases that a full queue has skipped. Their TTLs stay unknown until they are seen again, or a full snapshot has them. */
  get skippedCount(): number {
    return this.#skippedCount;
  }

  /** Returns the highest revision, at most `last`, up to which `take` has returned the TTL of every lease that a put uses. */
  askedTo(last: Revision): Revision {
    return this.#unsettled.upTo(last);
  }

  /** Records that puts after the revision `floor` may use leases with unknown TTLs. The caller must then call `missed` or `askAll`. */
  markIncomplete(floor: Revision): void {
    this.#unsettled.markIncomplete(floor);
  }

  /** Requests the TTLs of leases that an earlier watcher saw, but did not fetch. */
  missed(ids: Iterable<bigint>): void {
    const added = [...ids].filter((id) => this.#enqueue(id));
    this.#unsettled.found(added);
    this.#sendRequests();
  }

  /** Requests the TTL of every existing lease as soon as the queue is empty. */
  askAll(): void {
    this.#needsAllTtls = true;
    // Start now, because a one-off backup may end before the next call of `listIfDue`.
    void this.#requestAllTtls();
  }

  /** Records that a put at this revision uses the lease. This is on the hot path. */
  observe(id: bigint, revision: Revision = 0): void {
    const known = this.#known.get(id);
    if (known !== undefined) {
      const isRecheckDue = known.epoch !== this.#listingCount;
      // Without a listing or a key deletion since the last check, the lease cannot have been granted again.
      if (!isRecheckDue && known.deletions === this.#keyDeletionCount) return;
      const isSteady = !isRecheckDue && known.confirmations >= CONFIRMATIONS_MAX;
      // A recheck that cannot run now is deferred to `listIfDue`.
      if (isSteady || !this.#recheck(id, known, isRecheckDue)) {
        if (this.#deferred.size < RECHECKS_MAX) this.#deferred.add(id);
        return;
      }
      this.#unsettled.noteSeen(id, revision);
    } else if (this.#enqueue(id)) {
      this.#unsettled.noteSeen(id, revision);
    } else {
      // The queue is full. This lease will be found by listing all leases, once the queue is empty again.
      this.#unsettled.markIncomplete(revision - 1);
      this.#needsAllTtls = true;
    }
    this.#sendRequests();
  }

  /** Records that a key was deleted, so leases may have ended. This is on the hot path. */
  tombstone(): void {
    this.#hasDeletionsSinceListing = true;
    this.#keyDeletionCount++;
  }

  /**
   * Queues a recheck of a known lease's TTL, or returns false if the recheck has to wait. A request that is already in flight cannot serve
   * as the recheck. The id may have been granted again since, so the response may describe a lease that has ended.
   */
  #recheck(id: bigint, known: KnownLease, isDue: boolean): boolean {
    // A negative TTL means that the first request for this lease has not been answered yet.
    if (known.grantedTtlSeconds < 0 || this.#inFlight.has(id)) return false;
    if (!(isDue || this.#mayRecheckEarly()) || !this.#rechecks.push(id)) return false;
    known.epoch = this.#listingCount;
    known.deletions = this.#keyDeletionCount;
    this.#deferred.delete(id);
    return true;
  }

  #mayRecheckEarly(): boolean {
    const nowMs = this.#now();
    if (nowMs - this.#earlyRechecks.sinceMs >= 1_000) this.#earlyRechecks = { sinceMs: nowMs, count: 0 };
    return this.#earlyRechecks.count++ < EARLY_RECHECKS_PER_SECOND;
  }

  /** Removes and returns up to `countMax` lease records that are ready to be published. */
  take(countMax: number): LeaseRecord[] {
    const taken = this.#records.splice(0, countMax);
    // Do not mark a lease as done if its TTL request failed. The next watcher that captures this cluster then requests the TTL again.
    for (const { id, source } of taken) if (source !== 'unknown') this.#unsettled.settled(id);
    this.#sendRequests();
    return taken;
  }

  /**
   * Lists the existing leases, if a listing is due. A known lease that is missing from the list is queried individually, and is marked as
   * ended only if etcd's response confirms that.
   */
  async listIfDue(): Promise<void> {
    const startedMs = this.#now();
    if (this.#unknown.isDue(startedMs)) this.#retryUnknown();
    // `false` keeps the rate limit for early rechecks. After a new listing has begun, `true` lifts it.
    this.#recheckDeferred(false);
    // `#requestAllTtls` checks this flag too. Checking it here avoids creating one promise per second for each cluster.
    if (this.#needsAllTtls) await this.#requestAllTtls();
    // Only the deletion of a key can mean that a lease has ended, so no listing is needed without one.
    if (
      this.#isListing ||
      !this.#hasDeletionsSinceListing ||
      this.#known.size === 0 ||
      startedMs < this.#nextListingMs
    ) {
      return;
    }
    this.#hasDeletionsSinceListing = false;
    this.#listingCount++;
    this.#recheckDeferred(true);
    await this.#runListing(async () => {
      const live = new Set(await this.#source.leases());
      for (const id of this.#known.ids()) {
        if (!live.has(id)) this.#waiting.push(id);
      }
      this.#sendRequests();
    });
  }

  #recheckDeferred(isDue: boolean): void {
    for (const id of this.#deferred) {
      const known = this.#known.get(id);
      if (known === undefined) this.#deferred.delete(id);
      else this.#recheck(id, known, isDue);
    }
    this.#sendRequests();
  }

  #retryUnknown(): void {
    for (const id of this.#unknown.takeAll()) this.#enqueue(id);
    this.#sendRequests();
  }

  async #requestAllTtls(): Promise<void> {
    if (!this.#needsAllTtls || this.#isListing || this.#waiting.size > 0 || this.#now() < this.#nextAllTtlsMs) return;
    await this.#runListing(async () => {
      const live = await this.#source.leases();
      this.#needsAllTtls = false;
      this.missed(live.filter((id) => this.#known.get(id) === undefined));
    });
  }

  async #runListing(poll: () => Promise<void>): Promise<void> {
    const startedMs = this.#now();
    this.#isListing = true;
    try {
      await poll();
    } catch (error) {
      this.#onError(error);
    } finally {
      this.#isListing = false;
      const tookMs = this.#now() - startedMs;
      this.#nextListingMs = this.#now() + Math.max(this.#limits.leaseListPeriodMs, tookMs / LISTING_SHARE_MAX);
      this.#nextAllTtlsMs = this.#nextListingMs;
    }
  }

  /** Queues a TTL request for a lease. Returns false if the lease is already known, or if the queue is full. */
  #enqueue(id: bigint): boolean {
    if (this.#known.get(id) !== undefined) return false;
    if (!this.#waiting.push(id)) {
      this.#skippedCount++;
      return false;
    }
    this.#known.set(id, {
      // -1 stands for a TTL that has not arrived yet.
      grantedTtlSeconds: -1,
      epoch: this.#listingCount,
      deletions: this.#keyDeletionCount,
      confirmations: 0,
    });
    return true;
  }

  /** Stops sending requests, and ignores pending responses. Returns the ids of the leases whose TTLs `take` has not returned. */
  stop(): bigint[] {
    this.#stopped = true;
    this.#rateLimit.stop();
    const untaken = this.#records.splice(0).map(({ id }) => id);
    const rechecks = [...this.#rechecks.takeAll(), ...this.#deferred];
    return [...untaken, ...this.#inFlight, ...this.#waiting.takeAll(), ...this.#unknown.takeAll(), ...rechecks];
  }

  #sendRequests(): void {
    while (!this.#stopped && this.#inFlight.size < this.#concurrency.current && this.#records.length < RECORDS_MAX) {
      if (this.#waiting.size + this.#rechecks.size === 0 || !this.#rateLimit.isAllowed()) return;
      const id = this.#waiting.shift() ?? this.#rechecks.shift()!;
      if (this.#inFlight.has(id)) continue;
      this.#inFlight.add(id);
      this.#rateLimit.spend();
      void this.#requestTtl(id).finally(() => {
        this.#inFlight.delete(id);
        this.#sendRequests();
        // A caller may be waiting until all requests are answered. Notify it after the final response, even if that response changed
        // nothing.
        if (this.pendingCount === 0) this.#onRecord();
      });
    }
  }

  async #requestTtl(id: bigint): Promise<void> {
    for (let tries = 1; !this.#stopped; tries++) {
      const askedMs = performance.now();
      try {
        const answer = await this.#source.leaseTimeToLive(id);
        const answeredMs = performance.now();
        this.#concurrency.answered(answeredMs - askedMs);
        this.#rateLimit.pauseUntil(answeredMs + this.#concurrency.delayMs(answeredMs - askedMs));
        this.#handleResponse(id, answer);
        return;
      } catch (error) {
        this.#concurrency.failed();
        if (tries < REQUEST_ATTEMPTS_MAX) continue;
        this.#handleFailure(id, error);
        return;
      }
    }
  }

  #handleResponse(id: bigint, answer: { grantedTtlSeconds: number; ttlSeconds: number; revision: number }): void {
    this.#unknown.answered(id);
    // etcd reports the TTL -1 for a lease that does not exist.
    const gone = answer.ttlSeconds < 0;
    const grantedTtlSeconds = gone ? 0 : answer.grantedTtlSeconds;
    const known = this.#known.get(id);
    // The id can be granted again with a different TTL, so its TTL must be requested again when it is next seen.
    if (gone) this.#known.delete(id);
    else if (known === undefined) {
      this.#known.set(id, {
        grantedTtlSeconds,
        epoch: this.#listingCount,
        deletions: this.#keyDeletionCount,
        confirmations: 0,
      });
    } else if (known.grantedTtlSeconds === grantedTtlSeconds) {
      known.confirmations++;
      // The TTL is unchanged, so no new record is needed. If its record still waits for `take`, the lease is settled there.
      if (!this.#records.some((record) => record.id === id)) this.#unsettled.settled(id);
      return;
    } else {
      known.grantedTtlSeconds = grantedTtlSeconds;
      known.confirmations = 0;
    }
    this.#addRecord({ id, grantedTtlSeconds, askedAtRevision: answer.revision, source: gone ? 'gone' : 'ttl' });
  }

  #handleFailure(id: bigint, error: unknown): void {
    const hex = BigInt.asUintN(64, id).toString(16);
    if (!this.#unknown.wasReported(id)) {
      this.#onError(new Error(`Could not read the TTL of lease ${hex}: ${describeError(error)}`, { cause: error }));
    }
    // A recorded TTL stays valid until a newer response replaces it. A TTL is unknown only if etcd has never returned it.
    const knownTtlSeconds = this.#known.get(id)?.grantedTtlSeconds ?? -1;
    this.#known.delete(id);
    if (knownTtlSeconds < 0 && !this.#unknown.wasReported(id)) {
      this.#addRecord({ id, grantedTtlSeconds: 0, askedAtRevision: 0, source: 'unknown' });
    }
    this.#unknown.add(id, this.#now());
  }

  #addRecord(record: LeaseRecord): void {
    if (this.#stopped) return;
    this.#records.push(record);
    this.#onRecord();
  }
}
