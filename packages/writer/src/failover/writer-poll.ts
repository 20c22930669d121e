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

/** A daemon whose etcd has not answered for this long no longer counts as active, so a standby that reaches another member takes over. */
const ETCD_SILENT_MS_MAX = 300_000;
/** A store may round its modification times to whole seconds. */
const ROUNDING_MS = 1_000;
/** S3 refuses requests from a host whose clock is off by more than this. */
const SKEW_MS_MAX = 900_000;
/** A daemon that has started during an outage of the store notices the end of the outage within this time. */
const NOTICE_MS = 40_000;
/** A standby asks etcd every 10 s, so an older answer shows that a poll has failed. */
const HEAD_AGE_MS_MAX = 15_000;

/**
 * Polls the writer records of a repository, and shares the result within this process. At Amazon S3, a listing costs as much as twelve
 * reads. So while the active writer renews its lease on time, only its record is read.
 *
 * Leases expire by the store's clock. This host's clock gives the first estimate of that time, and each observed renewal corrects the
 * estimate.
 */
export class WriterPoll {
  readonly openStore: () => Promise<ObjectStore>;
  /** The error with which the store refused this standby's test write before a takeover. */
  refusal: EtcdOpsError | undefined;
  readonly #cluster: string;
  readonly #clock: Clock;
  #entries: WriterEntry[] = [];
  #readMs = -Infinity;
  #listedMs = -Infinity;
  /** The difference between the store's clock and the monotonic one. */
  #storeAheadMs: number;
  #hasSeenRenewal = false;
  /** The last outage of the store, until a writer has renewed its record. */
  #outage: { endedMs?: number } | undefined;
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

  /** How far this host's clock is ahead of the store's. It is 0 until a renewal has shown the store's time. */
  get clockAheadMs(): number {
    return this.#hasSeenRenewal ? this.#clock.now() - this.storeNowMs : 0;
  }

  /** Notes that the store has failed a read or a write. */
  noteOutage(): void {
    this.#outage = {};
  }

  /**
   * Returns whether an outage of the store may explain why a writer has not renewed its lease. The writer then gets the time for one
   * renewal. The caller MUST have just used the store successfully, because the first call marks the end of the outage. A restarted host
   * also waits in this way for its own earlier record.
   */
  mayBeSilenced(record: WriterRecord, { mayHaveRestarted }: { mayHaveRestarted: boolean }): boolean {
    if (this.#outage === undefined) return false;
    const nowMs = monotonicMs(this.#clock);
    const renewalMs = record.state === 'ended' ? 0 : renewalDueMs({ record, modifiedAtMs: 0 });
    return nowMs - (this.#outage.endedMs ??= nowMs) < renewalMs + (mayHaveRestarted ? NOTICE_MS : 0);
  }

  /** Notes the revision that etcd has just reported to this standby. */
  noteHead({ clusterId, revision }: { clusterId: bigint; revision: number }): void {
    const seen = {
      clusterId: clusterId.toString(16),
      revision,
      at: new Date(this.#clock.now() - this.clockAheadMs).toISOString(),
    };
    this.#head = { seen, atMs: monotonicMs(this.#clock) };
  }

  /**
   * Returns that revision if the active daemon may not have recorded it: no writer renews its lease, or etcd has stopped responding since.
   */
  headAtRisk(): StandbyRecord['seen'] {
    if (this.#head === undefined) return undefined;
    const isAttended = this.#entries.some((one) => this.#isActive(one) && renewalDueMs(one) > this.storeNowMs);
    return isAttended && monotonicMs(this.#clock) - this.#head.atMs < HEAD_AGE_MS_MAX ? undefined : this.#head.seen;
  }

  /** Returns the writer that has been active for longest. */
  active(entries: readonly WriterEntry[]): WriterEntry | undefined {
    const rank = ({ writer, record }: WriterEntry): string => `${record.since} ${writer}`;
    return entries
      .filter((entry) => this.#isActive(entry))
      .toSorted((left, right) => (rank(left) < rank(right) ? -1 : 1))[0];
  }

  /**
   * Returns the writer records. While a writer is active, only its record is read again.
   * @param ageMsMax An earlier result up to this age is reused if it shows an active writer.
   */
  async read({ ageMsMax = 0, signal }: { ageMsMax?: number; signal?: AbortSignal } = {}): Promise<WriterEntry[]> {
    const nowMs = monotonicMs(this.#clock);
    const followed = this.active(this.#entries);
    if (followed === undefined) return await this.list(signal);
    if (this.storeNowMs < renewalDueMs(followed) && nowMs - this.#readMs < ageMsMax) return this.#entries;
    const store = await this.openStore();
    const [read] = await readWriters(store, this.#cluster, [followed], { signal });
    const isRenewed = read !== undefined && !isDeepStrictEqual(read.record, followed.record);
    const entry = isRenewed ? { ...read, ...(await store.stat(read.key)) } : read;
    if (entry !== undefined) this.#note(entry, this.#readMs);
    this.#entries = this.#entries.flatMap((one) => (one.key === followed.key ? (entry ?? []) : one));
    if (entry === undefined || !this.#isActive(entry) || this.storeNowMs >= renewalDueMs(entry)) {
      return await this.list(signal);
    }
    this.#readMs = nowMs;
    return this.#entries;
  }

  /** Returns all records as they are now. It reads only those that have changed. */
  async list(signal?: AbortSignal): Promise<WriterEntry[]> {
    const store = await this.openStore();
    const beganMs = monotonicMs(this.#clock);
    const listed = await listWriters(store, this.#cluster, { signal });
    // A record changes from `claims` to `writes` within a second and keeps its size. A listing may not show that, so it is always read
    // again.
    const unchanged = this.#entries.filter(
      ({ key, bytes, modifiedAtMs, record }) =>
        record.state !== 'claims' &&
        listed.some((one) => one.key === key && one.bytes === bytes && one.modifiedAtMs === modifiedAtMs),
    );
    const changed = listed.filter(({ key }) => !unchanged.some((one) => one.key === key));
    const read = await readWriters(store, this.#cluster, changed, { signal });
    read.sort((left, right) => left.modifiedAtMs - right.modifiedAtMs);
    if (this.#listedMs === -Infinity) this.#allowForSkew(read.at(-1));
    for (const entry of read) this.#note(entry, this.#listedMs);
    this.#entries = [...unchanged, ...read];
    this.#readMs = beganMs;
    this.#listedMs = beganMs;
    return this.#entries;
  }

  /** Gives the newest record the time for one renewal, because it may look expired only because this host's clock is fast. */
  #allowForSkew(newest: WriterEntry | undefined): void {
    if (newest?.record.state !== 'writes') return;
    const { record, modifiedAtMs } = newest;
    const lacksMs = renewalDueMs({ record, modifiedAtMs: this.storeNowMs }) - (modifiedAtMs + record.ttlMs);
    if (lacksMs > 0 && lacksMs < SKEW_MS_MAX) this.#storeAheadMs -= lacksMs;
  }

  /** Corrects the estimate of the store's clock. A changed record was written between the previous read and now, which gives two bounds. */
  #note({ key, record, modifiedAtMs }: WriterEntry, beforeMs: number): void {
    const known = this.#entries.find((one) => one.key === key)?.record;
    if (known !== undefined && !isDeepStrictEqual(known, record)) {
      this.#hasSeenRenewal = true;
      this.#storeAheadMs = Math.min(this.#storeAheadMs, modifiedAtMs + ROUNDING_MS - beforeMs);
      if (this.storeNowMs < renewalDueMs({ record, modifiedAtMs })) this.#outage = undefined;
    }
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
