import { isDeepStrictEqual } from 'node:util';
import {
  etcdSilentMs,
  isLiveWriter,
  listWriters,
  monotonicMs,
  readWriters,
  renewalDueMs,
  type Clock,
  type EtcdOpsError,
  type ObjectStore,
  type StandbyRecord,
  type WriterEntry,
  type WriterRecord,
} from '@etcd-ops/core';

/** A daemon stops counting as active when its etcd has not answered for this long. A standby that reaches etcd then takes over. */
const ETCD_SILENT_MS_MAX = 300_000;
/** The tolerance for modification times, which a store may round to whole seconds. */
const ROUNDING_MS = 1_000;
/** The largest clock skew that is allowed for. S3 refuses requests from a host whose clock is off by more than this. */
const SKEW_MS_MAX = 900_000;
/** The maximum time that a daemon needs to notice that the store is reachable again, if the daemon started during the outage. */
const NOTICE_MS = 40_000;
/** The maximum age of etcd's last answer. A standby polls etcd every 10 s, so an older answer means that a poll has failed. */
const HEAD_AGE_MS_MAX = 15_000;

/**
 * Polls the writer records in a repository, and shares the result within this process. At Amazon S3, one listing costs the same as twelve
 * reads. So while the active writer renews its lease on time, the poll reads only that writer's record instead of listing all records.
 *
 * Leases expire by the store's clock. The store's time is initially assumed to equal this host's time, and each observed renewal corrects
 * that estimate.
 */
export class WriterPoll {
  readonly openStore: () => Promise<ObjectStore>;
  /** The error with which the store refused this standby's test write before a takeover. */
  refusal: EtcdOpsError | undefined;
  readonly #cluster: string;
  readonly #clock: Clock;
  #entries: WriterEntry[] = [];
  /** When the last read and the last listing began, by the monotonic clock. */
  #readMs = -Infinity;
  #listedMs = -Infinity;
  /** How far the store's clock is ahead of this process's monotonic clock. */
  #storeAheadMs: number;
  #hasSeenRenewal = false;
  /** The last outage of the store. It is cleared as soon as an active daemon or fleet renews its writer record. */
  #outage: { endedMs?: number } | undefined;
  /** The revision that etcd last reported to this standby, and when. */
  #head: { seen: StandbyRecord['seen']; atMs: number } | undefined;

  constructor(cluster: string, openStore: () => Promise<ObjectStore>, clock: Clock) {
    this.#cluster = cluster;
    this.openStore = openStore;
    this.#clock = clock;
    this.#storeAheadMs = clock.now() - monotonicMs(clock);
  }

  get storeNowMs(): number {
    return monotonicMs(this.#clock) + this.#storeAheadMs;
  }

  /** How far this host's clock is ahead of the store's. It is 0 until a renewed record's modification time has shown the store's time. */
  get clockAheadMs(): number {
    return this.#hasSeenRenewal ? this.#clock.now() - this.storeNowMs : 0;
  }

  noteOutage(): void {
    this.#outage = {};
  }

  /**
   * Returns whether a recent outage of the store may explain why a daemon has not renewed its lease. After an outage, that daemon is given
   * enough time for one renewal. If the daemon has restarted, it needs the same time, because it first waits for its own earlier lease. It
   * must also notice that the outage has ended, so `mayHaveRestarted` adds `NOTICE_MS`.
   *
   * The caller MUST have just used the store successfully, because the first call of this method after an outage marks the end of that
   * outage.
   */
  mayBeSilenced(record: WriterRecord, { mayHaveRestarted }: { mayHaveRestarted: boolean }): boolean {
    if (this.#outage === undefined) return false;
    const nowMs = monotonicMs(this.#clock);
    // With a modification time of 0, `renewalDueMs` returns the time from one renewal until the next one is overdue.
    const renewalMs = record.state === 'ended' ? 0 : renewalDueMs({ record, modifiedAtMs: 0 });
    return nowMs - (this.#outage.endedMs ??= nowMs) < renewalMs + (mayHaveRestarted ? NOTICE_MS : 0);
  }

  noteHead({ clusterId, revision }: { clusterId: bigint; revision: number }): void {
    const seen = {
      clusterId: clusterId.toString(16),
      revision,
      at: new Date(this.#clock.now() - this.clockAheadMs).toISOString(),
    };
    this.#head = { seen, atMs: monotonicMs(this.#clock) };
  }

  /**
   * Returns the revision that etcd last reported to this standby, if the active daemon may not have recorded that revision. That is the
   * case when no daemon is renewing its lease, or when etcd has stopped responding.
   */
  headAtRisk(): StandbyRecord['seen'] {
    if (this.#head === undefined) return undefined;
    const hasRenewingWriter = this.#entries.some(
      (entry) => this.#isActive(entry) && renewalDueMs(entry) > this.storeNowMs,
    );
    const isHeadRecent = monotonicMs(this.#clock) - this.#head.atMs < HEAD_AGE_MS_MAX;
    return hasRenewingWriter && isHeadRecent ? undefined : this.#head.seen;
  }

  /** Among the daemons or fleets that are active, returns the one that has been active for longest. */
  active(entries: readonly WriterEntry[]): WriterEntry | undefined {
    const rank = ({ writer, record }: WriterEntry): string => `${record.since} ${writer}`;
    return entries
      .filter((entry) => this.#isActive(entry))
      .toSorted((left, right) => (rank(left) < rank(right) ? -1 : 1))[0];
  }

  /**
   * Returns the writer records. While one of them is active, only its record is read again.
   * @param ageMsMax An earlier result up to this age is reused if it shows an active daemon or fleet.
   */
  async read({ ageMsMax = 0, signal }: { ageMsMax?: number; signal?: AbortSignal } = {}): Promise<WriterEntry[]> {
    const nowMs = monotonicMs(this.#clock);
    const followed = this.active(this.#entries);
    if (followed === undefined) return await this.list(signal);
    if (this.storeNowMs < renewalDueMs(followed) && nowMs - this.#readMs < ageMsMax) return this.#entries;
    const store = await this.openStore();
    const [reread] = await readWriters(store, this.#cluster, [followed], { signal });
    const isRenewed = reread !== undefined && !isDeepStrictEqual(reread.record, followed.record);
    // A renewed record has a new modification time, which only `stat` returns.
    const entry = isRenewed ? { ...reread, ...(await store.stat(reread.key)) } : reread;
    if (entry !== undefined) this.#correctStoreClock(entry, this.#readMs);
    this.#entries = this.#entries.flatMap((cached) => (cached.key === followed.key ? (entry ?? []) : cached));
    // If that writer is gone, inactive or overdue, another one may have taken over, so all records are listed.
    if (entry === undefined || !this.#isActive(entry) || this.storeNowMs >= renewalDueMs(entry)) {
      return await this.list(signal);
    }
    this.#readMs = nowMs;
    return this.#entries;
  }

  /** Lists the current writer records. Only the records that have changed since the last listing are downloaded. */
  async list(signal?: AbortSignal): Promise<WriterEntry[]> {
    const store = await this.openStore();
    const beganMs = monotonicMs(this.#clock);
    const listed = await listWriters(store, this.#cluster, { signal });
    // Always download a record again if its state is `claims`, which means that its daemon is about to become active. The state changes to
    // `writes` within a second, and the size stays the same, so a listing may not reveal the change.
    const unchanged = this.#entries.filter(
      ({ key, bytes, modifiedAtMs, record }) =>
        record.state !== 'claims' &&
        listed.some((object) => object.key === key && object.bytes === bytes && object.modifiedAtMs === modifiedAtMs),
    );
    const changed = listed.filter(({ key }) => !unchanged.some((entry) => entry.key === key));
    const downloaded = await readWriters(store, this.#cluster, changed, { signal });
    downloaded.sort((left, right) => left.modifiedAtMs - right.modifiedAtMs);
    // This is the first listing, so no renewal has shown the store's time yet.
    if (this.#listedMs === -Infinity) this.#allowForSkew(downloaded.at(-1));
    for (const entry of downloaded) this.#correctStoreClock(entry, this.#listedMs);
    this.#entries = [...unchanged, ...downloaded];
    this.#readMs = beganMs;
    this.#listedMs = beganMs;
    return this.#entries;
  }

  /**
   * Adjusts the estimate of the store's clock so that the newest writer record stays valid long enough for its daemon to renew it once.
   * Without this, a valid record could look expired just because this host's clock is fast.
   */
  #allowForSkew(newest: WriterEntry | undefined): void {
    if (newest?.record.state !== 'writes') return;
    const { record, modifiedAtMs } = newest;
    // How much earlier the record would expire than a renewal that starts now would be due.
    const shortfallMs = renewalDueMs({ record, modifiedAtMs: this.storeNowMs }) - (modifiedAtMs + record.ttlMs);
    if (shortfallMs > 0 && shortfallMs < SKEW_MS_MAX) this.#storeAheadMs -= shortfallMs;
  }

  /**
   * Corrects the estimate of the store's clock from a record's modification time. A changed record was written between the previous read
   * and now, so its time gives an upper and a lower bound for the clock difference.
   */
  #correctStoreClock({ writer, record, modifiedAtMs }: WriterEntry, previousReadMs: number): void {
    const previous = this.#entries.find((entry) => entry.writer === writer)?.record;
    if (previous !== undefined && !isDeepStrictEqual(previous, record)) {
      this.#hasSeenRenewal = true;
      // The upper bound: the record was written after the previous read.
      this.#storeAheadMs = Math.min(this.#storeAheadMs, modifiedAtMs + ROUNDING_MS - previousReadMs);
      // A timely renewal shows that the store works for that writer.
      if (this.storeNowMs < renewalDueMs({ record, modifiedAtMs })) this.#outage = undefined;
    }
    // The lower bound: no record was written in the future.
    this.#storeAheadMs = Math.max(this.#storeAheadMs, modifiedAtMs - monotonicMs(this.#clock));
  }

  #isActive(entry: WriterEntry): boolean {
    return (
      entry.record.state === 'writes' &&
      isLiveWriter(entry, this.storeNowMs) &&
      etcdSilentMs(entry) <= ETCD_SILENT_MS_MAX
    );
  }
}
