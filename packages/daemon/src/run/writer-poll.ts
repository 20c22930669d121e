import { isDeepStrictEqual } from 'node:util';
import {
  isLiveWriter,
  listWriters,
  readWriters,
  renewalDueMs,
  type Clock,
  type ObjectStore,
  type WriterEntry,
} from '@etcd-ops/core';

/** A daemon whose etcd has not answered for this long leaves the cluster to one that reaches another member. */
const ETCD_SILENT_MS_MAX = 300_000;

/**
 * Polls a repository's writer records, which show the active daemon, for all parts of this process. At Amazon S3, a listing costs as much
 * as twelve reads. So while the active writer renews its record in time, only that record is read.
 */
export class WriterPoll {
  readonly openStore: () => Promise<ObjectStore>;
  readonly #cluster: string;
  readonly #clock: Clock;
  #entries: WriterEntry[] = [];
  #readMs = -Infinity;

  constructor(cluster: string, openStore: () => Promise<ObjectStore>, clock: Clock) {
    this.#cluster = cluster;
    this.openStore = openStore;
    this.#clock = clock;
  }

  /**
   * Returns the records. Only that of the active writer is current, unless there is none.
   * @param ageMsMax A reading of this age is used again, if it shows an active writer.
   */
  async read({ ageMsMax = 0, signal }: { ageMsMax?: number; signal?: AbortSignal } = {}): Promise<WriterEntry[]> {
    const nowMs = this.#clock.now();
    const followed = activeWriter(this.#entries, nowMs);
    if (followed === undefined) return await this.list(signal);
    if (nowMs < renewalDueMs(followed) && Math.abs(nowMs - this.#readMs) < ageMsMax) return this.#entries;
    const store = await this.openStore();
    const [read] = await readWriters(store, this.#cluster, [followed], { signal });
    const isRenewed = read !== undefined && !isDeepStrictEqual(read.record, followed.record);
    const entry = isRenewed ? { ...read, ...(await store.stat(read.key)) } : read;
    this.#entries = this.#entries.flatMap((one) => (one.key === followed.key ? (entry ?? []) : one));
    if (entry === undefined || !isActive(entry, nowMs) || nowMs >= renewalDueMs(entry)) return await this.list(signal);
    this.#readMs = nowMs;
    return this.#entries;
  }

  /** Returns all records as they are now. It reads only those that have changed. */
  async list(signal?: AbortSignal): Promise<WriterEntry[]> {
    const store = await this.openStore();
    const listed = await listWriters(store, this.#cluster, { signal });
    // A record changes from `claims` to `writes` within a second and keeps its size. A listing may not show that, so it is always read
    // again.
    const unchanged = this.#entries.filter(
      ({ key, bytes, modifiedAtMs, record }) =>
        record.state !== 'claims' &&
        listed.some((one) => one.key === key && one.bytes === bytes && one.modifiedAtMs === modifiedAtMs),
    );
    const changed = listed.filter(({ key }) => !unchanged.some((one) => one.key === key));
    this.#entries = [...unchanged, ...(await readWriters(store, this.#cluster, changed, { signal }))];
    this.#readMs = this.#clock.now();
    return this.#entries;
  }
}

/** Returns the writer that has been at work for longest. Ages count from the newest of this host's clock and the store's times. */
export function activeWriter(entries: readonly WriterEntry[], ownNowMs: number): WriterEntry | undefined {
  const nowMs = Math.max(ownNowMs, ...entries.map(({ modifiedAtMs }) => modifiedAtMs));
  const rank = ({ writer, record }: WriterEntry): string => `${record.since} ${writer}`;
  return entries
    .filter((entry) => isActive(entry, nowMs))
    .toSorted((left, right) => (rank(left) < rank(right) ? -1 : 1))[0];
}

function isActive(entry: WriterEntry, nowMs: number): boolean {
  const { record, modifiedAtMs } = entry;
  return (
    record.state === 'writes' &&
    isLiveWriter(entry, nowMs) &&
    modifiedAtMs - Date.parse(record.seenAt) <= ETCD_SILENT_MS_MAX
  );
}
