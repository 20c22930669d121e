import type { Clock } from '@etcd-ops/service-kit';
import { dueTick, type Schedule } from '@etcd-ops/service-kit/schedules';

/** Sleeps are split into pieces of this length, so that a changed clock is noticed. */
const SLEEP_MS_MAX = 20_000;
/**
 * A backward clock step of more than this is treated as a correction of the clock. The schedule then continues from the new time, instead
 * of waiting until the clock passes the last tick again.
 */
const CLOCK_STEP_MS = 120_000;

export interface TicksOptions {
  clock: Clock;
  signal: AbortSignal;
  /** The ticks up to this time are already done, and are not yielded. */
  afterMs: number;
  /** Returns the delay that is added to each tick. It is called anew for each tick, because the delay depends on the size of the fleet. */
  delayMs?: () => number;
  /** If true, ticks are repeated after any backward step of the clock. This is for work that does no harm when it is done twice. */
  mayRepeat?: boolean;
  /** Called when a tick is due, before it is yielded. */
  onDue?: () => void;
}

/**
 * Yields the ticks of a schedule as they become due. Several ticks may pass while the consumer is busy, the process is suspended or the
 * clock jumps. Only the newest of them is then yielded. The generator ends when the signal is aborted or the schedule has no more ticks.
 */
export async function* ticks(schedule: Schedule, options: TicksOptions): AsyncGenerator<number> {
  const { clock, signal, delayMs = () => 0, onDue } = options;
  let { afterMs } = options;
  while (!signal.aborted) {
    const nowMs = clock.now();
    if (nowMs < afterMs - (options.mayRepeat === true ? 0 : CLOCK_STEP_MS)) afterMs = nowMs;
    const due = dueTick(schedule, afterMs, nowMs - delayMs());
    if (due !== undefined) {
      afterMs = due;
      onDue?.();
      yield due;
      continue;
    }
    const next = schedule.next(afterMs);
    if (next === undefined) return;
    try {
      // Repeat the short sleeps in this inner loop. Returning to the outer loop after each sleep would repeat the costly search of the cron
      // schedule.
      for (let atMs = nowMs; ;) {
        await clock.sleep(Math.min(Math.max(next + delayMs() - atMs, 1), SLEEP_MS_MAX), signal);
        atMs = clock.now();
        // oxlint-disable-next-line etcd-ops/no-wall-clock-deadline -- A cron schedule follows the wall clock.
        if (atMs < nowMs || atMs >= next + delayMs()) break;
      }
    } catch {
      // A sleep fails only if the signal is aborted.
      return;
    }
  }
}
