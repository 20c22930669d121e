import {
  asDamageOf,
  BoltFile,
  chains,
  fetchDeltas,
  fileOfFull,
  isEtcdOpsError,
  leasesOfDeltas,
  lineageOf,
  openLineage,
  prefixRange,
  readLeaseRecords,
  readLeases,
  rowsAbove,
  stretchAt,
  timelinesFor,
  type FullEntry,
  type Identities,
  type Inventory,
  type LeaseRecord,
  type Lineage,
  type ObjectStore,
  type Revision,
  type TimelineInventory,
} from '@etcd-ops/core';
import { isStoredNamespace, NAMESPACE_KEY } from '@etcd-ops/kubernetes/objects';
import type { HistorySegment, RevisionTime } from './deletion-types.ts';
import { isUnusable } from './read-changes.ts';
import { RevisionTimes } from './revision-times.ts';
import { planSegments, storedSegments, visitRows, type SegmentPlan, type SegmentReader } from './stored-segments.ts';

export interface BackupHistoryOptions {
  /** The timeline to read. The default is the newest timeline that has a full snapshot. */
  timeline?: number | undefined;
  /** The directory for full snapshots that are not plain local files. Default: the system's temporary directory. */
  scratchDir?: string | undefined;
  identities?: Identities | undefined;
  signal?: AbortSignal | undefined;
}

/**
 * Reads the revision history of a cluster directly from its full snapshots and deltas, without a restore. If the cluster was restored from
 * an older timeline, `lineage` includes that timeline too. The most recently read snapshot stays open until this object is disposed.
 */
export class BackupHistory implements AsyncDisposable {
  readonly lineage: Lineage;
  readonly timeline: TimelineInventory;
  /** The newest restorable revision. */
  readonly newest: Revision;
  readonly #store: ObjectStore;
  readonly #options: BackupHistoryOptions;
  /** The segments of the history, newest first. Each covers the revisions above `after`, up to `to`. */
  readonly #plans: readonly SegmentPlan[];
  readonly #times = new Map<TimelineInventory, RevisionTimes>();
  /** The one full snapshot that is open. */
  #openFull: { key: string; file: BoltFile; opened: AsyncDisposableStack } | undefined;

  /**
   * Opens the history for a search, including the earlier timelines. In contrast, the constructor includes an earlier timeline only if a
   * manifest records that the cluster was restored from it. This method throws the same errors as `openLineage`.
   */
  static async open(
    store: ObjectStore,
    inventory: Inventory,
    options: BackupHistoryOptions = {},
  ): Promise<BackupHistory> {
    const { timeline } = timelinesFor(inventory, options.timeline)[0]!;
    return new BackupHistory(store, (await openLineage(store, inventory, { ...options, timeline })).inventory, options);
  }

  /** @throws EtcdOpsError NO_BACKUP */
  constructor(store: ObjectStore, inventory: Inventory, options: BackupHistoryOptions = {}) {
    this.timeline = timelinesFor(inventory, options.timeline)[0]!;
    this.lineage = lineageOf(inventory, this.timeline.timeline);
    this.newest = Math.max(...chains(this.timeline).map(({ to }) => to));
    this.#store = store;
    this.#options = options;
    // Each timeline contributes only the range of revisions that belongs to the lineage.
    this.#plans = this.lineage.stretches.toReversed().flatMap(({ timeline, after, to }) =>
      planSegments(timeline)
        .map((plan) => ({ ...plan, after: Math.max(plan.after, after), to: Math.min(plan.to, to) }))
        .filter((plan) => plan.after < plan.to),
    );
  }

  timelineOf(revision: Revision): number {
    return stretchAt(this.lineage, revision).timeline.timeline;
  }

  /**
   * Returns the history as consecutive segments, newest first. Reading them may throw IDENTITY_MISSING, DamagedObjectError, STORE_FAILED,
   * CANCELLED.
   */
  segments(): HistorySegment[] {
    const { identities, signal } = this.#options;
    const reader: SegmentReader = {
      fullRows: async (full, after) => rowsAbove(await this.#openFullFile(full), after),
      fetchDeltas: (deltas) => fetchDeltas({ store: this.#store, deltas, identities, signal }),
      preload: async (objects) => await this.#store.preload?.(objects, signal),
      signal,
    };
    return storedSegments(this.#plans, reader);
  }

  async timeOf(revision: Revision): Promise<RevisionTime | undefined> {
    const { timeline } = stretchAt(this.lineage, revision);
    const times = this.#times.get(timeline) ?? new RevisionTimes(this.#store, timeline, this.#options);
    this.#times.set(timeline, times);
    return await times.of(revision);
  }

  /** Returns the object key of the backup file that contains a revision. */
  objectKeyOf(revision: Revision): string {
    const { full, deltas } = this.#plans.find(({ after }) => after < revision) ?? this.#plans.at(-1)!;
    return (deltas.find(({ last }) => last >= revision) ?? full).key;
  }

  /** Returns the prefixes below which API servers keep their objects, as found in the newest full snapshot. */
  async registries(): Promise<string[]> {
    const full = this.timeline.fulls.at(-1)!;
    const prefixes = new Set<string>();
    const span = { range: prefixRange(Buffer.from('/')), after: 0, to: Infinity, signal: this.#options.signal };
    await visitRows(rowsAbove(await this.#openFullFile(full), 0), span, ({ key, isTombstone, put }) => {
      // The group of `NAMESPACE_KEY` is the part before `/namespaces/`. The cheaper `includes` skips most keys.
      const prefix = isTombstone || !key.includes('/namespaces/') ? undefined : NAMESPACE_KEY.exec(key)?.[1];
      if (prefix !== undefined && !prefixes.has(prefix) && isStoredNamespace(put().value)) prefixes.add(prefix);
    });
    // Drop prefixes that are nested inside another prefix. They come from objects in a namespace called `namespaces`, whose keys look like
    // those of Namespace objects.
    const all = [...prefixes];
    return all.filter((prefix) => !all.some((outer) => prefix.startsWith(`${outer}/`) && outer !== ''));
  }

  /**
   * Returns the TTLs that leases had at a revision. Only the TTLs that were recorded around that revision are used, because a client may
   * later grant a lease with the same ID and another TTL. The result omits a lease if no TTL was recorded for it then.
   */
  async leaseTtls(leases: ReadonlySet<bigint>, revision: Revision): Promise<Map<bigint, number>> {
    const plan = this.#plans.find(({ after }) => after <= revision);
    const full = plan?.full ?? this.timeline.fulls.at(-1)!;
    const recordsByLease = new Map<bigint, LeaseRecord>();
    const keepNewestRecords = (records: readonly LeaseRecord[]): void => {
      for (const record of records) {
        const { id, askedAtRevision: askedAt, grantedTtlSeconds } = record;
        if (!leases.has(id) || grantedTtlSeconds === 0 || askedAt > revision || askedAt < full.revision) continue;
        if (askedAt >= (recordsByLease.get(id)?.askedAtRevision ?? 0)) recordsByLease.set(id, record);
      }
    };
    // 1. Read the lease objects.
    const { leases: leaseObjects } = this.lineage.inventory.timelines.find(
      ({ timeline }) => timeline === full.timeline,
    )!;
    const objects = leaseObjects?.filter(
      (one) => one.revision >= full.revision && one.revision <= (plan?.to ?? Infinity),
    );
    keepNewestRecords((await readLeaseRecords(this.#store, objects ?? [], this.#options)).records);
    // 2. Read the deltas, newest first. One more is included, because a TTL may be recorded in the delta after the lease's first put.
    const deltas = plan?.deltas.filter((_, index, all) => index === 0 || all[index - 1]!.first <= revision) ?? [];
    for await (const { entry, found } of leasesOfDeltas(this.#store, deltas.toReversed(), this.#options)) {
      // Once every lease has a record that is newer than this delta, no older delta can change the result.
      const isSettled =
        recordsByLease.size === leases.size &&
        [...recordsByLease.values()].every((one) => one.askedAtRevision > entry.last);
      if (isSettled) break;
      // `found` is the delta's records, or the error from reading them. A damaged or missing delta is skipped.
      if (!isEtcdOpsError(found)) keepNewestRecords(found);
      else if (!isUnusable(found)) throw found;
    }
    const ttls = new Map([...recordsByLease].map(([id, { grantedTtlSeconds }]) => [id, grantedTtlSeconds]));
    // 3. Take the remaining TTLs from the full snapshot, unless it is newer than the revision.
    if (ttls.size === leases.size || full.revision > revision) return ttls;
    for (const [id, { ttlSeconds }] of readLeases(await this.#openFullFile(full))) {
      if (leases.has(id) && !ttls.has(id)) ttls.set(id, ttlSeconds);
    }
    return ttls;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const openFull = this.#openFull;
    this.#openFull = undefined;
    await openFull?.opened.disposeAsync();
  }

  async #openFullFile(full: FullEntry): Promise<BoltFile> {
    if (this.#openFull?.key === full.key) return this.#openFull.file;
    await this[Symbol.asyncDispose]();
    await using opened = new AsyncDisposableStack();
    try {
      const { path } = opened.use(await fileOfFull(this.#store, full, this.#options));
      const file = opened.use(BoltFile.open(path));
      this.#openFull = { key: full.key, file, opened: opened.move() };
      return file;
    } catch (error) {
      throw asDamageOf(full.key, error);
    }
  }
}
