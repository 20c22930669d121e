/** A series of ticks: the times at which work is due. Ticks do not depend on when a process started, so all schedulers agree on them. */
export interface Schedule {
  /**
   * Returns the first scheduled time after `afterMs` (milliseconds since the epoch). The search covers a limited period, and returns
   * undefined if it finds none.
   */
  next(afterMs: number): number | undefined;
  /** Returns the latest scheduled time at or before `atMs`. The search covers a limited period, and returns undefined if it finds none. */
  last(atMs: number): number | undefined;
}

/**
 * Returns a schedule that is due at each whole multiple of the period since the epoch. If `period` is a function, the period may change
 * from one run to the next.
 */
export function periodSchedule(period: number | (() => number)): Schedule {
  const periodMs = (): number => {
    const ms = typeof period === 'number' ? period : period();
    if (!Number.isInteger(ms) || ms < 1) {
      throw new RangeError(`A period must be a positive whole number of milliseconds, not ${ms}`);
    }
    return ms;
  };
  // This call throws at once if the period is invalid.
  periodMs();
  return {
    next: (afterMs) => (Math.floor(afterMs / periodMs()) + 1) * periodMs(),
    last: (atMs) => Math.floor(atMs / periodMs()) * periodMs(),
  };
}

/**
 * Returns the smallest divisor of `periodMs` that is at least `msMin`. For example, it returns 15 s for a period of 60 s and a minimum of
 * 14 s. A schedule with the returned interval then includes every scheduled time of the original period. A period below `msMin` is returned
 * unchanged.
 */
export function partOfPeriod(periodMs: number, msMin: number): number {
  let parts = Math.max(1, Math.floor(periodMs / msMin));
  while (periodMs % parts !== 0) parts--;
  return periodMs / parts;
}

/** Returns the latest tick in (after, at]. If several ticks were missed, only the latest matters. */
export function dueTick(schedule: Schedule, afterMs: number, atMs: number): number | undefined {
  const tick = schedule.last(atMs);
  return tick !== undefined && tick > afterMs ? tick : undefined;
}

/** The mean is taken from at most this many ticks, within about a year of whole weeks. */
const MEAN_SAMPLE = { ticksMax: 500, spanMsMax: 364 * 86_400_000 };

/**
 * Returns the mean time between upcoming scheduled runs. Nights and weekends without a run count towards the mean. Returns 0 if no run is
 * scheduled.
 */
export function meanIntervalMs(schedule: Schedule, afterMs: number): number {
  const ticks: number[] = [];
  const spanMs = (): number => ticks.at(-1)! - ticks[0]!;
  for (let tick = schedule.next(afterMs); tick !== undefined; tick = schedule.next(tick)) {
    ticks.push(tick);
    if (ticks.length > MEAN_SAMPLE.ticksMax || spanMs() >= MEAN_SAMPLE.spanMsMax) break;
  }
  return ticks.length < 2 ? 0 : spanMs() / (ticks.length - 1);
}
