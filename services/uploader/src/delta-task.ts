import { randomUUID } from 'node:crypto';
import {
  clusterKey,
  isAlarming,
  owners,
  readEvents,
  streamFacts,
  TaskOutcome,
  trimEvents,
  type Bus,
  type DeltaTask,
  type EventRead,
  type Expectation,
  type TaskSummary,
} from '@etcd-ops/bus';
import { EtcdOpsError, type ObjectStore, type Packing } from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import type { UploadGuard } from '@etcd-ops/writer';
import { cutDeltas, type CutPosition, type CutStep } from './delta-cutter.ts';
import { beginsTimeline, makeDurable, type DurableStep } from './durable-step.ts';
import type { GuardedReview } from './guarded-review.ts';
import type { UploaderMetrics } from './metrics.ts';
import { readPosition, savePosition, type RecordedPosition } from './recorded-position.ts';
import { clusterIdOfTimeline, recordTimeline, type RepositoryOptions } from './repository-records.ts';
import { isTrimmedBeyond, readPositionFromDeltas } from './trimmed-beyond.ts';

export interface DeltaTaskOptions extends RepositoryOptions {
  bus: Bus;
  deltaObjectBytesMax: number;
  packing: Packing;
  logger: Logger;
  metrics: UploaderMetrics;
  clock: Clock;
  review?: GuardedReview;
  /** Stops a late delta if another writer has taken over. At the latest, a delta is late `lateAfterMs` after its first change. */
  guard?: { uploads: UploadGuard; lateAfterMs: number };
  signal: AbortSignal;
}

/** The maximum number of start events in a task's history entry. The newest are kept. */
const STARTS_MAX = 16;
/** How often this task may lose the race with another uploader to record the upload position. After that, the task returns to the queue. */
const PASSES_MAX = 20;
/**
 * A delta task older than this is considered late, as after an outage of the store, or behind other clusters. A late task must also upload
 * the events that arrived while it waited, because no other delta task could be queued for its cluster in that time.
 */
const LATE_MS = 5_000;
/** How long the watcher's report that it captures changes shows that no other writer has taken over. */
const CAPTURE_VALID_MS = 10_000;

/** Returns a delta task for an immediate upload that does not go through the task queue. */
export function flushTask(cluster: string, cutSequence: number, clock: Clock): DeltaTask {
  const createdAt = new Date(clock.now()).toISOString();
  return { version: 1, id: randomUUID(), kind: 'delta', cause: 'flush', pool: 'any', cluster, cutSequence, createdAt };
}

/** Extends a task that has waited long to the whole event stream. A fleet then uploads its backlog with one task per cluster. */
export async function extendLateCut(task: DeltaTask, { bus, clock }: DeltaTaskOptions): Promise<DeltaTask> {
  if (clock.now() - Date.parse(task.createdAt) < LATE_MS) {
    return task;
  }
  const { lastSequence } = await streamFacts(bus, task.cluster);
  return { ...task, cutSequence: Math.max(task.cutSequence, lastSequence) };
}

/**
 * Uploads a cluster's events from its NATS stream to the store, up to the stream sequence `cutSequence`. For each delta, it uploads the
 * object, records the new position in NATS, and then trims the stream. A crash between these steps is harmless, because the same events
 * produce the same object again.
 */
export async function runDeltaTask(task: DeltaTask, options: DeltaTaskOptions): Promise<TaskOutcome<'delta'>> {
  const summary: DeltaSummary = { deltas: [], leases: 0, starts: [], bytes: 0, plainBytes: 0, revision: 0 };
  let previousPass: RecordedPosition | undefined;
  for (let pass = 0; pass < PASSES_MAX; pass++) {
    const recorded = await readPosition(task.cluster, options);
    // An uploader always records a new upload position before it removes messages from the stream. If messages disappear while the position
    // is unchanged, NATS must therefore have lost them, and the loss is reported.
    const isPositionUnchanged = previousPass !== undefined && recorded.entryVersion === previousPass.entryVersion;
    const outcome = await uploadOnePass(task, recorded, { summary, alone: isPositionUnchanged }, options);
    if (outcome === 'done') return outcomeOf(summary, options.packing);
    previousPass = recorded;
  }
  throw new EtcdOpsError('BUS_FAILED', {
    message: `Could not upload the changes of ${task.cluster}, because other uploader processes were uploading changes of the same cluster. All ${PASSES_MAX} attempts conflicted with them`,
  });
}

interface DeltaSummary {
  deltas: string[];
  leases: number;
  starts: NonNullable<TaskSummary<'delta'>['starts']>;
  bytes: number;
  plainBytes: number;
  revision: number;
}

/**
 * Makes one pass over the stream. The result `overtaken` means that the upload position must be read again, usually because another
 * uploader moved it. `alone` is true if the position has not moved since the previous pass. In that case no other uploader has trimmed the
 * stream, so any missing message is lost.
 */
async function uploadOnePass(
  task: DeltaTask,
  recorded: RecordedPosition,
  { summary, alone: isPositionUnchanged }: { summary: DeltaSummary; alone: boolean },
  options: DeltaTaskOptions,
): Promise<'done' | 'overtaken'> {
  const { bus, logger, signal, deltaObjectBytesMax, packing, review } = options;
  const { cluster, cutSequence } = task;
  let wasTrimmedByOther = false;
  /** True as long as every message up to `cutSequence` has been uploaded or is a harmless duplicate. */
  let isAllKnown = true;
  // Read from the oldest message in the stream instead of from the recorded sequence, because a NATS server that has lost its last messages
  // reuses their sequences. Revisions that are already uploaded are skipped.
  const { disconnects } = bus;
  const streamState = await streamFacts(bus, cluster);
  const { firstSequence, lastSequence } = streamState;
  const position = await recoverPosition(recorded, firstSequence, cluster, options);
  const expected = await expectedNextEvent(cluster, position, recorded, options.store);
  // With a position, the next event is unknown only if the repository has no record of the timeline.
  const isTimelineRecordMissing = position !== undefined && expected === undefined;
  const read = readEvents(bus, cluster, {
    from: firstSequence,
    to: cutSequence,
    facts: streamState,
    ...(expected === undefined ? {} : { expected }),
    onSkipped: (skipped) => {
      if (isAlarming(skipped)) isAllKnown = false;
      // A missing message was probably trimmed by another uploader. It counts as lost only if the position has not moved.
      if (skipped.reason === 'missing' && !isPositionUnchanged) wasTrimmedByOther = true;
      else if (isAlarming(skipped)) logger.error('events-skipped', { cluster, skipped });
    },
    signal,
  });
  let { entryVersion, deltaKey } = recorded;
  let clusterId = expected?.clusterId;
  review?.restart();
  const steps = cutDeltas({
    cluster,
    from: position,
    events: withTimelineRecorded(
      throwIfTrimmed(read, () => wasTrimmedByOther),
      isTimelineRecordMissing ? position : undefined,
      cluster,
      options,
    ),
    deltaObjectBytesMax,
    packing,
    signal,
    onRows: (rows, from, event) => review?.addRows(rows, { from, to: rows.rowCount }, event),
    onUnanchored: ({ sequence }) => {
      isAllKnown = false;
      logger.error('events-unanchored', { cluster, sequence });
    },
  });
  try {
    for await (const step of steps) {
      const durable = await uploadStep(step, cluster, options);
      if (step.kind === 'delta') await review?.review(step.delta.facts);
      // The position remembers the key of the newest delta. A lease object keeps that key, and a start clears it.
      if (durable.step.kind !== 'leases') deltaKey = durable.step.kind === 'delta' ? durable.step.key : undefined;
      // Forget the cluster id when a new timeline begins, so that the next task reads the id from the repository. Another uploader may
      // already have recorded the start of that timeline there, and the earliest record is authoritative.
      if (durable.step.position.timeline !== position?.timeline) clusterId = undefined;
      const next = { position: durable.step.position, clusterId, deltaKey, entryVersion };
      entryVersion = await savePosition(cluster, next, options);
      // Another uploader has saved a position first.
      if (entryVersion === undefined) return 'overtaken';
      // If the NATS server was down in the meantime, it may have lost messages that it had already reported.
      const { sequence } = durable.step.position;
      await trimEvents(bus, cluster, sequence, bus.disconnects === disconnects ? streamState : undefined);
      noteStep(durable, cluster, summary, options);
      // The store already had an object under this name, and that object covers fewer events than the one just built. Start another pass
      // over the stream, so that the remaining events go into the next object.
      if (durable.step.position.sequence !== step.position.sequence) return 'overtaken';
    }
    // Nothing was uploaded in this pass, but the recorded sequence may still need a correction.
    if (entryVersion === recorded.entryVersion && position !== undefined) {
      const sequence = coveredSequence(position.sequence, { cutSequence, lastSequence, isAllKnown });
      if (sequence === undefined) return 'done';
      // This also recreates the entry after NATS has lost its data, which nothing else does for an idle cluster.
      await savePosition(cluster, { position: { ...position, sequence }, clusterId, deltaKey, entryVersion }, options);
    }
    return 'done';
  } catch (error) {
    if (error instanceof TrimmedMeanwhile) return 'overtaken';
    throw error;
  }
}

async function uploadStep(step: CutStep, cluster: string, options: DeltaTaskOptions): Promise<DurableStep> {
  const { bus, guard, signal } = options;
  // A start writes to the store only if it begins a timeline.
  const addsHistory = step.kind === 'delta' || (step.kind === 'start' && beginsTimeline(step.start));
  if (guard === undefined || !addsHistory) return await makeDurable(step, cluster, options);
  const sinceMs = step.kind === 'delta' ? step.delta.facts.firstObservedMs : step.start.observedMs;
  // A delta period may be longer than a failover. The watcher stops when it loses the lease, and reports nothing while its host is frozen.
  const owner = await owners(bus)
    .get(clusterKey(cluster))
    .catch(() => undefined);
  const capture = owner?.value.capture;
  const capturesUntilMs = capture?.watching === true ? Date.parse(capture.at) + CAPTURE_VALID_MS : 0;
  const lateAfterMs = Math.min(guard.lateAfterMs, capturesUntilMs - sinceMs);
  return await guard.uploads.run({ sinceMs, lateAfterMs }, (takenOver) =>
    makeDurable(step, cluster, { ...options, signal: AbortSignal.any([signal, takenOver]) }),
  );
}

/**
 * Returns the recorded upload position. If NATS has lost the newest position, it is recovered from the repository. The recovered position
 * must cover all events that were already trimmed from the stream. Otherwise revisions would be missing between the position and the
 * stream's first event.
 */
async function recoverPosition(
  { position }: RecordedPosition,
  firstSequence: number,
  cluster: string,
  { store, logger, signal }: DeltaTaskOptions,
): Promise<CutPosition | undefined> {
  if (position === undefined || !isTrimmedBeyond(position, firstSequence)) return position;
  const recovered = await readPositionFromDeltas(store, cluster, position, signal);
  const { timeline, revision } = recovered;
  if (timeline !== position.timeline || revision !== position.revision) {
    logger.warn('position-behind', { cluster, recorded: position.revision, timeline, revision });
  }
  return recovered;
}

/** Thrown if another uploader trims events that this task is reading. The task must then not upload the rest as a separate object. */
class TrimmedMeanwhile extends Error {}

async function* throwIfTrimmed(events: AsyncIterable<EventRead>, isTrimmed: () => boolean): AsyncGenerator<EventRead> {
  for await (const event of events) {
    if (isTrimmed()) throw new TrimmedMeanwhile();
    yield event;
  }
  if (isTrimmed()) throw new TrimmedMeanwhile();
}

/**
 * Makes sure that `timeline.json` is written when etcd's history diverges and a new timeline begins. A full snapshot may begin the timeline
 * before the timeline's first delta exists. Without this function, the timeline's `start` event would then be skipped as already handled,
 * although the file is still missing.
 */
async function* withTimelineRecorded(
  events: AsyncIterable<EventRead>,
  position: CutPosition | undefined,
  cluster: string,
  options: DeltaTaskOptions,
): AsyncGenerator<EventRead> {
  for await (const event of events) {
    const isSkipped =
      event.kind === 'start' && event.timeline === position?.timeline && event.revision <= position.revision;
    if (isSkipped && beginsTimeline(event)) {
      await recordTimeline(options, { ...event, cluster, atMs: event.observedMs });
    }
    yield event;
  }
}

/**
 * Returns the stream sequence to record after a task that uploaded nothing, or undefined if the sequence is unchanged.
 * - The sequence moves back if NATS has lost its newest messages. New events reuse the lost sequence numbers, and would otherwise appear to
 *   be uploaded already.
 * - The sequence moves forward if the stream has duplicates of uploaded events. Those duplicates would otherwise trigger a task in every
 *   delta period.
 */
function coveredSequence(
  recorded: number,
  { cutSequence, lastSequence, isAllKnown }: { cutSequence: number; lastSequence: number; isAllKnown: boolean },
): number | undefined {
  if (lastSequence < recorded) return lastSequence;
  const covered = Math.min(cutSequence, lastSequence);
  return isAllKnown && covered >= recorded ? covered : undefined;
}

async function expectedNextEvent(
  cluster: string,
  position: CutPosition | undefined,
  recorded: RecordedPosition,
  store: ObjectStore,
): Promise<Expectation | undefined> {
  if (position === undefined) return undefined;
  // Read the cluster id from the store only if necessary, because this code runs for every delta of every cluster. It is necessary if the
  // upload position was recovered from the repository, and belongs to a later timeline than the position that NATS has recorded.
  const recordedClusterId = position.timeline === recorded.position?.timeline ? recorded.clusterId : undefined;
  const clusterId = recordedClusterId ?? (await clusterIdOfTimeline(store, cluster, position.timeline));
  return clusterId === undefined
    ? undefined
    : { timeline: position.timeline, clusterId, revision: position.revision + 1 };
}

function noteStep(
  { step, storedBytes }: DurableStep,
  cluster: string,
  summary: DeltaSummary,
  { metrics, logger }: DeltaTaskOptions,
): void {
  summary.revision = step.position.revision;
  metrics.durableRevision.set({ cluster }, step.position.revision);
  if (step.kind === 'start') {
    const { timeline, revision, cause, after, compacted } = step.start;
    summary.starts.push({ cause, timeline, revision, after, compacted });
    if (beginsTimeline(step.start) || timeline !== (step.previous?.timeline ?? timeline)) {
      logger.info('timeline-followed', { cluster, timeline, revision, cause });
    }
    return;
  }
  if (step.kind === 'leases') {
    summary.leases += step.object.records.length;
    summary.bytes += storedBytes;
    metrics.leaseRecords.add({ cluster }, step.object.records.length);
    return;
  }
  summary.deltas.push(step.key);
  summary.plainBytes += step.delta.facts.rowBytes;
  summary.bytes += storedBytes;
  metrics.deltas.add({ cluster });
  metrics.deltaBytes.add({ cluster }, storedBytes);
}

function outcomeOf(
  { deltas, leases, starts, bytes, plainBytes, revision }: DeltaSummary,
  { recipients }: Packing,
): TaskOutcome<'delta'> {
  // The entry in the task history must stay small, however many objects were created after a long outage.
  const summary = {
    objects: deltas.length,
    deltas: deltas.slice(-8),
    ...(leases === 0 ? {} : { leases }),
    ...(recipients && { recipients: recipients.fingerprints }),
    bytes,
    plainBytes,
    revision,
    ...(starts.length > 0 && { starts: starts.slice(-STARTS_MAX) }),
  };
  // `revision` stays 0 if no step was uploaded.
  return TaskOutcome.of('delta', summary, { changed: revision > 0 });
}
