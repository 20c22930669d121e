import { randomUUID } from 'node:crypto';
import {
  isAlarming,
  readEvents,
  streamFacts,
  trimEvents,
  type Bus,
  type DeltaTask,
  type EventRead,
  type Expectation,
  type TaskOutcome,
} from '@etcd-ops/bus';
import { EtcdOpsError, type ObjectStore, type Packing } from '@etcd-ops/core';
import type { Clock, Logger } from '@etcd-ops/service-kit';
import type { DeletionReview } from './deletions/deletion-review.ts';
import { cutDeltas, type CutPosition } from './delta-cutter.ts';
import { beginsTimeline, makeDurable, type DurableStep } from './durable-step.ts';
import type { UploaderMetrics } from './metrics.ts';
import { readRecorded, recordCovered, savePosition, type Recorded } from './recorded-position.ts';
import { clusterIdOfTimeline, recordTimeline } from './repository-records.ts';
import { isTrimmedBeyond, readPositionFromDeltas } from './trimmed-beyond.ts';

export interface DeltaTaskOptions {
  bus: Bus;
  store: ObjectStore;
  deltaObjectBytesMax: number;
  packing: Packing;
  logger: Logger;
  metrics: UploaderMetrics;
  clock: Clock;
  review?: DeletionReview;
  signal: AbortSignal;
}

/** Maximum number of histories in an entry of the task history; the newest are kept. */
const STARTS_MAX = 16;
/** How often another uploader may be faster before the task is returned to the queue. */
const RACES_MAX = 20;
/** A task older than this is late, as after an outage of the store. No other delta task of its cluster could be queued meanwhile. */
const LATE_MS = 30_000;

/** Returns a task for work that does not come from the queue. */
export function flushTask(cluster: string, cutSequence: number, clock: Clock): DeltaTask {
  const createdAt = new Date(clock.now()).toISOString();
  return { version: 1, id: randomUUID(), kind: 'delta', cause: 'flush', pool: 'any', cluster, cutSequence, createdAt };
}

/** Moves the cut of a late task to the end of the stream, so that a fleet catches up in one pass through the queue. */
export async function extendLateCut(task: DeltaTask, { bus, clock }: DeltaTaskOptions): Promise<DeltaTask> {
  if (clock.now() - Date.parse(task.createdAt) < LATE_MS) {
    return task;
  }
  const { lastSequence } = await streamFacts(bus, task.cluster);
  return { ...task, cutSequence: Math.max(task.cutSequence, lastSequence) };
}

/**
 * Moves a cluster's events from its NATS stream into the object store, up to the stream sequence `cutSequence` (the cut). For each delta it
 * stores the object, records the new position in NATS, and then trims the stream. A crash between two steps is harmless, because the same
 * events create the same object again.
 */
export async function runDeltaTask(task: DeltaTask, options: DeltaTaskOptions): Promise<TaskOutcome> {
  const summary: DeltaSummary = { deltas: [], leases: 0, starts: [], bytes: 0, plainBytes: 0, revision: 0 };
  let before: Recorded | undefined;
  for (let race = 0; race < RACES_MAX; race++) {
    const recorded = await readRecorded(task.cluster, options);
    // If messages disappear while the position stays the same, no other uploader trimmed them: they are lost, and that is reported.
    const alone = before !== undefined && recorded.revision === before.revision;
    const outcome = await cutOnce(task, recorded, { summary, alone }, options);
    if (outcome === 'done') return outcomeOf(summary, options.packing);
    before = recorded;
  }
  throw new EtcdOpsError('BUS_FAILED', {
    message: `Other uploaders moved the position of ${task.cluster} ${RACES_MAX} times meanwhile`,
  });
}

interface DeltaSummary {
  deltas: string[];
  /** Lease records that were stored in their own objects. */
  leases: number;
  /** Histories that began: operators may have to know about them. */
  starts: { cause: string; timeline: number; revision: number; after?: number; compacted?: number }[];
  bytes: number;
  /** Bytes of the rows before compression: the work of a restore. */
  plainBytes: number;
  revision: number;
}

/**
 * Makes one pass over the stream. `overtaken` means that the position must be read again, usually because another uploader moved it.
 * `alone` is true if the position has not moved since the last pass, so that missing messages are lost and were not trimmed.
 */
async function cutOnce(
  task: DeltaTask,
  recorded: Recorded,
  { summary, alone }: { summary: DeltaSummary; alone: boolean },
  options: DeltaTaskOptions,
): Promise<'done' | 'overtaken'> {
  const { bus, logger, signal, deltaObjectBytesMax, packing, review } = options;
  const { cluster, cutSequence } = task;
  let trimmed = false;
  /** True while every message up to the cut is durable or a harmless repetition. */
  let isAllKnown = true;
  // Reads from the oldest message in the stream, not from the recorded sequence: a server that lost its tail assigns the same sequences
  // again. Revisions that are already durable are clipped.
  const { disconnects } = bus;
  const facts = await streamFacts(bus, cluster);
  const { firstSequence, lastSequence } = facts;
  const position = await recoverPosition(recorded, firstSequence, cluster, options);
  const expected = await expectedNextEvent(cluster, position, recorded, options.store);
  const isRecordMissing = position !== undefined && expected === undefined;
  const read = readEvents(bus, cluster, {
    from: firstSequence,
    to: cutSequence,
    facts,
    ...(expected === undefined ? {} : { expected }),
    onSkipped: (skipped) => {
      if (isAlarming(skipped)) isAllKnown = false;
      if (skipped.reason === 'missing' && !alone) trimmed = true;
      else if (isAlarming(skipped)) logger.error({ cluster, skipped }, 'Ignored messages of the event stream');
    },
    signal,
  });
  let { revision, deltaKey } = recorded;
  let clusterId = expected?.clusterId;
  review?.restart();
  const steps = cutDeltas({
    cluster,
    from: position,
    events: withTimelineRecorded(
      untilTrimmed(read, () => trimmed),
      isRecordMissing ? position : undefined,
      cluster,
      options,
    ),
    deltaObjectBytesMax,
    packing,
    signal,
    onRows: (rows, from, event) => review?.addRows(rows, { from, to: rows.rowCount }, event),
    onUnanchored: ({ sequence }) => {
      isAllKnown = false;
      logger.error({ cluster, sequence }, 'Ignored events that do not follow any recorded position');
    },
  });
  try {
    for await (const step of steps) {
      const durable = await makeDurable(step, cluster, options);
      if (step.kind === 'delta') await review?.review(step.delta.facts);
      if (durable.step.kind !== 'leases') deltaKey = durable.step.kind === 'delta' ? durable.step.key : undefined;
      // The first record of how a timeline began is authoritative, and another uploader may have written it: the next task reads the
      // cluster id from the repository.
      if (durable.step.position.timeline !== position?.timeline) clusterId = undefined;
      revision = await savePosition(durable.step, { cluster, clusterId, revision, deltaKey }, options);
      if (revision === undefined) return 'overtaken';
      // A server that was down meanwhile may have lost the messages up to the end it had reported.
      const { sequence } = durable.step.position;
      await trimEvents(bus, cluster, sequence, bus.disconnects === disconnects ? facts : undefined);
      noteStep(durable, cluster, summary, options);
      // Events not covered go into the next object.
      if (durable.step.position.sequence !== step.position.sequence) return 'overtaken';
    }
    if (revision === recorded.revision && position !== undefined) {
      const covered = coveredSequence(position.sequence, { cutSequence, lastSequence, isAllKnown });
      if (covered !== undefined) await recordCovered(position, covered, { cluster, clusterId, revision }, options);
    }
    return 'done';
  } catch (error) {
    if (error instanceof TrimmedMeanwhile) return 'overtaken';
    throw error;
  }
}

/**
 * Returns the recorded position, unless the bus lost the newest one. In that case the rows that exist only in the repository have to be
 * included, or no later event would continue the history.
 */
async function recoverPosition(
  { position }: Recorded,
  firstSequence: number,
  cluster: string,
  { store, logger, signal }: DeltaTaskOptions,
): Promise<CutPosition | undefined> {
  if (position === undefined || !isTrimmedBeyond(position, firstSequence)) return position;
  const proven = await readPositionFromDeltas(store, cluster, position, signal);
  const { timeline, revision } = proven;
  if (timeline !== position.timeline || revision !== position.revision) {
    logger.warn(
      { cluster, recorded: position.revision, timeline, revision },
      'The repository is ahead of its recorded position',
    );
  }
  return proven;
}

/** Another uploader stored and trimmed the events while they were being read: the rest must not become an object of its own. */
class TrimmedMeanwhile extends Error {}

async function* untilTrimmed(events: AsyncIterable<EventRead>, isTrimmed: () => boolean): AsyncGenerator<EventRead> {
  for await (const event of events) {
    if (isTrimmed()) throw new TrimmedMeanwhile();
    yield event;
  }
  if (isTrimmed()) throw new TrimmedMeanwhile();
}

/**
 * A full may record a new history before its first delta is cut. The start is then already known, but the record of how it began is still
 * missing.
 */
async function* withTimelineRecorded(
  events: AsyncIterable<EventRead>,
  position: CutPosition | undefined,
  cluster: string,
  { store }: DeltaTaskOptions,
): AsyncGenerator<EventRead> {
  for await (const event of events) {
    const isKnown =
      event.kind === 'start' && event.timeline === position?.timeline && event.revision <= position.revision;
    if (isKnown && beginsTimeline(event)) await recordTimeline(store, { ...event, cluster, atMs: event.observedMs });
    yield event;
  }
}

/**
 * Returns the stream sequence to record after a task that stored nothing, if any. It moves back if NATS has lost its last messages, because
 * new events reuse those sequences and would seem stored. It moves forward past duplicates of stored events, which would otherwise cause a
 * task in every period.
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
  recorded: Recorded,
  store: ObjectStore,
): Promise<Expectation | undefined> {
  if (position === undefined) return undefined;
  // Runs for each delta of each cluster, so the cluster id is read only if needed: a position derived from the repository may be in a later
  // timeline.
  const known = position.timeline === recorded.position?.timeline ? recorded.clusterId : undefined;
  const clusterId = known ?? (await clusterIdOfTimeline(store, cluster, position.timeline));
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
    summary.starts.push({
      cause,
      timeline,
      revision,
      ...(after === undefined ? {} : { after }),
      ...(compacted === undefined ? {} : { compacted }),
    });
    logger.info({ cluster, timeline, revision, cause }, 'The repository switched to a new history');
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
): TaskOutcome {
  // The entry in the task history must stay small, however many objects were created after a long outage.
  const summary = {
    objects: deltas.length,
    deltas: deltas.slice(-8),
    ...(leases === 0 ? {} : { leases }),
    ...(recipients && { recipients: recipients.fingerprints }),
    bytes,
    plainBytes,
    revision,
  };
  return {
    changed: revision > 0,
    summary: starts.length === 0 ? summary : { ...summary, starts: starts.slice(-STARTS_MAX) },
  };
}
