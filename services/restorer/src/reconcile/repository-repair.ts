import { randomUUID } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { findClusterRecord, type RepositoryContents, type RepositoryReading } from '@etcd-ops/health';
import {
  dispatchTask,
  lastDone,
  lastDoneKey,
  positionKey,
  positions,
  type ClusterSpec,
  type ClusterReport,
  type LastDone,
} from '@etcd-ops/bus';
import {
  backoffMs,
  clusterRecordKey,
  encodeClusterRecord,
  encodeTimelineRecord,
  isOfCluster,
  monotonicMs,
  timelineRecordKey,
  type ClusterRecord,
  type ObjectStore,
  type TimelineInventory,
  type TimelineRecord,
} from '@etcd-ops/core';
import { isSameRetention, keepSpec, parseRecordedSpec, type ServiceContext } from '@etcd-ops/service-kit';

/** Backoff between the full snapshots that a repair requests. It doubles while they do not help, as when the store deletes each one. */
const FULL_PAUSE_MS = { first: 60_000, max: 6 * 3_600_000 };

/** What the repository has lost: all full snapshots, a part of the newest chain (a full and its deltas), or metadata records. */
type Loss = 'fulls' | 'chain' | 'records';
type Context = Pick<ServiceContext, 'bus' | 'clock' | 'logger'>;

interface Observed extends RepositoryContents {
  spec: ClusterSpec;
  store: ObjectStore;
  /** The report from before the reading. */
  line: ClusterReport;
  reading: RepositoryReading;
  signal: AbortSignal;
}

/**
 * Repairs a repository whose objects were deleted or damaged. It rewrites `cluster.json` and the records of timelines, each of which
 * describes one unbroken history of etcd. It queues a full snapshot if the newest state cannot be restored with the configured decryption
 * keys. Each loss is noted in `cluster.json`, so that every host still reports it after the repair.
 */
export class RepositoryRepair {
  readonly #context: Context;
  /** The last seen `cluster.json`, kept to write it again. Without this copy, only `etcd-ops init` could recreate its shared secrets. */
  #record: ClusterRecord | undefined;
  #timelines = new Map<number, TimelineRecord>();
  #hadFull = false;
  #recipientsDiffer = false;
  /** The loss of a chain is kept until `cluster.json` has it, because a later reading finds the repository repaired. */
  #unrecorded: Loss | undefined;
  #fullBackoff = { count: 0, nextMs: 0 };

  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * Returns whether the store has changed since the reading.
   * @throws EtcdOpsError STORE_..., BUS_..., CANCELLED.
   */
  async reconcile(observed: Observed): Promise<boolean> {
    const { spec, store, line, backups } = observed;
    const hasFull = backups.chain !== undefined;
    this.#hadFull ||= hasFull;
    if (typeof backups.record === 'object') this.#record ??= backups.record;
    if (!mayRepair(spec, line)) return false;
    if (spec.store.provider === 'Local' && !(await isMounted(observed))) return false;
    const recipientsDiffer = observed.reading.problems.some(({ id }) => id === 'recipients-differ');
    if (recipientsDiffer && !this.#recipientsDiffer) {
      this.#context.logger.warn(
        { cluster: spec.name },
        'The record in the store names other recipients than these settings',
      );
    }
    this.#recipientsDiffer = recipientsDiffer;
    const last = (await lastDone(this.#context.bus).get(lastDoneKey('full', spec.name)))?.value;
    const isRecorded = await this.#recordRetention(observed);
    if (!this.#hadFull && last?.summary['store'] !== store.description) return isRecorded;
    // The scheduler repeats a full that has failed, and one that has just ended may be missing from the listing.
    const isSettled = last?.ok !== false && last?.finishedAt === line.last['full']?.at;
    const chainLoss = isSettled ? await this.#orderFull(observed) : undefined;
    if (chainLoss !== undefined) this.#unrecorded = hasFull ? chainLoss : 'fulls';
    const timelineLoss = await this.#restoreTimelines(observed);
    const isFirstRecord = await this.#ensureFirstRecord(observed);
    const recordLoss = isFirstRecord ? undefined : this.#lossOfRecord(observed);
    const loss = this.#unrecorded ?? lossBeforeFull(observed, last) ?? recordLoss ?? timelineLoss;
    if (loss !== undefined) await this.#recordLoss(hasFull ? loss : 'fulls', observed);
    else if (typeof backups.record === 'object') this.#record = backups.record;
    this.#unrecorded = undefined;
    return isRecorded || isFirstRecord || loss !== undefined;
  }

  /** `status` takes the retention and its warning from the record. For an idle cluster, only the collection that deletes would write it otherwise. */
  async #recordRetention({ spec, store, line, backups: { record }, signal }: Observed): Promise<boolean> {
    const recorded = typeof record === 'object' ? parseRecordedSpec(record.spec) : undefined;
    // The settings of a single backup may be temporary.
    if (recorded === undefined || line.capture?.watching !== true || spec.snapshots.allowStale === true) return false;
    if (isSameRetention(spec.retention, recorded.retention)) return false;
    const { bus, clock, logger } = this.#context;
    await keepSpec(spec, { store, bus, clock, logger, signal });
    return true;
  }

  /** Queues a full if the chain or its keys are broken. It reports no loss if a full is already queued, as after a fork. */
  async #orderFull({ spec: { name: cluster }, reading, inventory }: Observed): Promise<Loss | undefined> {
    const { bus, clock, logger } = this.#context;
    const invariant = ['chain', 'keys'].find((id) => reading.invariants?.[id] === 'no');
    if (invariant === undefined) this.#fullBackoff = { count: 0, nextMs: 0 };
    const { count, nextMs } = this.#fullBackoff;
    if (invariant === undefined || monotonicMs(clock) < nextMs) return undefined;
    const [id, createdAt] = [randomUUID(), new Date(clock.now()).toISOString()];
    // `gap` is the nearest cause that uploaders of 0.5 accept. With `request`, they would write into the mount point of a lost disk.
    const outcome = await dispatchTask(bus, { version: 1, id, kind: 'full', cluster, cause: 'gap', createdAt });
    if (outcome !== 'accepted') return undefined;
    const pauseMs = backoffMs(count + 1, { firstMs: FULL_PAUSE_MS.first, maxMs: FULL_PAUSE_MS.max });
    this.#fullBackoff = { count: count + 1, nextMs: monotonicMs(clock) + pauseMs };
    logger.info({ cluster, invariant, task: id }, 'Requested a full snapshot to repair the backups');
    // A failed proof is a problem of its own.
    const isDueToFailedProof =
      inventory.doubts !== undefined && !reading.problems.some((one) => one.id === 'newest-not-restorable');
    return invariant === 'chain' && !isDueToFailedProof ? 'chain' : undefined;
  }

  async #restoreTimelines({ spec: { name }, store, line, inventory, signal }: Observed): Promise<Loss | undefined> {
    const current = line.durable?.timeline;
    // Retention removes the record of an earlier timeline after its last full.
    const kept = inventory.timelines.filter(({ fulls }) => fulls.length > 0).map(({ timeline }) => timeline);
    const records = new Map<number, TimelineRecord>();
    let loss: Loss | undefined;
    for (const timeline of new Set(current === undefined ? kept : [...kept, current])) {
      const found = inventory.timelines.find((one) => one.timeline === timeline);
      const record =
        found?.record ?? this.#timelines.get(timeline) ?? (found && (await this.#inferTimeline(name, found)));
      if (record === undefined) continue;
      records.set(timeline, record);
      if (found?.record !== undefined) continue;
      const outcome = await store.put(timelineRecordKey(name, timeline), encodeTimelineRecord(record), {
        ifAbsent: true,
        signal,
      });
      if (outcome === 'created' && this.#timelines.has(timeline)) loss = 'records';
    }
    this.#timelines = records;
    return loss;
  }

  /**
   * Rebuilds a missing timeline record from the backups. It waits until the uploader's position is on that timeline, because the uploader
   * pins the state before a fork only while the record is absent.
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
      startedAtRevision: Math.min(full.revision, (delta?.first ?? Infinity) - 1),
      cause: timeline === 1 ? 'first' : 'fork',
      startedAt: new Date(Math.min(full.createdAtMs, delta?.lastObservedMs || Infinity)).toISOString(),
    };
  }

  /**
   * Returns whether `cluster.json` was missing only because nobody had written it yet. An uploader writes it before each full, perhaps just
   * after the reading. Imported backups may have none, and get it here.
   */
  async #ensureFirstRecord(observed: Observed): Promise<boolean> {
    const { spec, store, inventory, backups, signal } = observed;
    if (this.#record !== undefined || backups.record !== 'missing') return false;
    if (typeof (await findClusterRecord(store, spec.name, signal)) === 'object') return true;
    const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
    if (fulls.length === 0 || fulls.some(isOfCluster)) return false;
    const record = encodeClusterRecord(await this.#newRecord(observed));
    await store.put(clusterRecordKey(spec.name), record, { ifAbsent: true, signal });
    return true;
  }

  async #newRecord({ spec, backups }: Observed): Promise<ClusterRecord> {
    const { bus, clock } = this.#context;
    const [cluster, at] = [spec.name, new Date(clock.now()).toISOString()];
    const clusterId =
      backups.newestFull?.clusterId ?? (await positions(bus).get(positionKey(cluster)))?.value.clusterId ?? '0';
    return { version: 1, kind: 'cluster', cluster, clusterId, createdAt: at, spec, specAt: at };
  }

  /**
   * Infers what was lost if `cluster.json` is missing or new. A scheduled full may have recreated it before this reading. An emptied local
   * folder is no loss, because only a user can begin it anew.
   */
  #lossOfRecord({ spec, inventory, backups: { record } }: Observed): Loss | undefined {
    if (typeof record !== 'object') return record === 'later-format' ? undefined : 'records';
    if (record.createdAt === this.#record?.createdAt || record.losses !== undefined) return undefined;
    const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
    if (fulls.some(({ createdAtMs }) => createdAtMs < Date.parse(record.createdAt))) return 'records';
    return spec.store.provider === 'Local' ? undefined : 'fulls';
  }

  async #recordLoss(what: Loss, observed: Observed): Promise<void> {
    const { spec, store, signal } = observed;
    const { clock, logger } = this.#context;
    const [cluster, at] = [spec.name, new Date(clock.now()).toISOString()];
    logger.warn({ cluster, what }, 'Objects of the repository were deleted or damaged');
    const found = await findClusterRecord(store, cluster, signal);
    if (found === 'later-format') return;
    const fresh = await this.#newRecord(observed);
    // The earlier secrets are encrypted to the earlier recipients.
    const earlier = isDeepStrictEqual(this.#record?.spec?.['encryption'], spec.encryption) ? this.#record : undefined;
    const record: ClusterRecord = { ...fresh, ...earlier, spec, ...(typeof found === 'object' && found) };
    record.losses = [...(record.losses ?? []).filter((loss) => loss.what !== what), { what, at }];
    await store.put(clusterRecordKey(cluster), encodeClusterRecord(record), { signal });
    this.#record = record;
  }
}

/** Allows repairs only while the capture runs, or if deltas are off. A daemon whose capture does not run may belong to a clone. */
export function mayRepair({ snapshots }: ClusterSpec, { capture }: ClusterReport): boolean {
  return snapshots.deltaPeriodMs === 0 || capture?.watching === true;
}

/** Returns the loss that the last full has reported. If the bucket was emptied while no daemon ran, only that uploader saw it empty. */
function lossBeforeFull({ spec, store, backups: { record } }: Observed, last: LastDone | undefined): Loss | undefined {
  const { emptiedAfter, store: emptied } = last?.summary ?? {};
  if (typeof emptiedAfter !== 'string' || emptied !== store.description || spec.store.provider === 'Local') {
    return undefined;
  }
  const isNew = typeof record === 'object' && !record.losses?.some(({ at }) => at > emptiedAfter);
  return isNew ? 'fulls' : undefined;
}

/** Checks that an object of the reading still exists. The disk may have been unmounted since, and its mount point would accept writes. */
async function isMounted({ store, inventory: { cluster, timelines }, backups }: Observed): Promise<boolean> {
  const recorded = timelines.findLast(({ record }) => record !== undefined);
  const key = backups.newestFull?.key ?? (recorded && timelineRecordKey(cluster, recorded.timeline));
  return key !== undefined && (await store.stat(key)) !== undefined;
}
