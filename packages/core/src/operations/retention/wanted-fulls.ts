import { Calendar } from './calendar.ts';
import { exponentialKeeps } from './exponential.ts';
import { describeRule, type RetentionPolicy, type RetentionRule } from './policy.ts';

interface DatedFull {
  key: string;
  /** The time at which the cluster had the state of this snapshot. */
  reachedMs: number;
}

/** The reference times against which a retention plan evaluates its rules. */
export interface RetentionClock {
  /** The current time, by the clock of the host that makes the retention plan. */
  nowMs: number;
  /** The time from which the ages of backups are measured, which is the time of the newest backup. */
  agingMs: number;
  /**
   * The time that the hourly, daily and other calendar rules treat as the present. It is the earlier of two times: `nowMs`, and one day
   * after the newest backup.
   */
  calendarMs: number;
}

/**
 * Selects the full snapshots that the rules of a policy keep, each with the reason from the first matching rule. For rules that depend on
 * time, a snapshot that is dated in the future is kept but not counted, so that one wrong clock cannot displace correct snapshots.
 * @param fulls The snapshots of all timelines, sorted by timeline, revision and time, as in an inventory.
 */
export function wantedFulls(
  fulls: readonly DatedFull[],
  policy: RetentionPolicy,
  clock: RetentionClock,
): Map<string, string> {
  const wanted = new Map<string, string>();
  const calendar = new Calendar(policy.timeZone);
  const byTime = fulls.toSorted((left, right) => left.reachedMs - right.reachedMs);
  for (const rule of policy.rules) {
    const reason = describeRule(rule);
    for (const { key } of chosenBy(rule, { fulls, byTime, calendar, clock })) {
      if (!wanted.has(key)) wanted.set(key, reason);
    }
  }
  if (policy.rules.some(({ kind }) => kind !== 'last' && kind !== 'always')) {
    for (const full of byTime) {
      const { key } = full;
      const isAhead = full.reachedMs > clock.nowMs;
      if (isAhead && !wanted.has(key)) wanted.set(key, 'its time is in the future: a clock is wrong');
    }
  }
  return wanted;
}

interface Candidates {
  fulls: readonly DatedFull[];
  byTime: readonly DatedFull[];
  calendar: Calendar;
  clock: RetentionClock;
}

function chosenBy(rule: RetentionRule, { fulls, byTime, calendar, clock }: Candidates): readonly DatedFull[] {
  switch (rule.kind) {
    case 'always':
      return fulls;
    case 'last':
      return fulls.slice(-Math.max(1, rule.count));
    case 'within':
      return byTime.filter((full) => clock.agingMs - full.reachedMs <= rule.durationMs);
    case 'each': {
      const newest = new Map<number, DatedFull>();
      for (const full of byTime) {
        const { reachedMs } = full;
        if (reachedMs <= clock.nowMs) newest.set(calendar.numberOf(reachedMs, rule.period), full);
      }
      // The last entries of the map are the newest periods, because the map was filled from oldest to newest.
      return [...newest.values()].slice(-rule.count);
    }
    case 'exponential': {
      const taken = byTime.filter((full) => full.reachedMs <= clock.nowMs);
      const timesMs = taken.map(({ reachedMs }) => reachedMs);
      const kept = exponentialKeeps(timesMs, clock.calendarMs);
      return taken.filter((_, index) => kept.has(index));
    }
  }
}
