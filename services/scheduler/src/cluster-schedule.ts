import type { DestinationSpec, LastDone } from '@etcd-ops/bus';
import { isEtcdOpsError } from '@etcd-ops/core';
import { retry, whenAborted } from '@etcd-ops/service-kit';
import { DISPATCHED_KINDS } from './dispatched-kinds.ts';
import { copyIsDue, decideAtStart, dueDelta, gcIsDue, leavesWork, mergeIsDue } from './decisions.ts';
import { jitterMs } from './jitter.ts';
import { DISPATCH_DEADLINE_MS_MAX, dispatchTick, kindTicks } from './kind-ticks.ts';
import { dueTick, parseSchedule, partOfPeriod, periodSchedule, type Schedule } from '@etcd-ops/service-kit/schedules';
import { ticks } from './ticks.ts';
import type { ClusterScheduleOptions } from './cluster-schedule-options.ts';

/** Minimum delay before a garbage collection retries what it had to leave, if the grace period is shorter. */
const GC_AGAIN_MS_MIN = 60_000;
/** Interval between checks of streams over the whole fleet; shorter if the delta periods require it. */
const POLL_SPACING_MS = 10;

/** Requests the tasks of one cluster until the signal is aborted: fulls, deltas, proofs and maintenance. */
export async function runClusterSchedule(options: ClusterScheduleOptions): Promise<void> {
  const stop = new AbortController();
  const onAbort = (): void => stop.abort(options.signal.reason);
  options.signal.addEventListener('abort', onAbort, { once: true });
  if (options.signal.aborted) onAbort();
  // Removes the ticks that an earlier spec had scheduled.
  for (const kind of DISPATCHED_KINDS) options.gauges.nextTick.set({ cluster: options.spec.name, kind }, 0);
  const loops = [fulls, deltas, garbageCollections, defragmentations, proofs, merges, witnesses, copies].map(
    async (loop) => {
      try {
        await loop({ ...options, signal: stop.signal });
      } catch (error) {
        if (stop.signal.aborted && isEtcdOpsError(error, 'CANCELLED')) return;
        // An invalid schedule must not stop the others; the next spec may correct it.
        if (isEtcdOpsError(error, 'CONFIG_INVALID')) {
          return options.logger.error({ error }, 'A schedule is invalid');
        }
        stop.abort(error);
        throw error;
      }
    },
  );
  try {
    await Promise.all(loops);
    // Without any schedule, the spec still has to be held.
    await whenAborted(stop.signal);
  } finally {
    options.signal.removeEventListener('abort', onAbort);
    await Promise.allSettled(loops);
  }
}

async function fulls(options: ClusterScheduleOptions): Promise<void> {
  const { spec } = options;
  const schedule = parseSchedule(spec.snapshots.schedule, spec.timezone);
  const afterMs = await startOfFulls(schedule, options);
  for await (const tickMs of kindTicks('full', schedule, afterMs, options)) {
    await dispatchTick('full', 'schedule', tickMs, schedule, options);
  }
}

/** Decides what to do about missed ticks, and returns the time up to which all ticks are settled. */
async function startOfFulls(schedule: Schedule, options: ClusterScheduleOptions): Promise<number> {
  const { spec, port, dispatcher, clock, signal, logger } = options;
  if (options.managedUntilMs !== undefined) return options.managedUntilMs;
  const last = await retry(() => port.lastDone('full', spec.name), {
    signal,
    clock,
    onRetry: ({ error, delayMs }) =>
      logger.warn({ error, delayMs }, 'Waiting for the record of the last full snapshot'),
  });
  const nowMs = clock.now();
  const decision = decideAtStart({ lastTickMs: schedule.last(nowMs), lastFullMs: settledMs(last) });
  if (decision.kind === 'dispatch') {
    const { cause, tickMs } = decision;
    await dispatcher.dispatch(
      { kind: 'full', cluster: spec.name, cause, tickMs, deadlineMs: DISPATCH_DEADLINE_MS_MAX },
      signal,
    );
  }
  return nowMs;
}

/** The time up to which fulls are settled: the end of the last success; after a failure, the newest successful tick. */
function settledMs(last: LastDone | undefined): number | undefined {
  if (last === undefined) return undefined;
  if (last.ok) return Date.parse(last.finishedAt);
  return last.tick === undefined ? undefined : Date.parse(last.tick);
}

async function deltas(options: ClusterScheduleOptions): Promise<void> {
  const { spec, settings, port, dispatcher, gauges, clock, signal, logger } = options;
  const { deltaPeriodMs, deltaBytesMax } = spec.snapshots;
  if (deltaPeriodMs === 0) return;
  const period = periodSchedule(deltaPeriodMs);
  // Computed for each check, because a fleet is registered cluster by cluster.
  const pollMs = (): number =>
    partOfPeriod(deltaPeriodMs, Math.max(settings.schedulerBytesCheckMs, options.fleetSize() * POLL_SPACING_MS));
  const jitter = (): number =>
    jitterMs(spec.name, { clusters: options.fleetSize(), jitterMsMax: deltaPeriodMs, periodMs: deltaPeriodMs });
  let afterMs = clock.now();
  let failing = false;
  /** Stream sequence up to which a delta was requested. */
  let askedTo: number | undefined;
  for await (const pollAtMs of ticks(periodSchedule(pollMs), { clock, signal, afterMs, delayMs: jitter })) {
    const tickMs = dueTick(period, afterMs, pollAtMs);
    gauges.nextTick.set({ cluster: spec.name, kind: 'delta' }, (period.next(pollAtMs) ?? 0) / 1_000);
    try {
      const state = await port.streamState(spec.name);
      const cause = dueDelta(state, { periodIsOver: tickMs !== undefined, bytesMax: deltaBytesMax });
      const { headSequence: cutSequence } = state;
      // Messages after the last request are new. Only if the head has not moved must the record be read.
      const hasMoved = askedTo !== undefined && cutSequence > askedTo;
      const isIdle = cause === undefined || (!hasMoved && (await port.isRecorded(spec.name, state)));
      if (failing) logger.info('The state of the event stream is readable again');
      failing = false;
      if (tickMs !== undefined) afterMs = tickMs;
      if (isIdle) continue;
      askedTo = cutSequence;
      const order = {
        kind: 'delta' as const,
        cluster: spec.name,
        cause,
        cutSequence,
        occasion: `sequence-${cutSequence}`,
        deadlineMs: 0,
      };
      await dispatcher.dispatch({ ...order, tickMs }, signal);
    } catch (error) {
      if (isEtcdOpsError(error, 'CANCELLED')) throw error;
      // An outage is logged once, not every second; the tick stays due.
      if (!failing) {
        logger.warn({ error }, 'Could not read the state of the event stream; no deltas are scheduled meanwhile');
      }
      failing = true;
    }
  }
}

async function garbageCollections(options: ClusterScheduleOptions): Promise<void> {
  const { spec, settings, port, clock, logger } = options;
  const schedule = periodSchedule(spec.retention.gcPeriodMs);
  for await (const tickMs of kindTicks('gc', schedule, clock.now(), options)) {
    try {
      const [full, gc] = await Promise.all([port.lastDone('full', spec.name), port.lastDone('gc', spec.name)]);
      const lastFullMs = full?.ok === true ? Date.parse(full.finishedAt) : undefined;
      const lastGcMs = gc === undefined ? undefined : Date.parse(gc.finishedAt);
      const leftWork = gc !== undefined && leavesWork(gc);
      const leftAgainMs = Math.max(GC_AGAIN_MS_MIN, spec.retention.graceMs);
      const periods = { restsEveryMs: settings.schedulerGcRestsEveryMs, leftAgainMs };
      if (!gcIsDue({ lastFullMs, lastGcMs, leftWork }, { nowMs: clock.now(), ...periods })) continue;
    } catch (error) {
      logger.warn({ error }, 'Could not determine whether garbage collection is due');
      continue;
    }
    await dispatchTick('gc', 'schedule', tickMs, schedule, options);
  }
}

async function defragmentations(options: ClusterScheduleOptions): Promise<void> {
  const { spec, clock } = options;
  if (!spec.defrag.enabled) return;
  const schedule = parseSchedule(spec.defrag.schedule, spec.timezone);
  const afterMs = options.managedUntilMs ?? clock.now();
  for await (const tickMs of kindTicks('defrag', schedule, afterMs, options)) {
    await dispatchTick('defrag', 'schedule', tickMs, schedule, options);
  }
}

/** Proofs that were missed while no scheduler ran are made up for once. */
async function proofs(options: ClusterScheduleOptions): Promise<void> {
  const { spec } = options;
  if (!spec.proof.enabled) return;
  const schedule = parseSchedule(spec.proof.schedule, spec.timezone);
  const afterMs = options.managedUntilMs ?? (await startOfProofs(schedule, options));
  for await (const tickMs of kindTicks('verify', schedule, afterMs, options)) {
    await dispatchTick('verify', 'schedule', tickMs, schedule, options);
  }
}

/** The time up to which proofs are settled: the newest tick if one succeeded since, else the one before it. */
async function startOfProofs(
  schedule: Schedule,
  { spec, port, clock, signal, logger }: ClusterScheduleOptions,
): Promise<number> {
  const last = await retry(() => port.lastDone('verify', spec.name), {
    signal,
    clock,
    onRetry: ({ error, delayMs }) => logger.warn({ error, delayMs }, 'Waiting for the record of the last proof'),
  });
  const nowMs = clock.now();
  const tickMs = schedule.last(nowMs);
  const isMissed = last?.tick !== undefined && tickMs !== undefined && Date.parse(last.tick) < tickMs;
  return isMissed ? tickMs - 1 : nowMs;
}

async function merges(options: ClusterScheduleOptions): Promise<void> {
  const { spec, settings, port, clock, logger } = options;
  const { enabled, periodMs, windowsMs, settleMs } = spec.merging;
  if (!enabled || spec.snapshots.deltaPeriodMs === 0) return;
  const schedule = periodSchedule(periodMs);
  const afterMs = options.managedUntilMs ?? clock.now();
  for await (const tickMs of kindTicks('merge', schedule, afterMs, options)) {
    try {
      const [full, delta, lastMerge] = await Promise.all(
        (['full', 'delta', 'merge'] as const).map((kind) => port.lastDone(kind, spec.name)),
      );
      const stored = [full, delta].flatMap((done) => (done === undefined ? [] : [Date.parse(done.finishedAt)]));
      const lastStoredMs = stored.length === 0 ? undefined : Math.max(...stored);
      const windows = { windowsMs, settleMs, restsEveryMs: settings.schedulerGcRestsEveryMs };
      if (!mergeIsDue({ lastStoredMs, lastMerge }, { nowMs: clock.now(), ...windows })) continue;
    } catch (error) {
      logger.warn({ error }, 'Could not determine whether a merge is due');
      continue;
    }
    await dispatchTick('merge', 'schedule', tickMs, schedule, options);
  }
}

/** Each of these tasks also compacts the history that the cluster does not keep. */
async function witnesses(options: ClusterScheduleOptions): Promise<void> {
  const { spec, clock } = options;
  if (spec.proof.witnesses === 'off' && spec.compaction === undefined) return;
  const schedule = periodSchedule(spec.proof.witnessPeriodMs);
  const afterMs = options.managedUntilMs ?? clock.now();
  for await (const tickMs of kindTicks('witness', schedule, afterMs, options)) {
    await dispatchTick('witness', 'schedule', tickMs, schedule, options);
  }
}

/** Each destination separately: one that is down does not delay the others. */
async function copies(options: ClusterScheduleOptions): Promise<void> {
  const { destinations = [] } = options.spec;
  await Promise.all(destinations.map(async (destination) => await copiesInto(destination, options)));
}

async function copiesInto(destination: DestinationSpec, options: ClusterScheduleOptions): Promise<void> {
  const { spec, settings, port, clock, logger } = options;
  const schedule = periodSchedule(destination.periodMs);
  for await (const tickMs of kindTicks('copy', schedule, clock.now(), options)) {
    try {
      const [full, delta, merge, lastCopy] = await Promise.all([
        ...(['full', 'delta', 'merge'] as const).map((kind) => port.lastDone(kind, spec.name)),
        port.lastDone('copy', spec.name, destination.name),
      ]);
      const state = { lastFullMs: settledMs(full), lastDeltaMs: endOf(delta), lastMergeMs: endOf(merge), lastCopy };
      const leftAgainMs = Math.max(GC_AGAIN_MS_MIN, destination.retention.graceMs);
      const periods = { restsEveryMs: settings.schedulerGcRestsEveryMs, leftAgainMs };
      if (!copyIsDue(state, { nowMs: clock.now(), ...periods })) continue;
    } catch (error) {
      logger.warn({ error, destination: destination.name }, 'Could not determine whether a copy is due');
      continue;
    }
    await dispatchTick('copy', 'schedule', tickMs, schedule, options, destination.name);
  }
}

/** When a task last succeeded and changed something. */
function endOf(done: LastDone | undefined): number | undefined {
  return done?.ok === true && done.summary['merged'] !== 0 ? Date.parse(done.finishedAt) : undefined;
}
