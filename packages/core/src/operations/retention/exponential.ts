import { Calendar } from './calendar.ts';

const HOUR_MS = 3_600_000;
const DAY_MS = 24 * HOUR_MS;
const WEEK_MS = 7 * DAY_MS;
/**
 * The age in days, counted from the end of today, up to which one snapshot per day is kept. Older snapshots are grouped into at most five
 * weeks, the last of which ends yesterday.
 */
const DAILY_DAYS = 8;
const WEEKLY_DAYS = 36;

/**
 * Selects the full snapshots that the policy `Exponential` of etcd-backup-restore keeps (its `RunGarbageCollector`), in UTC:
 *
 * - today: every snapshot of the current hour, and the last of each other hour;
 * - the seven days before: the last of each day;
 * - the five weeks that end yesterday: the last of each week;
 * - and the newest snapshot.
 *
 * The five weeks end yesterday, so their boundaries move every day. A snapshot that is the last of its week today is no longer the last
 * tomorrow, and is then deleted. As a result, etcd-backup-restore keeps no snapshot for longer than eight days if it runs continuously. To
 * keep a month of backups as intended, this function also keeps the last snapshot of each calendar week. A snapshot between 35 and 36 days
 * old may be kept a day longer than etcd-backup-restore would keep it.
 *
 * @param timesMs The times at which the snapshots were taken, in ascending order.
 * @returns the indexes of the snapshots to keep.
 */
export function exponentialKeeps(timesMs: readonly number[], nowMs: number): Set<number> {
  const kept = new Set<number>();
  const endOfDayMs = Math.floor(nowMs / DAY_MS) * DAY_MS + DAY_MS;
  const calendar = new Calendar('UTC');
  for (const [index, timeMs] of timesMs.entries()) {
    const nextMs = timesMs[index + 1];
    // Keep the newest snapshot, and any that is dated in the future.
    if (nextMs === undefined || timeMs > nowMs) {
      kept.add(index);
      continue;
    }
    const ageMs = endOfDayMs - timeMs;
    // A snapshot is the last of its period if the next snapshot is in another period.
    const isLastOf = (period: (ms: number) => number): boolean => period(timeMs) !== period(nextMs);
    const isLastOfCalendarWeek = isLastOf((ms) => calendar.numberOf(ms, 'week'));
    // Ages are counted back from midnight at the end of today, so an age of up to one day means that the snapshot was taken today.
    if (ageMs <= DAY_MS) {
      if (hourOf(timeMs) === hourOf(nowMs) || isLastOf(hourOf)) kept.add(index);
    } else if (ageMs <= DAILY_DAYS * DAY_MS) {
      if (isLastOf(dayOf)) kept.add(index);
    } else if (ageMs <= WEEKLY_DAYS * DAY_MS) {
      if (isLastOf((ms) => weeksBefore(ms, endOfDayMs - DAY_MS)) || isLastOfCalendarWeek) kept.add(index);
    }
  }
  return kept;
}

function hourOf(timeMs: number): number {
  return Math.floor(timeMs / HOUR_MS);
}

function dayOf(timeMs: number): number {
  return Math.floor(timeMs / DAY_MS);
}

/** Number of whole weeks before `endMs`. */
function weeksBefore(timeMs: number, endMs: number): number {
  return Math.floor((endMs - 1 - timeMs) / WEEK_MS);
}
