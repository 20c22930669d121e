import type { StatusAnswer } from '@etcd-ops/bus';
import { parseSchedule } from './parse-schedule.ts';
import { periodSchedule } from './schedule.ts';

type Schedules = NonNullable<StatusAnswer['clusters'][number]['schedules']>;

/** RFC 3339; absent for a disabled kind. */
export interface NextTicks {
  full?: string;
  delta?: string;
  gc?: string;
  defrag?: string;
}

/**
 * Returns when each kind of work is due next. The times follow from the schedule alone, without a request to the daemon. Work may start
 * earlier (a full stream, a long chain), a little later in a large fleet, or not at all when there is nothing to do.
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
