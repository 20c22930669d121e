/**
 * The alarm for deletions, which runs once for each stored delta.
 *
 * 1. `review-changes.ts` lists the deletions of the delta. It asks etcd what the removed keys had been, because a tombstone shows neither
 *    lease nor owner, and recognises the marks of encrypted namespaces by their sizes (`hidden-marks.ts`).
 * 2. `find-accidents.ts` picks namespaces, definitions, Helm releases, large shares of a prefix, vital objects and applications.
 *    `find-scalings.ts` adds the claims that will go with their pods.
 * 3. `weigh-accident.ts` reads what each takes. A young, numbered namespace is light. Disks, workloads and all nodes are heavy.
 * 4. `raise-alarms.ts` adds it to the alarm of its accident or series, or pins the state before it and raises a new one.
 * 5. `end-alarms.ts` ends an alarm when its objects exist again, its claims have their old volumes, and its nodes their labels.
 *
 * What always holds: a failure here fails no backup. A delta without removals, owned claims or open alarms asks etcd nothing. What etcd
 * does not tell never ends an alarm. No limit of an hour holds back a heavy alarm.
 *
 * Terms: the watch is the document in NATS that carries all state from one delta to the next. A mark is a deletionTimestamp.
 * A series is the deletions of short-lived namespaces or claims with one pattern of names.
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
  firstFailure,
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

/** Maximum attempts of the compare-and-set, because a delta task and the catch-up of a full may write at the same time. */
const WRITES_MAX = 5;

export interface ReviewOptions {
  spec: ClusterSpec;
  taskId: string;
  context: Pick<ServiceContext, 'bus' | 'etcd' | 'logger' | 'clock'>;
  store: ObjectStore;
  packing: Packing;
  /** True if the rows come from a full snapshot. Earlier rows may still wait in the stream, so only the alarms are saved. */
  isCatchUp?: boolean;
  signal: AbortSignal;
}

/** Looks for deletions in the rows of a task: stores their summaries, and raises alarms. Its failures never fail a backup. */
export class DeletionReview {
  readonly #options: ReviewOptions;
  readonly #scanner: ChangeScanner;
  #times: { revision: number; observedMs: number }[] = [];
  /** The detection state after the last reviewed delta. It is a document in NATS, and no etcd watch. */
  #watch: DeletionWatch | undefined;

  constructor(options: ReviewOptions) {
    this.#options = options;
    this.#scanner = new ChangeScanner({ remembers: false, eventsMax: EVENTS_MAX, setsQueuesApart: true });
  }

  /** Forgets rows that went into no delta. */
  restart(): void {
    this.#scanner.take(0, 0, []);
    this.#times = [];
  }

  addRows(
    rows: RowBlock,
    { from, to }: { from: number; to: number },
    { last, observedMs }: { last: number; observedMs: number },
  ): void {
    this.#scanner.add(rows, from, to);
    // As in the delta, times never decrease.
    this.#times.push({ revision: last, observedMs: Math.max(observedMs, this.#times.at(-1)?.observedMs ?? 0) });
  }

  /**
   * Reviews a delta for deletions. Call it after the delta is stored and before its position is, so that a crash in between repeats the
   * review.
   */
  async review(facts: FinishedDelta['facts']): Promise<void> {
    const { spec, context } = this.#options;
    try {
      await this.#review(facts);
    } catch (thrown) {
      const error = firstFailure(thrown);
      if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      context.logger.warn(
        { cluster: spec.name, reason: describeError(error) },
        'Could not look for deletions in a delta',
      );
    } finally {
      this.restart();
    }
  }

  /** Returns the alarms of this task, also those of an attempt that died before it could report them. */
  async alarms({ isRepeated }: { isRepeated: boolean }): Promise<DeletionAlarm[]> {
    const watch = this.#watch ?? (isRepeated ? (await this.#read())?.value : undefined);
    return (watch?.alarms ?? []).filter(({ taskId }) => taskId === this.#options.taskId).map(({ alarm }) => alarm);
  }

  async #review(facts: FinishedDelta['facts']): Promise<void> {
    const { spec, context, store, taskId, isCatchUp = false, signal } = this.#options;
    const { timeline, firstRevision: first, lastRevision: last, lastObservedMs: observedMs, clusterId } = facts;
    const stored = await this.#read();
    const before = watchBefore((isCatchUp ? this.#watch : undefined) ?? stored?.value, timeline, first);
    this.#watch = before;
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
    if (summary !== undefined) await this.#store(summary, timeline);
    const raising = { cluster: spec.name, taskId, settings, store, logger, nowMs: clock.now(), signal };
    const raised = await updateAlarms(review, delta, { ...raising, reads: cluster });
    const { unreported: _, ...rest } = watch;
    this.#watch = { ...rest, ...raised };
    const fresh = raised.alarms.filter((one) => !before.alarms.some(({ alarm }) => alarm.id === one.alarm.id));
    for (const { alarm } of fresh) {
      const { id: deletion, accident, what, name, keys, pin } = alarm;
      logger.warn(
        { cluster: spec.name, deletion, accident, what, name, keys, pin },
        'DELETED: this may be an accident',
      );
    }
    if (!isCatchUp || fresh.length > 0 || raised.unreported !== before.unreported) {
      await this.#save(this.#watch, stored);
    }
    await recordUndone(store, { cluster: spec.name, deletions: endedSince(before.alarms, this.#watch.alarms), signal });
  }

  /** Keeps the alarms that another task has stored meanwhile. */
  async #save(own: DeletionWatch, read: Stored<DeletionWatch> | undefined): Promise<void> {
    const { spec, context, isCatchUp } = this.#options;
    const [documents, key] = [deletionWatches(context.bus), deletionWatchKey(spec.name)];
    for (let writes = 0, stored = read; writes < WRITES_MAX; writes++, stored = await this.#read()) {
      const base = isCatchUp === true ? (stored?.value ?? watchBefore(undefined, own.timeline, 1)) : own;
      const alarms = joinAlarms(own.alarms, stored?.value.alarms ?? [], context.clock.now());
      const watch = { ...base, alarms, ...(own.unreported && { unreported: own.unreported }) };
      const written = await (stored ? documents.update(key, watch, stored.revision) : documents.put(key, watch));
      if (written !== undefined) return;
    }
    throw new EtcdOpsError('BUS_FAILED', { message: `Other uploaders changed ${key} ${WRITES_MAX} times meanwhile` });
  }

  /** Stores a summary. A failure must not prevent the alarm, and only makes readers fall back to the deltas. */
  async #store(summary: ChangeSummary, timeline: number): Promise<void> {
    const { spec, store, packing, context, signal } = this.#options;
    try {
      await putSummary(store, summary, { cluster: spec.name, timeline, recipients: packing.recipients, signal });
    } catch (error) {
      if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      context.logger.warn(
        { cluster: spec.name, reason: describeError(error) },
        'Could not store a summary of deletions',
      );
    }
  }

  /** Reads the stored state of deletion detection. A document that this version cannot decode counts as absent. */
  async #read(): Promise<Stored<DeletionWatch> | undefined> {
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
