import type { StatusAnswer } from '@etcd-ops/bus';
import { parseSchedule } from './parse-schedule.ts';
import { periodSchedule } from './schedule.ts';

type Schedules = NonNullable<StatusAnswer['clusters'][number]['schedules']>;

/** The next due time of each kind of work, in RFC 3339 format. A field is absent if that kind is disabled. */
export interface NextTicks {
  full?: string;
  delta?: string;
  gc?: string;
  defrag?: string;
}

/**
 * Returns when each kind of work is due next. The times are computed from the schedule alone, without a request to the daemon, so they are
 * approximate. Work starts earlier if the event stream is full, or if many deltas have accumulated since the last full snapshot. It may
 * start slightly later in a large fleet, and is skipped when there is nothing to do.
 */
export function nextTicks({ timezone, full, deltaPeriodMs, gcPeriodMs, defrag }: Schedules, nowMs: number): NextTicks {
  const ticks = {
    full: parseSchedule(full, timezone).next(nowMs),
    delta: deltaPeriodMs === 0 ? undefined : periodSchedule(deltaPeriodMs).next(nowMs),
    gc: periodSchedule(gcPeriodMs).next(nowMs),
    defrag: defrag === undefined ? undefined : parseSchedule(defrag, timezone).next(nowMs),
  };
  return Object.fromEntries(
    Object.entries(ticks).flatMap(([kind, ms]) => (ms === undefined ? [] : [[kind, new Date(ms).toISOString()]])),
  );
}
