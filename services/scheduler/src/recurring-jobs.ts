import { isRepeatedTask, readSummary, type DestinationSpec, type LastDone, type DispatchedKind } from '@etcd-ops/bus';
import { monotonicMs } from '@etcd-ops/core';
import { parseSchedule, periodSchedule, type Schedule } from '@etcd-ops/service-kit/schedules';
import type { ClusterScheduleOptions } from './cluster-schedule-options.ts';
import { copyIsDue, gcIsDue, gcPauseMs, leavesWork, mergeIsDue } from './decisions.ts';

/** One kind of recurring task of a cluster. A tick is *covered* once a task has done the work for that time. */
export interface RecurringJob {
  kind: DispatchedKind;
  destination?: string;
  schedule: Schedule;
  /** Returns whether a task would have anything to do now. Without this function, a task is always requested. */
  hasWork?: () => Promise<boolean>;
  /**
   * Returns the time up to which the work for all ticks is done, 0 if no tick is covered, or undefined while that is unknown. A job
   * without this function does not catch up on ticks that it missed.
   */
  coveredUntilMs?: (last: LastDone | undefined) => Promise<number | undefined>;
  /** Returns whether a task that succeeded must be run again, regardless of the schedule. */
  isOutdated?: (last: LastDone) => boolean;
  /** Logs that NATS did not answer. */
  onReadError?: (error: unknown) => void;
}

/**
 * The minimum delay before a garbage collection retries objects that it could not delete. A longer retention grace period is used instead.
 */
const GC_RETRY_MS_MIN = 60_000;
/** How long the scheduler waits for a watcher to request the first full snapshot of a new cluster. */
const FIRST_FULL_WAIT_MS = 20_000;

/** Each factory returns a cluster's jobs of one kind, and throws CONFIG_INVALID for an invalid schedule. */
export const JOB_FACTORIES = [fullJobs, gcJobs, testRestoreJobs, mergeJobs, witnessJobs, copyJobs];

function fullJobs(options: ClusterScheduleOptions): RecurringJob[] {
  const { spec, port, clock, logger } = options;
  const startMs = monotonicMs(clock);
  /** Returns whether backups are running although NATS has no record of a full snapshot, for example after NATS has lost its data. */
  const isRecordLost = async (): Promise<boolean> =>
    monotonicMs(clock) - startMs >= FIRST_FULL_WAIT_MS &&
    (spec.snapshots.deltaPeriodMs === 0 || (await port.lastDone('delta', spec.name))?.ok === true);
  const job: RecurringJob = {
    kind: 'full',
    schedule: parseSchedule(spec.snapshots.schedule, spec.timezone),
    // Without any record, wait for the watcher to request the first snapshot (undefined), unless the record was lost (0).
    coveredUntilMs: async (last) => doneUntilMs(last) ?? ((await isRecordLost()) ? 0 : undefined),
    isOutdated: (last) => options.recipients.isOutdated(spec, last),
    onReadError: (error) => logger.warn('last-full-awaited', { error }),
  };
  return [job];
}

/**
 * Returns the time up to which a job's work is done. That is normally the time at which the job's newest successful task ended. The tick of
 * that task is used instead in two cases: if it is later than the task's end, or if another task has failed since.
 */
function doneUntilMs(last: LastDone | undefined): number | undefined {
  const times = [last?.tick, last?.ok === true ? last.finishedAt : undefined].filter((time) => time !== undefined);
  return times.length === 0 ? undefined : Math.max(...times.map((time) => Date.parse(time)));
}

/**
 * Builds `coveredUntilMs` for a job that works on existing backups. Until the job has run once, a tick counts as missed only if a full
 * snapshot already existed at that time.
 */
function coveredByLastTaskOrFull({ spec, port }: ClusterScheduleOptions): NonNullable<RecurringJob['coveredUntilMs']> {
  return async (last) => doneUntilMs(last ?? (await port.lastDone('full', spec.name)));
}

function gcJobs(options: ClusterScheduleOptions): RecurringJob[] {
  const { spec, settings, port, clock, logger } = options;
  const job: RecurringJob = {
    kind: 'gc',
    schedule: periodSchedule(spec.retention.gcPeriodMs),
    async hasWork() {
      const [full, gc] = await Promise.all([port.lastDone('full', spec.name), port.lastDone('gc', spec.name)]);
      const lastFullMs = full?.ok === true ? Date.parse(full.finishedAt) : undefined;
      const lastGcMs = gc === undefined ? undefined : Date.parse(gc.finishedAt);
      const leftWork = gc !== undefined && leavesWork(gc);
      const retryAfterMs = Math.max(GC_RETRY_MS_MIN, spec.retention.graceMs, gc === undefined ? 0 : gcPauseMs(gc));
      const periods = { sweepEveryMs: settings.schedulerGcRestsEveryMs, retryAfterMs };
      return gcIsDue({ lastFullMs, lastGcMs, leftWork }, { nowMs: clock.now(), ...periods });
    },
    coveredUntilMs: coveredByLastTaskOrFull(options),
    onReadError: (error) => logger.warn('gc-due-unknown', { error }),
  };
  return [job];
}

/** Returns the job that restores the newest backups as a test, and compares the result with etcd's hashes. */
function testRestoreJobs(options: ClusterScheduleOptions): RecurringJob[] {
  const { spec, port, clock, logger } = options;
  if (!spec.proof.enabled) return [];
  const startMs = clock.now();
  const job: RecurringJob = {
    kind: 'verify',
    schedule: parseSchedule(spec.proof.schedule, spec.timezone),
    async coveredUntilMs(last) {
      if (last?.tick !== undefined) {
        // A scheduled test restore also counts for the ticks that passed while it was running. A verification that a user requested does
        // not count for them, because it may have checked less.
        const isScheduled = last.taskId === `verify-${last.tick}` || isRepeatedTask(last.taskId);
        return isScheduled ? doneUntilMs(last) : Date.parse(last.tick);
      }
      // No test restore is recorded. Ticks count as missed from the time since which the backups are untested. If the last full snapshot
      // does not report that time, they count from that snapshot or from this schedule's start.
      const full = await port.lastDone('full', spec.name);
      if (full?.ok !== true) return undefined;
      const { unprovenSince } = readSummary('full', full.summary);
      return unprovenSince === undefined ? Math.min(startMs, Date.parse(full.finishedAt)) : Date.parse(unprovenSince);
    },
    onReadError: (error) => logger.warn('last-proof-awaited', { error }),
  };
  return [job];
}

function mergeJobs(options: ClusterScheduleOptions): RecurringJob[] {
  const { spec, settings, port, clock, logger } = options;
  const { enabled, periodMs, windowsMs, settleMs } = spec.merging;
  if (!enabled || spec.snapshots.deltaPeriodMs === 0) return [];
  const job: RecurringJob = {
    kind: 'merge',
    schedule: periodSchedule(periodMs),
    async hasWork() {
      const [full, delta, lastMerge] = await Promise.all(
        (['full', 'delta', 'merge'] as const).map((kind) => port.lastDone(kind, spec.name)),
      );
      const uploadTimes = [full, delta].flatMap((done) => (done === undefined ? [] : [Date.parse(done.finishedAt)]));
      const lastStoredMs = uploadTimes.length === 0 ? undefined : Math.max(...uploadTimes);
      const windows = { windowsMs, settleMs, sweepEveryMs: settings.schedulerGcRestsEveryMs };
      return mergeIsDue({ lastStoredMs, lastMerge }, { nowMs: clock.now(), ...windows });
    },
    onReadError: (error) => logger.warn('merge-due-unknown', { error }),
  };
  return [job];
}

/** Returns the job that records etcd's HashKV for later verification. Its tasks also compact etcd's history, if that is configured. */
function witnessJobs(options: ClusterScheduleOptions): RecurringJob[] {
  const { proof, compaction } = options.spec;
  if (proof.witnesses === 'off' && compaction === undefined) return [];
  return [{ kind: 'witness', schedule: periodSchedule(proof.witnessPeriodMs) }];
}

/** Returns one job for each copy destination, so that a destination that is down does not delay the others. */
function copyJobs(options: ClusterScheduleOptions): RecurringJob[] {
  const { destinations = [] } = options.spec;
  return destinations.map((destination) => copyJob(destination, options));
}

function copyJob(
  { name: destination, periodMs, retention, replica = false }: DestinationSpec,
  options: ClusterScheduleOptions,
): RecurringJob {
  const { spec, settings, port, clock, logger } = options;
  return {
    kind: 'copy',
    destination,
    schedule: periodSchedule(periodMs),
    async hasWork() {
      const [full, delta, merge, lastCopy] = await Promise.all([
        ...(['full', 'delta', 'merge'] as const).map((kind) => port.lastDone(kind, spec.name)),
        port.lastDone('copy', spec.name, destination),
      ]);
      // Always run the copy task for an off-site copy once backups exist. Pins and encryption keys must be copied too, and they can change
      // in the store without any task reporting it.
      if (replica) return doneUntilMs(full) !== undefined || delta?.ok === true;
      const state = {
        lastFullMs: doneUntilMs(full),
        lastDeltaMs: delta?.ok === true ? Date.parse(delta.finishedAt) : undefined,
        lastMergeMs: lastMergedMs(merge),
        lastCopy,
      };
      const retryAfterMs = Math.max(GC_RETRY_MS_MIN, retention.graceMs);
      return copyIsDue(state, { nowMs: clock.now(), sweepEveryMs: settings.schedulerGcRestsEveryMs, retryAfterMs });
    },
    async coveredUntilMs(last) {
      const untilMs = await coveredByLastTaskOrFull(options)(last);
      // The first off-site copy starts without waiting for its schedule.
      return replica && last === undefined && untilMs !== undefined ? 0 : untilMs;
    },
    onReadError: (error) => logger.warn('copy-due-unknown', { error, destination }),
  };
}

/** When a merge task last succeeded, unless it merged nothing. */
function lastMergedMs(done: LastDone | undefined): number | undefined {
  return done?.ok === true && readSummary('merge', done.summary).merged !== 0 ? Date.parse(done.finishedAt) : undefined;
}
