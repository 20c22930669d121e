import type { DispatchOutcome, DispatchedKind } from '@etcd-ops/bus';
import type { ClusterScheduleOptions } from './cluster-schedule-options.ts';
import type { RecurringJob } from './recurring-jobs.ts';
import { jitterMs } from './jitter.ts';
import type { Schedule } from '@etcd-ops/service-kit/schedules';
import { ticks } from './ticks.ts';

/** How long the scheduler tries to queue a scheduled task while NATS is unreachable. After that, the task is treated as missed. */
export const DISPATCH_DEADLINE_MS_MAX = 600_000;

/** Yields the ticks of one task kind as they become due, and exposes the next one as a metric. */
export function kindTicks(
  kind: DispatchedKind,
  schedule: Schedule,
  afterMs: number,
  options: ClusterScheduleOptions,
): AsyncGenerator<number> {
  const { spec, gauges, clock, signal } = options;
  const exposeNextTick = (): void =>
    gauges.nextTick.set({ cluster: spec.name, kind }, (schedule.next(clock.now()) ?? 0) / 1_000);
  exposeNextTick();
  return ticks(schedule, {
    clock,
    signal,
    afterMs,
    delayMs: createJitter(kind, schedule, options),
    onDue: exposeNextTick,
  });
}

/** Queues the task for one tick. If queueing fails, it is retried, but not beyond the next tick. */
export async function dispatchTick(
  { kind, schedule, destination }: RecurringJob,
  tickMs: number,
  { spec, dispatcher, clock, signal }: ClusterScheduleOptions,
): Promise<DispatchOutcome | 'failed'> {
  const untilNextMs = (schedule.next(tickMs) ?? Infinity) - clock.now();
  const deadlineMs = Math.max(0, Math.min(untilNextMs, DISPATCH_DEADLINE_MS_MAX));
  return await dispatcher.dispatch(
    { kind, cluster: spec.name, cause: 'schedule', tickMs, deadlineMs, destination },
    signal,
  );
}

/**
 * Returns a function that gives the delay between a tick and the request of this cluster's task. The delay keeps the clusters of a fleet
 * from all starting their tasks at once.
 */
export function createJitter(kind: DispatchedKind, schedule: Schedule, options: ClusterScheduleOptions): () => number {
  const { spec, settings, clock, fleetSize } = options;
  const next = schedule.next(clock.now());
  const afterNext = next === undefined ? undefined : schedule.next(next);
  const periodMs = next === undefined || afterNext === undefined ? Infinity : afterNext - next;
  // A `witness` task records etcd's HashKV for later verification. It is not urgent, so its jitter is limited only by its period.
  const jitterMsMax = kind === 'witness' ? periodMs : settings.schedulerJitterMsMax;
  return () => jitterMs(spec.name, { clusters: fleetSize(), jitterMsMax, periodMs });
}
