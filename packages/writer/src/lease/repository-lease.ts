import { failureOf, type LeaseRefusal } from '@etcd-ops/bus';
import {
  isAtSameAddress,
  isEtcdOpsError,
  isKeyOfWriter,
  isStoreOutage,
  isStoreRefusal,
  isLiveWriter,
  liftFence,
  listWriters,
  mayReturn,
  putWriter,
  readWriter,
  readWriters,
  SkewMeter,
  withFencingWriter,
  withTimeout,
  writerKey,
  type Clock,
  type ClockReading,
  type ClockSkew,
  type EtcdOpsError,
  type ObjectStore,
  type RecordPosition,
  type SeenRevision,
  type WriterEntry,
  type WriterRecord,
} from '@etcd-ops/core';
import { findFenceRule } from '../fence-rules.ts';
import { repositoryInUse } from './repository-in-use.ts';

/**
 * How the local etcd relates to the history in the repository:
 *
 * - `same-cluster`: the local etcd has changes that another writer captured after this writer first saw it. So both writers back up the
 *   same cluster.
 * - `unproven`: the local etcd matches the backups. It may still be a clone, because a clone also matches until a client writes to it.
 * - `other-history`: etcd does not continue the backups.
 */
export type Kinship = 'same-cluster' | 'unproven' | 'other-history';

/** The fields of a writer record that describe the writer and the cluster. `RepositoryLease` sets the other fields. */
export type WriterFacts = Omit<
  WriterRecord,
  | 'version'
  | 'kind'
  | 'state'
  | 'since'
  | 'ttlMs'
  | 'graceMs'
  | 'firstTimeline'
  | 'skew'
  | 'former'
  | 'earlier'
  | 'position'
>;

export interface RepositoryLeaseOptions {
  store: ObjectStore;
  /** Returns the current values of the descriptive fields. It is called each time the writer record is written. */
  facts: () => WriterFacts;
  ttlMs: () => number;
  clock: Clock;
  /**
   * Called when the store rejects this installation's writer record. Without the record, other daemons and fleets cannot detect this one.
   */
  onProblem?: (error: unknown) => void;
  monotonicMs?: () => number;
}

/** The TTL of a writer record in the state `claims`, in which its writer is still checking for competing daemons or fleets. */
const CLAIM_TTL_MS = 30_000;
/** With one renewal a minute, these reach back further than the backups may be behind. */
const EARLIER_HEADS_MAX = 6;
/**
 * If another daemon or fleet is acquiring the lease at the same time, its record is read again after this pause. If it started first, it
 * has time to finish.
 */
const SETTLE_MS = 2_000;
/**
 * The timeout for reading the record's modification time, to compare this host's clock with the store's. It is short, because the
 * comparison must delay neither capture nor the next renewal.
 */
const STAT_TIMEOUT_MS = 3_000;

/**
 * One writer's lease on a repository, which keeps two different clusters from sharing that repository. Each writer keeps its own record
 * with a TTL in the store, so no conditional put is needed. The record goes from `claims` (checking for other writers) to `writes` to
 * `ended`.
 *
 * Each writer stores its claim before it looks for other writers. So if two writers start at the same time, at least one sees the other,
 * and the writer with the lower id continues. Records expire by the store's clock. This writer derives the store's time from the
 * modification time of its own record.
 */
export class RepositoryLease {
  readonly #options: RepositoryLeaseOptions;
  readonly #monotonicMs: () => number;
  readonly #skewMeter = new SkewMeter(() => ({ wallMs: this.#options.clock.now(), monotonicMs: this.#monotonicMs() }));
  /** When this writer first built its record. The writer with the earlier time has precedence. */
  #since = '';
  #heldUntilMs = -Infinity;
  /** How far the wall clock was ahead of the monotonic one when the record was last written or adopted. */
  #wallAheadMs = 0;
  /** False after `adopt` has continued an existing lease, until this writer has written its record again. */
  #isConfirmed = true;
  /** When this writer last wrote its record, by the monotonic clock. */
  #writtenAtMs: number | undefined;
  /** This installation's writer record as it was in the store before this object overwrote it, or null if there was no record. */
  #previousRecord: WriterRecord | null | undefined;
  /** The position of this installation's record in the store, and when this object last read or wrote it, by the monotonic clock. */
  #place: { position: RecordPosition | undefined; atMs: number } = { position: undefined, atMs: -Infinity };
  #firstTimeline = Infinity;
  #refusal: LeaseRefusal | undefined;
  /**
   * True once the lease was refused because another daemon or fleet was active. From then on, a competitor that has just stopped also
   * blocks the lease, because it may only be restarting.
   */
  #wasRefused = false;
  /** Difference between the store's clock and the monotonic clock. */
  #storeAheadMs: number | undefined;

  constructor(options: RepositoryLeaseOptions) {
    this.#options = options;
    this.#monotonicMs = options.monotonicMs ?? (() => performance.now());
  }

  /** True while this writer's lease is valid, so that no other writer can have started. */
  get isHeld(): boolean {
    // Check both clocks, because the monotonic clock stops while the machine is suspended. The lease has expired if either clock says so.
    return Math.max(this.#monotonicMs(), this.#options.clock.now() - this.#wallAheadMs) < this.#heldUntilMs;
  }

  /** True if this installation was refused the lease, and has not written its writer record since. */
  get wasRefused(): boolean {
    return this.#wasRefused;
  }

  /** The most recent writer record that the store is known to have accepted. */
  get stored(): WriterRecord | undefined {
    return this.#previousRecord ?? undefined;
  }

  /** Set from the time that the store refuses the writer record, until it accepts a renewal again. An outage is no refusal. */
  get refusal(): LeaseRefusal | undefined {
    return this.#refusal;
  }

  /** Set while this host's clock is known to differ from the store's. */
  get clockSkew(): ClockSkew | undefined {
    const { aheadSeconds } = this.#skewMeter;
    return aheadSeconds === undefined ? undefined : { host: this.#options.facts().host, aheadSeconds };
  }

  /**
   * Continues an existing lease without a request to the store. The caller must have listed the writer records of all daemons and fleets.
   * `ageMs` is the age of this installation's record in that listing, and all other records must have expired or ended.
   */
  adopt(ageMs: number): void {
    this.#isConfirmed = false;
    this.#wallAheadMs = this.#options.clock.now() - this.#monotonicMs();
    this.#heldUntilMs = this.#monotonicMs() + this.#options.ttlMs() - ageMs;
  }

  /**
   * Acquires the lease on the repository, or keeps the lease if it is already held.
   * @throws EtcdOpsError REPOSITORY_IN_USE while another writer is running and may belong to another cluster; STORE_..., CANCELLED.
   */
  async take(kinship: Kinship, signal?: AbortSignal): Promise<void> {
    if (this.isHeld && kinship !== 'other-history') return;
    // With `returning`, writers that have just stopped count too, because they may only be restarting.
    const returning = !this.isHeld && (kinship === 'other-history' || this.#wasRefused);
    const others = await this.others(signal, { returning });
    const rivals = this.#filterRivals(others, kinship);
    if (this.isHeld) {
      // Two writers of one cluster may notice at the same time that the cluster was restored. The writer that has been active for longer
      // starts the new timeline, and the other writer joins it.
      const senior = rivals.filter(({ record }) => isSenior(record, this.#buildRecord('writes')));
      if (senior.length > 0) throw this.#refuse(senior);
      return;
    }
    const isBlocked = kinship !== 'same-cluster' && rivals.length > 0;
    // An entry has a `fence` if this installation is fenced because of that writer.
    if (others.some(({ fence }) => fence !== undefined)) {
      // If both writers back up the same cluster, lift the fence record. Otherwise that record would fence this writer again after the next
      // outage.
      const rule = findFenceRule('record', 'fenced', { isKnownSameCluster: !isBlocked });
      if (rule?.to !== 'free') throw this.#refuse(rivals);
      await liftFence(this.#options.store, { ...this.#options.facts(), signal });
    }
    // Refuse the lease at this point only if the store's time is known, because the other leases expire by that time. The time is learned
    // by writing a record. If none has been written yet, write one in the state `claims`, and let `#confirmClaim` decide.
    if (isBlocked && this.#storeAheadMs !== undefined) throw this.#refuse(rivals);
    await this.#write('claims', signal);
    try {
      await this.#confirmClaim(kinship, { returning, signal });
    } catch (error) {
      await this.#withdraw();
      throw error;
    }
    await this.#writeAndCompareClocks(signal);
  }

  /** @throws EtcdOpsError REPOSITORY_IN_USE when the record had expired and another writer has taken over; STORE_..., CANCELLED. */
  async renew(signal?: AbortSignal): Promise<void> {
    if (!this.isHeld) return await this.take('unproven', signal);
    if (!this.#isConfirmed) {
      // If this process continued an existing lease with `adopt`, check for other writers before renewing it for the first time. The lease
      // may date from before a clean shutdown, and another writer may have taken over since.
      const rivals = this.#filterRivals(await this.others(signal), 'unproven');
      if (rivals.length > 0) {
        this.#heldUntilMs = -Infinity;
        throw this.#refuse(rivals);
      }
    }
    await this.#writeAndCompareClocks(signal);
  }

  /** Releases the lease. A writer of a different cluster may take over only after `graceMs`, because this writer may only be restarting. */
  async end({ graceMs = 0, signal }: { graceMs?: number; signal?: AbortSignal } = {}): Promise<void> {
    if (!this.isHeld) return;
    this.#heldUntilMs = -Infinity;
    await this.#write('ended', signal, graceMs === 0 ? {} : { graceMs });
  }

  /** Returns this writer's record in the store, or undefined if there is no readable one. @throws EtcdOpsError STORE_..., CANCELLED. */
  async own(signal?: AbortSignal): Promise<WriterRecord | undefined> {
    const { store, facts } = this.#options;
    const { cluster, writer } = facts();
    const record = (await readWriter(store, { cluster, writer, signal }))?.record;
    const [known, stored] = [this.#place.position, record && positionOf(record)];
    // This object also counts the requests that had no clear outcome, so its own count may be the higher one.
    const isKnownAhead =
      known !== undefined && known.generation === stored?.generation && known.versions > stored.versions;
    this.#place = { position: isKnownAhead ? known : (stored ?? known), atMs: this.#monotonicMs() };
    this.#noteFirstRecord(record);
    return record;
  }

  /**
   * Returns the writer records of other daemons and fleets that may be running. With `returning`, it also returns the records of those that
   * may only be restarting. If this installation is blocked by a fence record, the most recent of the other records is always included.
   * @throws EtcdOpsError STORE_..., CANCELLED.
   */
  async others(signal?: AbortSignal, { returning = this.#wasRefused } = {}): Promise<WriterEntry[]> {
    const { store, facts, clock } = this.#options;
    const { cluster, writer } = facts();
    const listed = await listWriters(store, cluster, { signal });
    const ownEntry = listed.find(({ key }) => isKeyOfWriter(key, writer));
    // The modification time of this writer's last write shows the store's clock.
    if (ownEntry !== undefined && this.#writtenAtMs !== undefined) {
      this.#storeAheadMs = ownEntry.modifiedAtMs - this.#writtenAtMs;
    }
    const others = listed.filter((entry) => entry !== ownEntry);
    const nowMs = this.#storeAheadMs === undefined ? clock.now() : this.#monotonicMs() + this.#storeAheadMs;
    const all = await readWriters(store, cluster, others, { signal });
    const live = all.filter((entry) => isLiveWriter(entry, nowMs) || (returning && mayReturn(entry, nowMs)));
    // `withFencingWriter` adds the writer because of which this installation is fenced, if there is one.
    return await withFencingWriter(store, { cluster, writer, signal }, { all, live });
  }

  /**
   * Looks for other daemons or fleets after this installation has announced in its writer record that it wants the lease. If two do so at
   * the same time, the one with the lower id wins.
   * @throws EtcdOpsError REPOSITORY_IN_USE; STORE_..., CANCELLED.
   */
  async #confirmClaim(
    kinship: Kinship,
    { returning, signal }: { returning: boolean; signal: AbortSignal | undefined },
  ): Promise<void> {
    for (let attempt = 1; ; attempt++) {
      const others = await this.others(signal, { returning });
      const rivals = this.#filterRivals(others, kinship);
      if (kinship !== 'same-cluster' && rivals.length > 0) throw this.#refuse(rivals);
      const claims = others.filter(({ record }) => record.state === 'claims');
      const { writer } = this.#options.facts();
      const winners = claims.filter((entry) => entry.writer < writer);
      if (winners.length > 0) throw this.#refuse(winners);
      // Any remaining claims have higher ids. They get one pause to withdraw, or to become active if they did not see this claim.
      if (claims.length === 0 || attempt > 1) return;
      await this.#options.clock.sleep(SETTLE_MS, signal);
    }
  }

  /** Returns the active writers that may back up a different cluster. One at the same etcd address counts only if the history differs. */
  #filterRivals(entries: readonly WriterEntry[], kinship: Kinship): WriterEntry[] {
    const ownFacts = this.#options.facts();
    return entries.filter(
      (entry) => entry.record.state !== 'claims' && (kinship === 'other-history' || !isAtSameAddress(entry, ownFacts)),
    );
  }

  #buildRecord(state: WriterRecord['state']): WriterRecord {
    const { facts, ttlMs, clock } = this.#options;
    if (this.#since === '') this.#since = new Date(clock.now()).toISOString();
    const recordTtlMs = state === 'claims' ? CLAIM_TTL_MS : ttlMs();
    const ownFacts = facts();
    const firstTimeline = Math.min(this.#firstTimeline, ownFacts.timeline);
    const skew = this.#skewMeter.period && { skew: this.#skewMeter.period };
    const former = this.stored && formerHead(this.stored, ownFacts);
    const earlier = earlierHeads(this.stored, ownFacts);
    return {
      version: 1,
      kind: 'writer',
      ...ownFacts,
      ...skew,
      ...(former && { former }),
      ...(earlier.length > 0 && { earlier }),
      firstTimeline,
      state,
      since: this.#since,
      ttlMs: recordTtlMs,
    };
  }

  /**
   * Reads this installation's record, unless this object has recently read or written it. An earlier run, or another watcher of the fleet,
   * may have moved the record.
   */
  async #loadOwnRecord(signal: AbortSignal | undefined): Promise<void> {
    if (this.#monotonicMs() - this.#place.atMs < this.#options.ttlMs()) return;
    await this.own(signal).catch((error: unknown) => {
      if (signal?.aborted === true || isEtcdOpsError(error, 'CANCELLED')) throw error;
    });
  }

  /** Takes over the facts that outlast a restart from the record of an earlier run. Only the first call has an effect. */
  #noteFirstRecord(record: WriterRecord | undefined): void {
    if (this.#previousRecord !== undefined) return;
    this.#previousRecord = record ?? null;
    this.#skewMeter.period = this.#previousRecord?.skew;
    // Ignore a record in the state `claims`. Its writer had only asked for the lease, and may never have uploaded anything.
    if (this.#previousRecord === null || this.#previousRecord.state === 'claims') return;
    this.#firstTimeline = this.#previousRecord.firstTimeline ?? this.#previousRecord.timeline;
  }

  /**
   * Renews the lease, and measures the skew between this host's clock and the store's. A changed skew is written to the record at once,
   * because a restore on another host can learn the skew only from that record.
   */
  async #writeAndCompareClocks(signal: AbortSignal | undefined): Promise<void> {
    const began = await this.#write('writes', signal);
    if (began === undefined || !this.#skewMeter.isDue) return;
    // If this request fails, the comparison of the clocks remains due, and the next renewal repeats it.
    const statRequest = this.#options.store.stat(writerKey(this.stored!)).catch(() => undefined);
    const stored = await withTimeout(statRequest, STAT_TIMEOUT_MS, { signal });
    const hasChanged = stored !== undefined && this.#skewMeter.note(began, stored.modifiedAtMs);
    if (hasChanged && this.isHeld) await this.#write('writes', signal);
  }

  /** Writes the writer record. If the write has renewed the lease, returns the time at which the request began. */
  async #write(
    state: WriterRecord['state'],
    signal?: AbortSignal,
    extraFields: Pick<WriterRecord, 'graceMs'> = {},
  ): Promise<ClockReading | undefined> {
    await this.#loadOwnRecord(signal);
    let record: WriterRecord = { ...this.#buildRecord(state), ...extraFields };
    const [atMs, wallMs] = [this.#monotonicMs(), this.#options.clock.now()];
    try {
      record = await this.#put(record, signal);
      this.#writtenAtMs = atMs;
      // The next call of `others` measures the store's clock again.
      this.#storeAheadMs = undefined;
    } catch (error) {
      if (signal?.aborted === true || isEtcdOpsError(error, 'CANCELLED')) throw error;
      // This error comes from the daemon's fence check (`fencedStore`), which refuses all writes while another process uses this writer's
      // id.
      if (isEtcdOpsError(error, 'REPOSITORY_IN_USE')) {
        this.#heldUntilMs = -Infinity;
        this.#wasRefused = true;
        throw error;
      }
      // Any other failure is only reported, and leaves the lease unrenewed.
      if (isStoreRefusal(error)) {
        const since = this.#refusal?.since ?? new Date(wallMs).toISOString();
        this.#refusal = { since, host: record.host, reason: failureOf(error) };
      }
      this.#options.onProblem?.(error);
      return undefined;
    }
    if (state !== 'writes') return undefined;
    this.#heldUntilMs = atMs + record.ttlMs;
    this.#wallAheadMs = wallMs - atMs;
    this.#isConfirmed = true;
    this.#firstTimeline = record.firstTimeline ?? record.timeline;
    this.#previousRecord = record;
    this.#wasRefused = false;
    this.#refusal = undefined;
    return { wallMs, monotonicMs: atMs };
  }

  /** Stores a record in place of the previous one, and notes where it is. */
  async #put(record: WriterRecord, signal?: AbortSignal): Promise<WriterRecord> {
    const { position } = this.#place;
    try {
      const stored = await putWriter(this.#options.store, { ...record, ...(position && { position }) }, { signal });
      this.#place = { position: stored.position, atMs: this.#monotonicMs() };
      return stored;
    } catch (error) {
      // Such a request may have stored a version. Counting it also moves the record if a store answers with 5xx at its limit.
      if (position !== undefined && position.versions > 1 && isStoreOutage(error)) {
        this.#place.position = { ...position, versions: position.versions + 1 };
      }
      throw error;
    }
  }

  /**
   * Withdraws this installation's request for the lease after it was refused. The earlier writer record is put back, because that record
   * shows which timeline belongs to this cluster.
   */
  async #withdraw(): Promise<void> {
    const { store, facts } = this.#options;
    const { position } = this.#place;
    const key = writerKey({ ...facts(), ...(position && { position }) });
    const { graceMs: _, ...before } = this.#previousRecord ?? this.#buildRecord('claims');
    this.#writtenAtMs = this.#monotonicMs();
    const withdrawal = before.state === 'claims' ? store.delete([key]) : this.#put({ ...before, state: 'ended' });
    // Ignore errors. If the request for the lease cannot be deleted, because of a missing permission or an object lock, it expires by
    // itself.
    await withdrawal.catch(() => undefined);
  }

  /** Remembers that the lease was refused, and returns the error to throw. */
  #refuse(rivals: readonly WriterEntry[]): EtcdOpsError {
    this.#wasRefused = true;
    // This writer no longer renews its record, so it would never learn that the store accepts it again.
    this.#refusal = undefined;
    return repositoryInUse(this.#options.store, this.#options.facts(), rivals);
  }
}

/** Returns where a stored record is. One from version 0.11 has no position, but has replaced a claim unless it is one. */
function positionOf({ position, state }: WriterRecord): RecordPosition {
  return position ?? { generation: 0, versions: state === 'claims' ? 1 : 2 };
}

/**
 * Returns the newest revision that etcd had before it was restored, that is, on the previous timeline. A revision number that also exists
 * after the restore is ignored, because it may have been observed on the restored cluster.
 */
function formerHead(before: WriterRecord, now: WriterFacts): WriterRecord['former'] {
  const { timeline, headRevision = 0, seenAt, due } = before;
  // `due` is a revision that etcd was seen to have, and that may be newer than `headRevision`.
  const seen = due !== undefined && due.revision > headRevision ? due : { revision: headRevision, at: seenAt };
  const hasLostRevisions = timeline < now.timeline && seen.revision > (now.headRevision ?? 0);
  return hasLostRevisions && before.state !== 'claims' ? { timeline, ...seen } : before.former;
}

/** Returns the last few revisions at which the previous records saw etcd, each with the latest such time. */
function earlierHeads(before: WriterRecord | undefined, now: WriterFacts): SeenRevision[] {
  if (before?.timeline !== now.timeline) return [];
  const { earlier = [], headRevision: revision, seenAt: at } = before;
  const isSuperseded = revision === undefined || revision === now.headRevision;
  return isSuperseded ? earlier : [...earlier, { revision, at }].slice(-EARLIER_HEADS_MAX);
}

/** Returns whether the first writer has been active for longer. The lower id breaks a tie. */
function isSenior(record: WriterRecord, other: WriterRecord): boolean {
  return record.since === other.since ? record.writer < other.writer : record.since < other.since;
}
