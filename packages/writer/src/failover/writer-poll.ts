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

/** A daemon whose etcd has not answered for this long leaves the cluster to one that reaches another member. */
const ETCD_SILENT_MS_MAX = 300_000;
/** A store may give its times in whole seconds. */
const ROUNDING_MS = 1_000;
/** S3 refuses the requests of a host whose clock is further off. */
const SKEW_MS_MAX = 900_000;
/** A daemon that has started during an outage notices its end within this time. */
const NOTICE_MS = 40_000;
/** A standby asks etcd every 10 s, so an older answer shows that a poll has failed. */
const HEAD_AGE_MS_MAX = 15_000;

/**
 * Polls a repository's writer records, which show the active daemon, for all parts of this process. At Amazon S3, a listing costs as much
 * as twelve reads. So while the active writer renews its record in time, only that record is read.
 *
 * Records expire by the store's clock. This host's time is only the first guess at it, which each renewal corrects.
 */
export class WriterPoll {
  readonly openStore: () => Promise<ObjectStore>;
  /** Why the store refused the write with which this standby last tried to take over. */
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
   * Returns whether an outage may be the reason for the silence of a writer, which then gets the time for a renewal. The caller MUST just
   * have used the store, because the first call marks the end of the outage. A host that has restarted first waits for itself in this way.
   */
  mayBeSilenced(record: WriterRecord, { mayHaveRestarted }: { mayHaveRestarted: boolean }): boolean {
    if (this.#outage === undefined) return false;
    const nowMs = monotonicMs(this.#clock);
    const renewalMs = record.state === 'ended' ? 0 : renewalDueMs({ record, modifiedAtMs: 0 });
    return nowMs - (this.#outage.endedMs ??= nowMs) < renewalMs + (mayHaveRestarted ? NOTICE_MS : 0);
  }

  /** Remembers an answer of etcd to this standby. */
  noteHead({ clusterId, revision }: { clusterId: bigint; revision: number }): void {
    const seen = {
      clusterId: clusterId.toString(16),
      revision,
      at: new Date(this.#clock.now() - this.clockAheadMs).toISOString(),
    };
    this.#head = { seen, atMs: monotonicMs(this.#clock) };
  }

  /** Returns that answer if nobody else may know of it: no writer renews its record, or etcd has fallen silent since. */
  headAtRisk(): StandbyRecord['seen'] {
    if (this.#head === undefined) return undefined;
    const isAttended = this.#entries.some((one) => this.#isActive(one) && renewalDueMs(one) > this.storeNowMs);
    return isAttended && monotonicMs(this.#clock) - this.#head.atMs < HEAD_AGE_MS_MAX ? undefined : this.#head.seen;
  }

  /** Returns the writer that has been at work for longest. */
  active(entries: readonly WriterEntry[]): WriterEntry | undefined {
    const rank = ({ writer, record }: WriterEntry): string => `${record.since} ${writer}`;
    return entries
      .filter((entry) => this.#isActive(entry))
      .toSorted((left, right) => (rank(left) < rank(right) ? -1 : 1))[0];
  }

  /**
   * Returns the records. Only that of the active writer is current, unless there is none.
   * @param ageMsMax A reading of this age is used again, if it shows an active writer.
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

  /** The newest record may only look expired because this host's clock is fast, so it gets the time for one renewal. */
  #allowForSkew(newest: WriterEntry | undefined): void {
    if (newest?.record.state !== 'writes') return;
    const { record, modifiedAtMs } = newest;
    const lacksMs = renewalDueMs({ record, modifiedAtMs: this.storeNowMs }) - (modifiedAtMs + record.ttlMs);
    if (lacksMs > 0 && lacksMs < SKEW_MS_MAX) this.#storeAheadMs -= lacksMs;
  }

  /** A record that has changed was written between the reading before and now, which bounds the store's time on both sides. */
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
