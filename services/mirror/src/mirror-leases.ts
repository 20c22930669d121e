import { monotonicMs, repeatEvery, retry, type Clock, type RetryFailure } from '@etcd-ops/core';
import type { EtcdKeys, KeyWrite } from '@etcd-ops/etcd-client';
import {
  type LeaseRecord,
  type MirrorTarget,
  readLeaseRecords,
  recordKey,
  recordOf,
} from '@etcd-ops/etcd-client/mirror-records';

const RENEWALS_PER_TTL = 3;
/** A lease without keys is kept this long, because the source may use it again. */
const UNUSED_MS_MAX = 10 * 60_000;
const RENEWALS_IN_PARALLEL = 16;
const TICK_MS = 500;
const RETRY_DEADLINE_MS = 60_000;
const MOVED_KEYS_MAX = 20;

interface MirroredLease extends LeaseRecord {
  /** When the lease was last used, and when its next renewal is due, by the monotonic clock. A `renewMs` of 0 means at once. */
  usedMs: number;
  renewMs: number;
}

export interface MirrorLeasesOptions {
  name: string;
  /** `none`: keys are written without a lease. */
  mode: 'keep' | 'none';
  clock: Clock;
  signal: AbortSignal;
  onError: (error: unknown) => void;
  /** Called with the id of a lease of the source, after the corresponding lease at the target was renewed. */
  onRenewed?: (source: bigint) => void;
}

/**
 * Manages the leases of mirrored keys. For each lease at the source, the mirror grants and renews a *counterpart*, which is a lease with
 * the same TTL at the target. It records each pair of leases at the target, so that a restarted mirror can keep using them.
 *
 * In this class, `source` is a lease id at the source, and `id` is the id of its counterpart. If the TTL changes, the keys *move* from the
 * old counterpart (`before`) to a new counterpart.
 */
export class MirrorLeases {
  readonly #client: EtcdKeys;
  readonly #options: MirrorLeasesOptions;
  readonly #bySource = new Map<bigint, MirroredLease>();
  /**
   * The grant requests in progress, by lease id of the source. Concurrent transactions share one request, so that they get the same lease
   * at the target.
   */
  readonly #granting = new Map<bigint, Promise<bigint>>();
  /**
   * The new TTL of each lease ID that was granted a second time at the source. Clients may choose a lease ID, and reuse it after its lease
   * has ended.
   */
  readonly #regranted = new Map<bigint, number>();
  /** The leases that are being replaced: some of their keys still have the previous lease. */
  readonly #moving = new Set<MirroredLease>();
  /**
   * The source leases whose corresponding lease at the target has expired. A lease stays in this set until its record at the target is
   * deleted.
   */
  readonly #expired = new Set<bigint>();
  /** The number of leases that expired while no mirror renewed them. etcd has deleted their keys. */
  #lostCount = 0;
  #grants = 0;
  /** How far the wall clock was ahead of the monotonic clock at the last renewal. */
  #wallAheadMs = Infinity;

  constructor(keys: EtcdKeys, options: MirrorLeasesOptions) {
    this.#client = keys;
    this.#options = options;
  }

  /** Loads the lease records that another mirror process has stored at the target, and renews those leases at once. */
  async load(): Promise<void> {
    const { name, clock, signal, onError } = this.#options;
    const retries = { signal, clock, onRetry: ({ error }: RetryFailure) => onError(error) };
    const usedMs = monotonicMs(clock);
    for (const lease of await retry(() => readLeaseRecords(this.#client, name), retries)) {
      const known = this.#bySource.get(lease.source);
      if (known?.id === lease.id) continue;
      // This process and another mirror process have each granted a target lease for the same source lease. Treat this process's lease as
      // expired, so that its keys are resynced.
      if (known !== undefined) {
        this.#lostCount++;
        this.#moving.delete(known);
      }
      const loaded = { ...lease, usedMs, renewMs: 0 };
      this.#bySource.set(lease.source, loaded);
      if (loaded.before !== undefined) this.#moving.add(loaded);
    }
    await retry(() => this.#renewDue(), retries);
  }

  get hasLost(): boolean {
    return this.#lostCount > 0;
  }

  /** Checks whether each lease still exists at the target. A missing lease is granted again at its next use. */
  async checkLost(): Promise<boolean> {
    for (const lease of this.#bySource.values()) lease.renewMs = 0;
    await this.#renewDue();
    return this.hasLost;
  }

  /** Returns whether a lease has expired, and its keys were deleted, since the last call. */
  takeLost(): boolean {
    const hasLost = this.#lostCount > 0;
    this.#lostCount = 0;
    return hasLost;
  }

  /**
   * Deletes the records of expired leases from the target. It MUST be called only after `mustCompare` is set in the mirror's checkpoint,
   * which requests a resync. Until that flag is set, these records are the only way for a restarted mirror to find out that keys have
   * expired at the target.
   */
  async forgetExpired(): Promise<void> {
    const { signal, clock } = this.#options;
    for (const source of this.#expired) {
      // The source may have reused the lease ID. In that case the record describes the new lease, and must be kept.
      if (!this.#bySource.has(source)) await retry(() => this.#forget({ source }), { signal, clock });
      this.#expired.delete(source);
    }
  }

  /** Returns the changes with the lease ids of the target. New leases are granted concurrently, because each needs two writes to etcd. */
  async writesOf(changes: readonly KeyWrite[], ttlOf: (source: bigint) => Promise<number>): Promise<KeyWrite[]> {
    const sources = [...new Set(changes.map(({ lease }) => lease))];
    const ids = new Map(await Promise.all(sources.map(async (one) => [one, await this.idFor(one, ttlOf)] as const)));
    return changes.map(({ key, value, lease }) => ({ key, value, lease: ids.get(lease)! }));
  }

  /** Returns the target's lease id for a lease of the source. The lease at the target is granted on first use. */
  async idFor(source: bigint, ttlOf: (source: bigint) => Promise<number>): Promise<bigint> {
    if (source === 0n || this.#options.mode === 'none') return 0n;
    const known = this.#bySource.get(source);
    if (known !== undefined) {
      known.usedMs = monotonicMs(this.#options.clock);
      return known.id;
    }
    const granting =
      this.#granting.get(source) ?? this.#grant(source, ttlOf).finally(() => this.#granting.delete(source));
    this.#granting.set(source, granting);
    return await granting;
  }

  learn(source: bigint, ttlSeconds: number): void {
    const known = this.#bySource.get(source);
    if (known === undefined || known.ttlSeconds === ttlSeconds) this.#regranted.delete(source);
    else this.#regranted.set(source, ttlSeconds);
  }

  /** The source leases for which the mirror has granted a corresponding lease at the target. */
  get sources(): Iterable<bigint> {
    return this.#bySource.keys();
  }

  /** The number of leases that this process has granted. Storing the record of each lease adds one revision at the target. */
  get grants(): number {
    return this.#grants;
  }

  /** Whether any keys at the target are attached to a lease with an outdated TTL, and must be moved to a new lease. */
  get mustMove(): boolean {
    return this.#regranted.size + this.#moving.size > 0;
  }

  /**
   * Replaces each target lease whose TTL has changed at the source, by moving its keys to a new lease. Each step is first recorded at the
   * target, so that another process can finish an interrupted move. This method MUST be called while no transaction is in flight.
   */
  async moveRegranted(target: Pick<MirrorTarget, 'rewrite'>): Promise<'done' | 'changed'> {
    // First finishes the moves that were interrupted. Then begins the new ones, and finishes those too.
    for (const lease of this.#moving) if ((await this.#moveKeys(lease, target)) === 'changed') return 'changed';
    // Iterate over a copy of the map. If the source grants a lease again during this loop, that lease's keys are moved by the next call.
    for (const [source, ttlSeconds] of [...this.#regranted]) {
      await this.#beginMove(source, ttlSeconds);
      // Keep the entry if the source has granted the lease with yet another TTL in the meantime.
      if (this.#regranted.get(source) === ttlSeconds) this.#regranted.delete(source);
    }
    for (const lease of this.#moving) if ((await this.#moveKeys(lease, target)) === 'changed') return 'changed';
    return 'done';
  }

  /** Grants a counterpart with the new TTL, and begins the move. A counterpart without keys is simply forgotten. */
  async #beginMove(source: bigint, ttlSeconds: number): Promise<void> {
    const known = this.#bySource.get(source);
    if (known === undefined || known.ttlSeconds === ttlSeconds) return;
    if ((await this.#client.keysOfLease(known.id)).length === 0) return await this.#forget(known);
    const { signal, clock } = this.#options;
    const now = monotonicMs(clock);
    const id = await retry(() => this.#client.grantLease(ttlSeconds), { signal, clock, deadlineMs: RETRY_DEADLINE_MS });
    const before = { id: known.id, ttlSeconds: known.ttlSeconds };
    const lease = { source, id, ttlSeconds, before, usedMs: now, renewMs: now };
    await this.#store(lease);
    this.#bySource.set(source, lease);
    this.#moving.add(lease);
  }

  async #moveKeys(lease: MirroredLease, target: Pick<MirrorTarget, 'rewrite'>): Promise<'done' | 'changed'> {
    const oldLeaseId = lease.before!.id;
    const names = await this.#client.keysOfLease(oldLeaseId);
    for (let start = 0, count = MOVED_KEYS_MAX; start < names.length;) {
      // Renew both the old and the new lease. If either expired during the move, etcd would delete its keys.
      await Promise.all([this.#client.renewLease(oldLeaseId), this.#client.renewLease(lease.id)]);
      const found = await this.#client.read(names.slice(start, start + count));
      const writes = found
        .filter((one) => one.lease === oldLeaseId)
        .map(({ key, value }) => ({ key, value, lease: lease.id }));
      const outcome = writes.length === 0 ? 'done' : await target.rewrite(writes);
      if (outcome === 'changed') return outcome;
      if (outcome === 'too-large' && count > 1) {
        count = Math.ceil(count / 2);
        continue;
      }
      // Keys that were not moved expire with their old lease, so the range must be resynced.
      if (outcome !== 'done') this.#lostCount++;
      start += count;
    }
    await this.#endMove(lease);
    return 'done';
  }

  async #endMove(lease: MirroredLease): Promise<void> {
    await this.#store({ ...lease, before: undefined });
    lease.before = undefined;
    this.#moving.delete(lease);
  }

  async #grant(source: bigint, ttlOf: (source: bigint) => Promise<number>): Promise<bigint> {
    const { signal, clock } = this.#options;
    const ttlSeconds = await ttlOf(source);
    const now = monotonicMs(clock);
    const id = await retry(() => this.#client.grantLease(ttlSeconds), { signal, clock, deadlineMs: RETRY_DEADLINE_MS });
    const lease = { source, id, ttlSeconds, usedMs: now, renewMs: nextRenewal(now, ttlSeconds) };
    this.#grants++;
    await this.#store(lease);
    this.#bySource.set(source, lease);
    return id;
  }

  async #store(lease: LeaseRecord): Promise<void> {
    const { name, signal, clock } = this.#options;
    await retry(() => this.#client.write([], [recordOf(name, lease)]), { signal, clock });
  }

  /** Returns whether a lease at the target is the one that mirrors this lease of the source. */
  isSame(source: bigint, target: bigint): boolean {
    if (source === 0n || this.#options.mode === 'none') return target === 0n;
    return this.#bySource.get(source)?.id === target;
  }

  /** Renews the leases until the signal is aborted. */
  async run(signal: AbortSignal): Promise<void> {
    const { clock, onError } = this.#options;
    await repeatEvery(() => this.#renewDue().catch(onError), { everyMs: TICK_MS, atOnce: true, signal, clock });
  }

  async #renewDue(): Promise<void> {
    const now = monotonicMs(this.#options.clock);
    // Detect a suspended machine by a jump of the wall clock. The monotonic clock stops during a suspension, but the leases at the target
    // continue to expire.
    const wallAheadMs = this.#options.clock.now() - now;
    if (wallAheadMs - this.#wallAheadMs > TICK_MS) for (const lease of this.#bySource.values()) lease.renewMs = 0;
    this.#wallAheadMs = wallAheadMs;
    const due = [...this.#bySource.values()].filter(({ renewMs }) => renewMs <= now);
    for (let start = 0; start < due.length; start += RENEWALS_IN_PARALLEL) {
      await Promise.all(due.slice(start, start + RENEWALS_IN_PARALLEL).map((lease) => this.#renew(lease)));
    }
  }

  async #renew(lease: MirroredLease): Promise<void> {
    const now = monotonicMs(this.#options.clock);
    const ttlSeconds = await this.#client.renewLease(lease.id);
    const { before } = lease;
    // `lease.before` is read again, because the move may have ended during the request.
    if (before !== undefined && (await this.#client.renewLease(before.id)) === 0 && lease.before !== undefined) {
      // The old lease has expired, so etcd has deleted the keys that were not moved yet.
      this.#lostCount++;
      await this.#endMove(lease);
    }
    lease.renewMs = nextRenewal(now, Math.min(lease.ttlSeconds, before?.ttlSeconds ?? Infinity));
    if (ttlSeconds > 0) {
      this.#options.onRenewed?.(lease.source);
      return await this.#endUnused(lease, now);
    }
    // The counterpart has expired. That matters only if it has not been replaced or forgotten during the request.
    if (this.#bySource.get(lease.source) !== lease) return;
    this.#lostCount++;
    this.#expired.add(lease.source);
    this.#bySource.delete(lease.source);
    this.#moving.delete(lease);
  }

  /** Stops renewing a lease whose keys are all deleted, so that it expires. */
  async #endUnused(lease: MirroredLease, now: number): Promise<void> {
    // A lease is kept for at least twice its TTL.
    const unusedMsMax = Math.max(UNUSED_MS_MAX, lease.ttlSeconds * 2_000);
    // A lease that is being replaced is still in use, because its keys may be attached to either the old or the new lease.
    const isUnused = (): boolean =>
      now - lease.usedMs >= unusedMsMax && lease.before === undefined && this.#bySource.get(lease.source) === lease;
    // `isUnused` is checked again, because a transaction may have used the lease during the request.
    if (isUnused() && (await this.#client.countKeysOfLease(lease.id)) === 0 && isUnused()) await this.#forget(lease);
  }

  async #forget({ source }: Pick<LeaseRecord, 'source'>): Promise<void> {
    const known = this.#bySource.get(source);
    if (known !== undefined) this.#moving.delete(known);
    this.#bySource.delete(source);
    const key = recordKey(this.#options.name, source);
    await this.#client.write([], [{ key, value: undefined, lease: 0n }]);
  }
}

function nextRenewal(now: number, ttlSeconds: number): number {
  return now + (ttlSeconds * 1_000) / RENEWALS_PER_TTL;
}
