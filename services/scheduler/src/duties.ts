import { isRepeatedTask, type DestinationSpec, type LastDone } from '@etcd-ops/bus';
import { parseSchedule, periodSchedule, type Schedule } from '@etcd-ops/service-kit/schedules';
import type { ClusterScheduleOptions } from './cluster-schedule-options.ts';
import { copyIsDue, gcIsDue, leavesWork, mergeIsDue } from './decisions.ts';
import type { DispatchedKind } from './dispatched-kinds.ts';

/** One kind of recurring task of a cluster. */
export interface Duty {
  kind: DispatchedKind;
  destination?: string;
  schedule: Schedule;
  /** Whether a task would find work now. Default: always. */
  hasWork?: () => Promise<boolean>;
  /**
   * Returns the time up to which the ticks need no task, given the last task if there is a record of one; undefined while that is unknown.
   * Absent: a missed tick is left to the next one.
   */
  settledMs?: (last: LastDone | undefined) => Promise<number | undefined>;
  /** Whether a task that succeeded has to be done again, whatever the schedule. */
  isOutdated?: (last: LastDone) => boolean;
  /** Logs that NATS did not answer. */
  onUnknown?: (error: unknown) => void;
}

/** Minimum delay before a garbage collection retries what it had to leave, if the grace period is shorter. */
const GC_AGAIN_MS_MIN = 60_000;
/** Time that a watcher gets to request the first full of a new cluster. */
const FIRST_FULL_MS = 20_000;

/** Each returns the duties of one kind that a cluster has, and throws CONFIG_INVALID for an invalid schedule. */
export const DUTIES = [fulls, garbageCollections, proofs, merges, witnesses, copies];

function fulls(options: ClusterScheduleOptions): Duty[] {
  const { spec, port, clock, logger } = options;
  const startMs = clock.now();
  /** Whether backups go on although no full is on record: NATS is younger than the repository. */
  const isForgotten = async (): Promise<boolean> =>
    clock.now() - startMs >= FIRST_FULL_MS &&
    (spec.snapshots.deltaPeriodMs === 0 || (await port.lastDone('delta', spec.name))?.ok === true);
  const duty: Duty = {
    kind: 'full',
    schedule: parseSchedule(spec.snapshots.schedule, spec.timezone),
    settledMs: async (last) => doneUntilMs(last) ?? ((await isForgotten()) ? 0 : undefined),
    isOutdated: (last) => options.recipients.isOutdated(spec, last),
    onUnknown: (error) => logger.warn({ error }, 'Waiting for the record of the last full snapshot'),
  };
  return [duty];
}

/** Returns the end of the last success, or the newest tick that was done if that is later or a failure has followed. */
function doneUntilMs(last: LastDone | undefined): number | undefined {
  const times = [last?.tick, last?.ok === true ? last.finishedAt : undefined].filter((time) => time !== undefined);
  return times.length === 0 ? undefined : Math.max(...times.map((time) => Date.parse(time)));
}

/** For tasks that work on backups: before the first such task, only the ticks after a full count as missed. */
function sinceLastOrFull({ spec, port }: ClusterScheduleOptions): NonNullable<Duty['settledMs']> {
  return async (last) => doneUntilMs(last ?? (await port.lastDone('full', spec.name)));
}

function garbageCollections(options: ClusterScheduleOptions): Duty[] {
  const { spec, settings, port, clock, logger } = options;
  const duty: Duty = {
    kind: 'gc',
    schedule: periodSchedule(spec.retention.gcPeriodMs),
    async hasWork() {
      const [full, gc] = await Promise.all([port.lastDone('full', spec.name), port.lastDone('gc', spec.name)]);
      const lastFullMs = full?.ok === true ? Date.parse(full.finishedAt) : undefined;
      const lastGcMs = gc === undefined ? undefined : Date.parse(gc.finishedAt);
      const leftWork = gc !== undefined && leavesWork(gc);
      const leftAgainMs = Math.max(GC_AGAIN_MS_MIN, spec.retention.graceMs);
      const periods = { restsEveryMs: settings.schedulerGcRestsEveryMs, leftAgainMs };
      return gcIsDue({ lastFullMs, lastGcMs, leftWork }, { nowMs: clock.now(), ...periods });
    },
    settledMs: sinceLastOrFull(options),
    onUnknown: (error) => logger.warn({ error }, 'Could not determine whether garbage collection is due'),
  };
  return [duty];
}

function proofs(options: ClusterScheduleOptions): Duty[] {
  const { spec, port, clock, logger } = options;
  if (!spec.proof.enabled) return [];
  const startMs = clock.now();
  const duty: Duty = {
    kind: 'verify',
    schedule: parseSchedule(spec.proof.schedule, spec.timezone),
    async settledMs(last) {
      if (last?.tick !== undefined) {
        // A scheduled proof covers the ticks that passed while it ran. A requested one may have been shallow.
        const isScheduled = last.taskId === `verify-${last.tick}` || isRepeatedTask(last.taskId);
        return isScheduled ? doneUntilMs(last) : Date.parse(last.tick);
      }
      const full = await port.lastDone('full', spec.name);
      if (full?.ok !== true) return undefined;
      const { unprovenSince } = full.summary;
      return typeof unprovenSince === 'string'
        ? Date.parse(unprovenSince)
        : Math.min(startMs, Date.parse(full.finishedAt));
    },
    onUnknown: (error) => logger.warn({ error }, 'Waiting for the record of the last proof'),
  };
  return [duty];
}

function merges(options: ClusterScheduleOptions): Duty[] {
  const { spec, settings, port, clock, logger } = options;
  const { enabled, periodMs, windowsMs, settleMs } = spec.merging;
  if (!enabled || spec.snapshots.deltaPeriodMs === 0) return [];
  const duty: Duty = {
    kind: 'merge',
    schedule: periodSchedule(periodMs),
    async hasWork() {
      const [full, delta, lastMerge] = await Promise.all(
        (['full', 'delta', 'merge'] as const).map((kind) => port.lastDone(kind, spec.name)),
      );
      const stored = [full, delta].flatMap((done) => (done === undefined ? [] : [Date.parse(done.finishedAt)]));
      const lastStoredMs = stored.length === 0 ? undefined : Math.max(...stored);
      const windows = { windowsMs, settleMs, restsEveryMs: settings.schedulerGcRestsEveryMs };
      return mergeIsDue({ lastStoredMs, lastMerge }, { nowMs: clock.now(), ...windows });
    },
    onUnknown: (error) => logger.warn({ error }, 'Could not determine whether a merge is due'),
  };
  return [duty];
}

/** Each of these tasks also compacts the history that the cluster does not keep. */
function witnesses(options: ClusterScheduleOptions): Duty[] {
  const { proof, compaction } = options.spec;
  if (proof.witnesses === 'off' && compaction === undefined) return [];
  return [{ kind: 'witness', schedule: periodSchedule(proof.witnessPeriodMs) }];
}

/** Each destination separately: one that is down does not delay the others. */
function copies(options: ClusterScheduleOptions): Duty[] {
  const { destinations = [] } = options.spec;
  return destinations.map((destination) => copyDuty(destination, options));
}

function copyDuty({ name: destination, periodMs, retention }: DestinationSpec, options: ClusterScheduleOptions): Duty {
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
      const state = { lastFullMs: doneUntilMs(full), lastDeltaMs: endOf(delta), lastMergeMs: endOf(merge), lastCopy };
      const leftAgainMs = Math.max(GC_AGAIN_MS_MIN, retention.graceMs);
      return copyIsDue(state, { nowMs: clock.now(), restsEveryMs: settings.schedulerGcRestsEveryMs, leftAgainMs });
    },
    settledMs: sinceLastOrFull(options),
    onUnknown: (error) => logger.warn({ error, destination }, 'Could not determine whether a copy is due'),
  };
}

/** When a task last succeeded and changed something. */
function endOf(done: LastDone | undefined): number | undefined {
  return done?.ok === true && done.summary['merged'] !== 0 ? Date.parse(done.finishedAt) : undefined;
}
