import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { findClusterRecord, type RepositoryContents, type RepositoryReading } from '@etcd-ops/health';
import {
  dispatchTask,
  lastDone,
  lastDoneKey,
  positionKey,
  positions,
  readSummary,
  type ClusterSpec,
  type ClusterReport,
  type LastDone,
} from '@etcd-ops/bus';
import {
  backoffMs,
  clusterRecordKey,
  encodeClusterRecord,
  encodeTimelineRecord,
  isEtcdOpsError,
  isOfCluster,
  monotonicMs,
  timelineRecordKey,
  type ClusterRecord,
  type ObjectStore,
  type TimelineInventory,
  type TimelineRecord,
} from '@etcd-ops/core';
import {
  isSameRetention,
  keepSpec,
  parseRecordedSpec,
  withInheritedSettings,
  withRecordedRules,
  withUnknownPolicyHeld,
  type ServiceContext,
} from '@etcd-ops/service-kit';

/**
 * The backoff between the full snapshots that a repair requests. It doubles each time a new snapshot fails to fix the problem, for example
 * because the store deletes every snapshot.
 */
const FULL_PAUSE_MS = { first: 60_000, max: 6 * 3_600_000 };

/** What the repository has lost: all full snapshots, part of the newest backup chain, metadata records, or its single history. */
type Loss = 'fulls' | 'chain' | 'records' | 'histories';
type Context = Pick<ServiceContext, 'bus' | 'clock' | 'logger'>;

interface Observed extends RepositoryContents {
  spec: ClusterSpec;
  store: ObjectStore;
  /** The cluster's report from before the repository was inspected. */
  line: ClusterReport;
  reading: RepositoryReading;
  signal: AbortSignal;
}

/**
 * Repairs a repository whose objects were deleted or damaged. It rewrites the metadata files `cluster.json` and `timeline.json`. It also
 * requests a full snapshot if the newest state cannot be restored with the configured decryption keys. Each loss of backups is recorded in
 * `cluster.json`, so that every host still reports the loss after the repair.
 */
export class RepositoryRepair {
  readonly #context: Context;
  /**
   * The last seen content of `cluster.json`, which is kept so that a lost file can be rewritten. Without this copy, only `etcd-ops init`
   * could recreate the shared secrets in that file.
   */
  #lastRecord: ClusterRecord | undefined;
  #lastTimelineRecords = new Map<number, TimelineRecord>();
  #hadFull = false;
  #recipientsDiffer = false;
  /** A loss that is not yet recorded in `cluster.json`. A later inspection could not detect it once the repository is repaired. */
  #unrecordedLoss: Loss | undefined;
  #fullBackoff = { count: 0, nextMs: 0 };

  constructor(context: Context) {
    this.#context = context;
  }

  /** Repairs what an inspection has found. Returns whether the store has changed since that inspection. */
  async reconcile(observed: Observed): Promise<boolean> {
    const { spec, store, line, backups } = observed;
    const hasFull = backups.chain !== undefined;
    this.#hadFull ||= hasFull;
    // `backups.record` is the content of `cluster.json`, or a string that says why there is none, such as `missing`.
    if (typeof backups.record === 'object') this.#lastRecord ??= backups.record;
    if (!mayRepair(spec, line)) return false;
    if (spec.store.provider === 'Local' && !(await isMounted(observed))) return false;
    // The warning is logged only when the difference first appears.
    const recipientsDiffer = observed.reading.problems.some(({ id }) => id === 'recipients-differ');
    if (recipientsDiffer && !this.#recipientsDiffer) {
      this.#context.logger.warn('recipients-differ', { cluster: spec.name });
    }
    this.#recipientsDiffer = recipientsDiffer;
    const lastFull = (await lastDone(this.#context.bus).get(lastDoneKey('full', spec.name)))?.value;
    const wroteRetention = await this.#recordRetention(observed);
    // Nothing can have been lost if this store is not known to have had a full snapshot.
    if (!this.#hadFull && readSummary('full', lastFull?.summary).store !== store.description) return wroteRetention;
    // Do not request a full snapshot if the previous snapshot failed, because the scheduler retries it. Do not request one right after a
    // snapshot has finished either, because the listing of the store may not include that snapshot yet.
    const mayRequestFull = lastFull?.ok !== false && lastFull?.finishedAt === line.last['full']?.at;
    const chainLoss = mayRequestFull ? await this.#requestFull(observed) : undefined;
    if (chainLoss !== undefined) this.#unrecordedLoss = hasFull ? chainLoss : 'fulls';
    const timelineLoss = await this.#restoreTimelines(observed);
    const isFirstRecord = await this.#ensureFirstRecord(observed);
    const recordLoss = isFirstRecord ? undefined : this.#lossOfRecord(observed);
    // Only one loss is recorded, the first in this order. If no full snapshot is left, it always counts as the loss of all of them.
    const loss =
      this.#unrecordedLoss ??
      lossBeforeFull(observed, lastFull) ??
      recordLoss ??
      timelineLoss ??
      lossOfOneHistory(observed);
    if (loss !== undefined) await this.#recordLoss(hasFull ? loss : 'fulls', observed);
    else if (typeof backups.record === 'object') this.#lastRecord = backups.record;
    this.#unrecordedLoss = undefined;
    return wroteRetention || isFirstRecord || loss !== undefined;
  }

  /**
   * Writes a changed retention policy to `cluster.json`, from which `status` reads the policy. For an idle cluster, the policy would
   * otherwise be written only when garbage collection next deletes something.
   */
  async #recordRetention({ spec, store, line, backups: { record }, signal }: Observed): Promise<boolean> {
    if (typeof record !== 'object') return false;
    const recorded = parseRecordedSpec(record.spec);
    // The settings of a one-off backup may be temporary, so they are not recorded.
    if (recorded === undefined || line.capture?.watching !== true || spec.snapshots.allowStale === true) return false;
    if (isSameRetention(withRecordedRules(spec, record).retention, recorded.retention)) return false;
    const { bus, clock, logger } = this.#context;
    await keepSpec(spec, { store, bus, clock, logger, signal });
    return true;
  }

  /**
   * Requests a full snapshot if the backups cannot be restored because some are missing or cannot be decrypted. Returns the loss of backups
   * to record. If a full snapshot is already queued, for example because the cluster's history has just diverged, no loss is returned.
   */
  async #requestFull({ spec: { name: cluster }, reading, inventory, backups }: Observed): Promise<Loss | undefined> {
    const { bus, clock, logger } = this.#context;
    const brokenInvariant = ['chain', 'keys'].find((id) => reading.invariants?.[id] === 'no');
    if (brokenInvariant === undefined) this.#fullBackoff = { count: 0, nextMs: 0 };
    const { count, nextMs } = this.#fullBackoff;
    if (brokenInvariant === undefined || monotonicMs(clock) < nextMs) return undefined;
    const [id, createdAt] = [randomUUID(), new Date(clock.now()).toISOString()];
    // Give `gap` as the task's cause. With the cause `request`, the uploader would write the snapshot even if the store's disk is
    // unmounted, and fill the empty mount point.
    const outcome = await dispatchTask(bus, { version: 1, id, kind: 'full', cluster, cause: 'gap', createdAt });
    if (outcome !== 'accepted') return undefined;
    const pauseMs = backoffMs(count + 1, { firstMs: FULL_PAUSE_MS.first, maxMs: FULL_PAUSE_MS.max });
    this.#fullBackoff = { count: count + 1, nextMs: monotonicMs(clock) + pauseMs };
    logger.info('repair-requested', { cluster, invariant: brokenInvariant, task: id });
    // Diverged histories have a loss of their own, because no file was deleted or damaged.
    if (backups.chain?.diverged?.isSettled === false) return undefined;
    // A failed verification is reported as a separate problem, and not as a loss.
    const isDueToFailedProof =
      inventory.doubts !== undefined && !reading.problems.some((one) => one.id === 'newest-not-restorable');
    return brokenInvariant === 'chain' && !isDueToFailedProof ? 'chain' : undefined;
  }

  /** Writes each missing `timeline.json` again, from memory or from the backups. It is a loss only if the file was seen before. */
  async #restoreTimelines({ spec: { name }, store, line, inventory, signal }: Observed): Promise<Loss | undefined> {
    const currentTimeline = line.durable?.timeline;
    // Consider only the timelines that still have a full snapshot. When retention deletes the last full snapshot of an old timeline, it
    // also deletes the timeline's record.
    const kept = inventory.timelines.filter(({ fulls }) => fulls.length > 0).map(({ timeline }) => timeline);
    const records = new Map<number, TimelineRecord>();
    let loss: Loss | undefined;
    for (const timeline of new Set(currentTimeline === undefined ? kept : [...kept, currentTimeline])) {
      const found = inventory.timelines.find((one) => one.timeline === timeline);
      const record =
        found?.record ?? this.#lastTimelineRecords.get(timeline) ?? (found && (await this.#inferTimeline(name, found)));
      if (record === undefined) continue;
      records.set(timeline, record);
      if (found?.record !== undefined) continue;
      const outcome = await store.put(timelineRecordKey(name, timeline), encodeTimelineRecord(record), {
        ifAbsent: true,
        signal,
      });
      if (outcome === 'created' && this.#lastTimelineRecords.has(timeline)) loss = 'records';
    }
    this.#lastTimelineRecords = records;
    return loss;
  }

  /**
   * Rebuilds a missing `timeline.json` from the backups. It does so only after the uploader service has reached that timeline, for the
   * following reason. When the uploader begins a timeline, it pins the last state of the previous timeline. If the file already exists, the
   * uploader skips that step.
   */
  async #inferTimeline(
    cluster: string,
    { timeline, fulls: [full], deltas: [delta] }: TimelineInventory,
  ): Promise<TimelineRecord | undefined> {
    const position = (await positions(this.#context.bus).get(positionKey(cluster)))?.value;
    if (full === undefined || position?.timeline !== timeline) return undefined;
    return {
      version: 1,
      kind: 'timeline',
      timeline,
      clusterId: full.manifest.clusterId,
      // The timeline began no later than its first full snapshot, or just before its first delta. A delta's time is 0 if it is unknown.
      startedAtRevision: Math.min(full.revision, (delta?.first ?? Infinity) - 1),
      cause: timeline === 1 ? 'first' : 'fork',
      startedAt: new Date(Math.min(full.createdAtMs, delta?.lastObservedMs || Infinity)).toISOString(),
    };
  }

  /**
   * Returns whether `cluster.json` was missing only because it had never been written. An uploader writes the file before each full
   * snapshot, possibly just after the inspection. Imported backups may have no `cluster.json`, so this method creates the file for them.
   */
  async #ensureFirstRecord(observed: Observed): Promise<boolean> {
    const { spec, store, inventory, backups, signal } = observed;
    if (this.#lastRecord !== undefined || backups.record !== 'missing') return false;
    if (typeof (await findClusterRecord(store, spec.name, signal)) === 'object') return true;
    const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
    // A snapshot that was taken from the cluster had a record, so its absence is a loss.
    if (fulls.length === 0 || fulls.some(isOfCluster)) return false;
    const record = encodeClusterRecord(await this.#newRecord(observed));
    await store.put(clusterRecordKey(spec.name), record, { ifAbsent: true, signal });
    return true;
  }

  /** Returns a record to replace a lost one. `known` is the newest record with settings that this process has seen. */
  async #newRecord({ spec, store, backups, signal }: Observed, known?: ClusterRecord): Promise<ClusterRecord> {
    const { bus, clock, logger } = this.#context;
    const [cluster, at] = [spec.name, new Date(clock.now()).toISOString()];
    const clusterId =
      backups.newestFull?.clusterId ?? (await positions(bus).get(positionKey(cluster)))?.value.clusterId ?? '0';
    const record: ClusterRecord = { version: 1, kind: 'cluster', cluster, clusterId, createdAt: at };
    try {
      return {
        ...(known === undefined
          ? await withUnknownPolicyHeld(store, record, spec, { atMs: clock.now(), signal })
          : record),
        spec: await withInheritedSettings(store, spec, known, { logger, signal }),
        specAt: at,
      };
    } catch (error) {
      // Settings without the repository's keys would declare it unencrypted, so none are recorded.
      if (isEtcdOpsError(error, 'RECIPIENTS_UNKNOWN') || isEtcdOpsError(error, 'CONFIG_INVALID')) return record;
      throw error;
    }
  }

  /**
   * Infers what was lost if `cluster.json` is missing, or if a scheduled full snapshot has recreated the file before this inspection. An
   * emptied local directory is not reported as a loss, because only a user can start a new repository in a local directory.
   */
  #lossOfRecord({ spec, inventory, backups: { record } }: Observed): Loss | undefined {
    if (typeof record !== 'object') return record === 'later-format' ? undefined : 'records';
    // The record is the known one, or a repair has already noted the loss in it.
    if (record.createdAt === this.#lastRecord?.createdAt || record.losses !== undefined) return undefined;
    const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
    // Snapshots that are older than the record have survived, so only the record was lost.
    if (fulls.some(({ createdAtMs }) => createdAtMs < Date.parse(record.createdAt))) return 'records';
    return spec.store.provider === 'Local' ? undefined : 'fulls';
  }

  async #recordLoss(what: Loss, observed: Observed): Promise<void> {
    const { spec, store, signal } = observed;
    const { clock, logger } = this.#context;
    const [cluster, at] = [spec.name, new Date(clock.now()).toISOString()];
    if (what === 'histories') logger.warn('histories-differ', { cluster });
    else logger.warn('objects-lost', { cluster, what });
    const storedRecord = await findClusterRecord(store, cluster, signal);
    if (storedRecord === 'later-format') return;
    const known = [storedRecord, this.#lastRecord].find(
      (one): one is ClusterRecord => typeof one === 'object' && one.spec !== undefined,
    );
    const fresh = await this.#newRecord(observed, known);
    // Reuse the old record's secrets only if the encryption settings are unchanged, because the secrets are encrypted to the old
    // recipients.
    const earlier = isDeepStrictEqual(this.#lastRecord?.spec?.['encryption'], fresh.spec?.['encryption'])
      ? this.#lastRecord
      : undefined;
    // What the store has now takes precedence over the remembered record, and that over a new one.
    const record: ClusterRecord = {
      ...fresh,
      ...earlier,
      ...(fresh.spec && { spec: fresh.spec }),
      ...(typeof storedRecord === 'object' && storedRecord),
    };
    record.losses = [...(record.losses ?? []).filter((loss) => loss.what !== what), { what, at }];
    await store.put(clusterRecordKey(cluster), encodeClusterRecord(record), { signal });
    this.#lastRecord = record;
  }
}

/**
 * Returns whether the repository may be repaired. That is allowed only while etcd's changes are being captured, or if deltas are disabled.
 * A daemon that is not capturing changes may be running on a cloned host.
 */
export function mayRepair({ snapshots }: ClusterSpec, { capture }: ClusterReport): boolean {
  return snapshots.deltaPeriodMs === 0 || capture?.watching === true;
}

/**
 * Returns the loss of backups that the most recent full snapshot task reported. This matters if the bucket was emptied while no daemon was
 * running. The snapshot task then refills the bucket before an inspection can find it empty.
 */
function lossBeforeFull(
  { spec, store, backups: { record } }: Observed,
  lastFull: LastDone | undefined,
): Loss | undefined {
  const { emptiedAfter, store: storeOfTask } = readSummary('full', lastFull?.summary);
  if (emptiedAfter === undefined || storeOfTask !== store.description || spec.store.provider === 'Local') {
    return undefined;
  }
  const isUnrecordedLoss = typeof record === 'object' && !record.losses?.some(({ at }) => at > emptiedAfter);
  return isUnrecordedLoss ? 'fulls' : undefined;
}

/** Returns the loss for diverged histories that `cluster.json` does not record yet. Hosts without the private key learn of them there. */
function lossOfOneHistory({ backups: { chain, record } }: Observed): Loss | undefined {
  const diverged = chain?.diverged;
  if (diverged === undefined || typeof record !== 'object') return undefined;
  const isRecorded = record.losses?.some(
    ({ what, at }) => what === 'histories' && Date.parse(at) >= diverged.otherEndMs,
  );
  return isRecorded === true ? undefined : 'histories';
}

/** Checks that an object that the inspection found still exists. After an unmount, a repair would write into the empty mount point. */
async function isMounted({ store, inventory: { cluster, timelines }, backups }: Observed): Promise<boolean> {
  const recorded = timelines.findLast(({ record }) => record !== undefined);
  const key = backups.newestFull?.key ?? (recorded && timelineRecordKey(cluster, recorded.timeline));
  return key !== undefined && (await store.stat(key)) !== undefined;
}
