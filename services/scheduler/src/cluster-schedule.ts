import { isEtcdOpsError } from '@etcd-ops/core';
import { dueTick, parseSchedule, partOfPeriod, periodSchedule } from '@etcd-ops/service-kit/schedules';
import { DISPATCHED_KINDS } from '@etcd-ops/bus';
import type { ClusterScheduleOptions } from './cluster-schedule-options.ts';
import { dueDelta } from './decisions.ts';
import { JOB_FACTORIES, type RecurringJob } from './recurring-jobs.ts';
import { jitterMs } from './jitter.ts';
import { DISPATCH_DEADLINE_MS_MAX, dispatchTick, kindTicks } from './kind-ticks.ts';
import { CatchUpLoop } from './catch-up.ts';
import { ticks } from './ticks.ts';

/** The interval at which event streams are polled grows by this much for each cluster in the fleet. It never exceeds the delta period. */
const POLL_SPACING_MS = 10;
/**
 * The poll interval for a stream that has not grown, as `each` per cluster up to `max`. It can be long, because polls within a delta period
 * only look for a large backlog, for which the watcher also requests a delta.
 */
const UNCHANGED_POLL_MS = { each: 100, max: 10_000 };

/** Requests the tasks of one cluster until the signal is aborted: full snapshots, deltas, test restores and maintenance. */
export async function runClusterSchedule(options: ClusterScheduleOptions): Promise<void> {
  // `stop` ends all loops, when the caller's signal is aborted or when one loop fails.
  const stop = new AbortController();
  const onAbort = (): void => stop.abort(options.signal.reason);
  options.signal.addEventListener('abort', onAbort, { once: true });
  if (options.signal.aborted) onAbort();
  // Resets the metric of the next ticks, which may still show the schedule of an earlier spec.
  for (const kind of DISPATCHED_KINDS) options.gauges.nextTick.set({ cluster: options.spec.name, kind }, 0);
  const loopOptions = { ...options, signal: stop.signal };
  const catchUps = new CatchUpLoop(loopOptions);
  const loops = [
    ...JOB_FACTORIES.map(
      (createJobs) => () => Promise.all(createJobs(loopOptions).map((job) => runJob(job, catchUps, loopOptions))),
    ),
    () => scheduleDeltas(catchUps, loopOptions),
    () => scheduleDefragmentations(loopOptions),
    () => catchUps.run(),
  ].map(async (loop) => {
    try {
      await loop();
    } catch (error) {
      if (stop.signal.aborted && isEtcdOpsError(error, 'CANCELLED')) return;
      // Only log an invalid schedule, so that the cluster's other schedules keep running. A later spec may correct it.
      if (isEtcdOpsError(error, 'CONFIG_INVALID')) {
        return options.logger.error('schedule-wrong', { error });
      }
      stop.abort(error);
      throw error;
    }
  });
  try {
    await Promise.all(loops);
  } finally {
    options.signal.removeEventListener('abort', onAbort);
    await Promise.allSettled(loops);
  }
}

async function runJob(job: RecurringJob, catchUps: CatchUpLoop, options: ClusterScheduleOptions): Promise<void> {
  const catchUp = catchUps.add(job);
  const afterMs = options.managedUntilMs ?? options.clock.now();
  for await (const tickMs of kindTicks(job.kind, job.schedule, afterMs, options)) {
    if (!(await serveTick(job, tickMs, options))) catchUp.noteDisruption();
  }
}

/** Requests the task for one tick. Returns false if it was not queued but may still be needed, so that the catch-up checks again. */
async function serveTick(job: RecurringJob, tickMs: number, options: ClusterScheduleOptions): Promise<boolean> {
  try {
    if ((await job.hasWork?.()) === false) return true;
  } catch (error) {
    job.onReadError?.(error);
    return false;
  }
  const outcome = await dispatchTick(job, tickMs, options);
  return outcome === 'accepted' || outcome === 'duplicate';
}

/** Polls the event stream, and requests a delta up to `cutSequence` when the period is over or the stream has grown too large. */
async function scheduleDeltas(catchUps: CatchUpLoop, options: ClusterScheduleOptions): Promise<void> {
  const { spec, settings, port, dispatcher, gauges, clock, signal, logger } = options;
  const { deltaPeriodMs, deltaBytesMax } = spec.snapshots;
  if (deltaPeriodMs === 0) return;
  const period = periodSchedule(deltaPeriodMs);
  // Retry failed delta tasks. A delta task may fail even after it has uploaded its delta. Without a retry, the failure would stay in the
  // status of an idle cluster, which gets no further delta task.
  catchUps.add({ kind: 'delta', schedule: period });
  let polledSequence: number | undefined;
  let isUnchanged = false;
  // The interval is computed for each poll, because the fleet grows as its clusters are registered.
  const pollMs = (): number => {
    const clusters = options.fleetSize();
    const unchangedMs = isUnchanged ? Math.min(clusters * UNCHANGED_POLL_MS.each, UNCHANGED_POLL_MS.max) : 0;
    return partOfPeriod(
      deltaPeriodMs,
      Math.max(settings.schedulerBytesCheckMs, clusters * POLL_SPACING_MS, unchangedMs),
    );
  };
  const jitter = (): number =>
    jitterMs(spec.name, { clusters: options.fleetSize(), jitterMsMax: deltaPeriodMs, periodMs: deltaPeriodMs });
  let periodStartMs = clock.now();
  let latestPollMs = periodStartMs;
  let isFailing = false;
  /** Stream sequence up to which a delta was requested. */
  let requestedSequence: number | undefined;
  for await (const pollAtMs of ticks(periodSchedule(pollMs), {
    clock,
    signal,
    afterMs: periodStartMs,
    delayMs: jitter,
    mayRepeat: true,
  })) {
    // Move the start of the period back if the clock has been set back.
    periodStartMs = Math.min(periodStartMs, pollAtMs);
    const isRepeatedTime = pollAtMs <= latestPollMs;
    latestPollMs = Math.max(latestPollMs, pollAtMs);
    // `tickMs` is set if a delta period has ended since the last one.
    const tickMs = dueTick(period, periodStartMs, pollAtMs);
    gauges.nextTick.set({ cluster: spec.name, kind: 'delta' }, (period.next(pollAtMs) ?? 0) / 1_000);
    try {
      const state = await port.streamState(spec.name);
      const cause = dueDelta(state, { periodIsOver: tickMs !== undefined, bytesMax: deltaBytesMax });
      const { headSequence: cutSequence } = state;
      isUnchanged = cutSequence === polledSequence && state.bytes < deltaBytesMax;
      polledSequence = cutSequence;
      // A stream that has grown since the last request certainly has new events. Otherwise, read how far the uploader has got.
      const hasGrown = requestedSequence !== undefined && cutSequence > requestedSequence;
      const isIdle = cause === undefined || (!hasGrown && (await port.isRecorded(spec.name, state)));
      if (isFailing) logger.info('stream-seen');
      isFailing = false;
      if (tickMs !== undefined) periodStartMs = tickMs;
      if (isIdle) continue;
      requestedSequence = cutSequence;
      const request = {
        kind: 'delta' as const,
        cluster: spec.name,
        cause,
        cutSequence,
        occasion: `sequence-${cutSequence}`,
        deadlineMs: 0,
      };
      // If the clock was set back, do not derive the task id from the tick. The id could repeat, and be dropped as a duplicate.
      await dispatcher.dispatch(
        { ...request, ...(isRepeatedTime ? { occasion: `again-${pollAtMs}` } : { tickMs }) },
        signal,
      );
    } catch (error) {
      if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      // Log an outage once, and not every second. The delta stays due until the stream can be read again.
      if (!isFailing) {
        logger.warn('stream-unseen', { error });
      }
      isFailing = true;
      isUnchanged = false;
    }
  }
}

async function scheduleDefragmentations(options: ClusterScheduleOptions): Promise<void> {
  const { spec, settings, clock } = options;
  if (!spec.defrag.enabled) return;
  const schedule = parseSchedule(spec.defrag.schedule, spec.timezone);
  const afterMs = options.managedUntilMs ?? clock.now();
  const lateMsMax = (spec.defrag.windowMs ?? DISPATCH_DEADLINE_MS_MAX) + settings.schedulerJitterMsMax;
  for await (const tickMs of kindTicks('defrag', schedule, afterMs, options)) {
    // Skip a defragmentation that is too late. A suspended process may wake up after the maintenance window is over.
    if (clock.now() - tickMs <= lateMsMax) await dispatchTick({ kind: 'defrag', schedule }, tickMs, options);
  }
}
