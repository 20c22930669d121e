/** A schedule defines ticks independently of who asks when: schedulers with different clocks and start times name the same ticks. */
export interface Schedule {
  /** The first tick after `afterMs` (milliseconds since the epoch); undefined when there is none in sight. */
  next(afterMs: number): number | undefined;
  /** The newest tick at or before `atMs`; undefined when there is none in sight. */
  last(atMs: number): number | undefined;
}

/** A tick at each whole multiple of the period since the epoch. A function may change the period from tick to tick. */
export function periodSchedule(period: number | (() => number)): Schedule {
  const periodMs = (): number => {
    const ms = typeof period === 'number' ? period : period();
    if (!Number.isInteger(ms) || ms < 1) throw new RangeError(`A period of ${ms} ms`);
    return ms;
  };
  periodMs();
  return {
    next: (afterMs) => (Math.floor(afterMs / periodMs()) + 1) * periodMs(),
    last: (atMs) => Math.floor(atMs / periodMs()) * periodMs(),
  };
}

/**
 * The shortest whole fraction of a period that is at least `msMin`, so that each tick of the period is one of the fraction. A shorter
 * period stays as it is.
 */
export function partOfPeriod(periodMs: number, msMin: number): number {
  let parts = Math.max(1, Math.floor(periodMs / msMin));
  while (periodMs % parts !== 0) parts--;
  return periodMs / parts;
}

/** The newest tick in (after, at]: of several missed ones, only the newest matters. */
export function dueTick(schedule: Schedule, afterMs: number, atMs: number): number | undefined {
  const tick = schedule.last(atMs);
  return tick !== undefined && tick > afterMs ? tick : undefined;
}
