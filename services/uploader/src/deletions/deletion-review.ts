/**
 * Detects accidental deletions, and raises alarms for them. The review runs once for each uploaded delta, in these steps:
 *
 * 1. `review-changes.ts` lists the deletions in the delta. It reads the previous values of the deleted keys from etcd, because a delete
 *    event shows neither the key's lease nor its owner. For encrypted namespaces, it infers a deletion from their sizes
 *    (`hidden-marks.ts`).
 * 2. `find-accidents.ts` selects the deletions that may be mistakes: namespaces, CRDs, Helm releases, a large share of the keys below a
 *    prefix, vital objects and applications. `find-scalings.ts` adds PersistentVolumeClaims that will be deleted with their pods.
 * 3. `weigh-accident.ts` rates the severity of each. A recently created namespace with a generated name is light. The loss of disks,
 *    workloads or all nodes is heavy.
 * 4. `raise-alarms.ts` adds the deletion to a related alarm. If there is none, it pins the state before the deletion and raises a new
 *    alarm.
 * 5. `end-alarms.ts` resolves an alarm when its objects exist again, its claims have their old volumes, and its nodes have their labels.
 *
 * These rules always hold:
 * - A failure of the review never fails a backup, because tasks call it only through `guarded-review.ts`.
 * - No request is sent to etcd for a delta without deleted keys, pod-owned claims or open alarms.
 * - An alarm is never resolved if the state of its objects cannot be read from etcd.
 * - The hourly limit never suppresses a heavy alarm.
 *
 * Terms: the *watch* is the document in NATS that carries the state from one delta to the next, and is not an etcd watch. A *mark* is a
 * write that sets a deletionTimestamp. A *series* is a sequence of deletions of short-lived namespaces or claims whose names follow one
 * pattern.
 */
import {
  ALARM_DEFAULTS,
  deletionWatches,
  deletionWatchKey,
  type ClusterSpec,
  type DeletionAlarm,
  type DeletionWatch,
  type Stored,
} from '@etcd-ops/bus';
import {
  describeError,
  EtcdOpsError,
  isEtcdOpsError,
  type FinishedDelta,
  recordUndone,
  type ObjectStore,
  type Packing,
  type RowBlock,
} from '@etcd-ops/core';
import { ChangeScanner, putSummary, type ChangeSummary } from '@etcd-ops/undo/deletions';
import type { ServiceContext } from '@etcd-ops/service-kit';
import { openClusterReads } from './cluster-reads.ts';
import { endedSince } from './end-alarms.ts';
import { joinAlarms } from './raise-alarms.ts';
import { EVENTS_MAX, reviewChanges, watchBefore } from './review-changes.ts';
import { updateAlarms } from './update-alarms.ts';

/** Maximum number of compare-and-set attempts. A delta task and a catch-up from a full snapshot may write at the same time. */
const SAVE_ATTEMPTS_MAX = 5;

export interface ReviewOptions {
  spec: ClusterSpec;
  taskId: string;
  context: Pick<ServiceContext, 'bus' | 'etcd' | 'logger' | 'clock'>;
  store: ObjectStore;
  packing: Packing;
  /**
   * True if the changes were extracted from a full snapshot. Earlier changes may then still be waiting in the event stream, so only the
   * alarms are saved, and not the rest of the detection state.
   */
  isCatchUp?: boolean;
  signal: AbortSignal;
}

/** Looks for deletions in a task's backed-up changes, uploads their summaries, and raises alarms. */
export class DeletionReview {
  readonly #options: ReviewOptions;
  readonly #scanner: ChangeScanner;
  #times: { revision: number; observedMs: number }[] = [];
  /** The detection state after the last reviewed delta. */
  #watch: DeletionWatch | undefined;

  constructor(options: ReviewOptions) {
    this.#options = options;
    // The scanner need not remember earlier writes, because the review reads them from the running cluster.
    this.#scanner = new ChangeScanner({ remembers: false, eventsMax: EVENTS_MAX, setsQueuesApart: true });
  }

  /** Discards the collected changes. Call it before the rows of each delta. */
  restart(): void {
    // `take` empties the scanner. Its result is not needed.
    this.#scanner.take(0, 0, []);
    this.#times = [];
  }

  addRows(
    rows: RowBlock,
    { from, to }: { from: number; to: number },
    { last, observedMs }: { last: number; observedMs: number },
  ): void {
    this.#scanner.add(rows, from, to);
    // Timestamps must never decrease, as in the delta itself.
    this.#times.push({ revision: last, observedMs: Math.max(observedMs, this.#times.at(-1)?.observedMs ?? 0) });
  }

  /** Returns the alarms of this task, including those of an earlier attempt that crashed before it could report them. */
  async alarms({ isRepeated }: { isRepeated: boolean }): Promise<DeletionAlarm[]> {
    const watch = this.#watch ?? (isRepeated ? (await this.#readWatch())?.value : undefined);
    return (watch?.alarms ?? []).filter(({ taskId }) => taskId === this.#options.taskId).map(({ alarm }) => alarm);
  }

  /** Reviews a delta. Call it after the upload, but before the position is recorded, so that the review is repeated after a crash. */
  async review(facts: FinishedDelta['facts']): Promise<void> {
    const { spec, context, store, taskId, isCatchUp = false, signal } = this.#options;
    const { timeline, firstRevision: first, lastRevision: last, lastObservedMs: observedMs, clusterId } = facts;
    const stored = await this.#readWatch();
    // A catch-up does not save its state, so it continues from the one in memory.
    const before = watchBefore((isCatchUp ? this.#watch : undefined) ?? stored?.value, timeline, first);
    this.#watch = before;
    // This delta was already reviewed, by an earlier attempt.
    if (before.revision >= last) return;
    const changes = this.#scanner.take(first, last, [
      { revision: first - 1, observedMs: before.observedMs },
      ...this.#times,
    ]);
    const delta = { timeline, changes, bytes: facts.rowBytes, observedMs };
    const settings = { ...ALARM_DEFAULTS, ...spec.deletionAlarm };
    await using cluster = openClusterReads(spec, context, { clusterId, signal });
    const { logger, clock } = context;
    const review = await reviewChanges(before, delta, { cluster, settings, clock });
    const { watch, summary } = review;
    if (summary !== undefined) await this.#uploadSummary(summary, timeline);
    const raiseContext = { cluster: spec.name, taskId, settings, store, logger, nowMs: clock.now(), signal };
    const raised = await updateAlarms(review, delta, { ...raiseContext, reads: cluster });
    const { unreported: _, ...watchWithoutUnreported } = watch;
    this.#watch = { ...watchWithoutUnreported, ...raised };
    const newAlarms = raised.alarms.filter((one) => !before.alarms.some(({ alarm }) => alarm.id === one.alarm.id));
    for (const { alarm } of newAlarms) {
      const { id: deletion, accident, what, name, keys, pin } = alarm;
      logger.warn('deletion-alarm', { cluster: spec.name, deletion, accident, what, name, keys, pin });
    }
    // A catch-up saves only if it has something to report.
    if (!isCatchUp || newAlarms.length > 0 || raised.unreported !== before.unreported) {
      await this.#saveWatch(this.#watch, stored);
    }
    // Record ended alarms in the store too, because readers of the repository treat their pins as open alarms.
    await recordUndone(store, { cluster: spec.name, deletions: endedSince(before.alarms, this.#watch.alarms), signal });
  }

  /** Saves the detection state, and merges in any alarms that another task has saved in the meantime. */
  async #saveWatch(ownWatch: DeletionWatch, lastRead: Stored<DeletionWatch> | undefined): Promise<void> {
    const { spec, context, isCatchUp } = this.#options;
    const [documents, key] = [deletionWatches(context.bus), deletionWatchKey(spec.name)];
    for (let writes = 0, stored = lastRead; writes < SAVE_ATTEMPTS_MAX; writes++, stored = await this.#readWatch()) {
      // A catch-up changes only the alarms, and keeps the rest of the stored state.
      const base = isCatchUp === true ? (stored?.value ?? watchBefore(undefined, ownWatch.timeline, 1)) : ownWatch;
      const alarms = joinAlarms(ownWatch.alarms, stored?.value.alarms ?? [], context.clock.now());
      const watch = { ...base, alarms, ...(ownWatch.unreported && { unreported: ownWatch.unreported }) };
      const written = await (stored ? documents.update(key, watch, stored.revision) : documents.put(key, watch));
      // The update returns no revision if another task has written in between.
      if (written !== undefined) return;
    }
    throw new EtcdOpsError('BUS_FAILED', {
      message: `Could not update ${key} in NATS, because other uploader processes changed that entry during each of ${SAVE_ATTEMPTS_MAX} attempts`,
    });
  }

  /** Uploads a summary of deletions. A failed upload must not prevent the alarm. Commands that find no summary scan the deltas instead. */
  async #uploadSummary(summary: ChangeSummary, timeline: number): Promise<void> {
    const { spec, store, packing, context, signal } = this.#options;
    try {
      await putSummary(store, summary, { cluster: spec.name, timeline, recipients: packing.recipients, signal });
    } catch (error) {
      if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      context.logger.warn('summary-unstored', { cluster: spec.name, reason: describeError(error) });
    }
  }

  /** Reads the stored state of deletion detection. A document that this version cannot decode counts as absent. */
  async #readWatch(): Promise<Stored<DeletionWatch> | undefined> {
    try {
      return await deletionWatches(this.#options.context.bus).get(deletionWatchKey(this.#options.spec.name));
    } catch (error) {
      if (isEtcdOpsError(error, 'BUS_MESSAGE_INVALID') || isEtcdOpsError(error, 'BUS_VERSION_UNKNOWN')) {
        return undefined;
      }
      throw error;
    }
  }
}
