// Compares retention policies. Two rules of the same kind are compared by how much each keeps. Rules of different kinds, such as "the
// newest 7 full snapshots" and "one per day for 30 days", can be compared only for a given backup schedule. That comparison uses the age of
// the oldest snapshot that each rule keeps, and the time between the kept snapshots.
import { isDeepStrictEqual } from 'node:util';
import { clusterSpecSchema, type ClusterSpec } from '@etcd-ops/bus';
import { policyNameOf, retentionPolicyOf, type RetentionPolicy, type RetentionRule } from '@etcd-ops/core';
import { parseSchedule } from './schedules/parse-schedule.ts';
import { meanIntervalMs } from './schedules/schedule.ts';

type Retention = ClusterSpec['retention'];

const DAY_MS = 86_400_000;
const PERIOD_MS = { hour: DAY_MS / 24, day: DAY_MS, week: 7 * DAY_MS, month: 30 * DAY_MS, year: 365 * DAY_MS };

/** The existing backups were taken with the schedule `before`, and future backups are taken with the schedule `now`. */
export interface Schedules {
  before: ClusterSpec['snapshots'];
  now: ClusterSpec['snapshots'];
}

/** What a rule keeps: one restorable state every `stepMs`, back to the age `reachMs`. A `stepMs` of 0 keeps every revision. */
interface Span {
  stepMs: number;
  reachMs: number;
}

export function isSameRetention(left: Retention, right: Retention): boolean {
  return isDeepStrictEqual(retentionPolicyOf(left), retentionPolicyOf(right));
}

/**
 * Returns whether a retention policy may delete backups that an earlier policy kept.
 * - Without `schedules`, each rule of the earlier policy must be covered by a rule of the same kind.
 * - With `windowReplacesCount`, a longer point-in-time window may replace a rule that keeps a number of full snapshots. This option is on
 *   by default if the earlier policy is the default policy. The user may never have chosen that policy, because a one-off backup records it
 *   automatically.
 * - With `ignoresCount`, a rule that keeps a number of full snapshots cannot replace any other rule. On-demand backups also count towards
 *   that number, so it guarantees no particular period.
 */
export function isShorter(
  retention: Retention,
  earlier: Retention,
  {
    schedules,
    windowReplacesCount = isSameRetention(earlier, clusterSpecSchema.shape.retention.parse({})),
    ignoresCount = false,
  }: { schedules?: Schedules; windowReplacesCount?: boolean; ignoresCount?: boolean } = {},
): boolean {
  const now = retentionPolicyOf(retention);
  const before = retentionPolicyOf(earlier);
  if (now.rules.some(({ kind }) => kind === 'always')) return false;
  // First compare rules of the same kind, which needs no schedule.
  const isCountReplaced = windowReplacesCount && now.windowMs > before.windowMs;
  const lostRules = before.rules.filter(
    (rule) => !now.rules.some((one) => covers(one, rule)) && !(isCountReplaced && rule.kind === 'last'),
  );
  // `with-base` keeps the deltas of every kept full snapshot. Without it, each rule keeps only the snapshots themselves.
  const losesDeltas = !isCountReplaced && before.deltaRetention === 'with-base' && now.deltaRetention !== 'with-base';
  if (lostRules.length === 0 && !losesDeltas && now.windowMs >= before.windowMs) return false;
  if (schedules === undefined) return true;
  // Something has no match of its own kind, but rules of other kinds may keep the same backups under these schedules.
  const rules = now.rules.filter(({ kind }) => !ignoresCount || kind !== 'last');
  const rulesToCover = losesDeltas ? before.rules : lostRules;
  return !reachesAsFar({ ...now, rules }, { ...before, rules: rulesToCover }, schedules);
}

/**
 * Returns rules that reach as far back under the new schedule as `retention` did under the old one. With more frequent full snapshots, a
 * number of snapshots covers less time, so an hourly or daily rule is added for that time.
 */
export function withSameReach(retention: Retention, schedules: Schedules): Retention {
  const { rules, windowMs } = retentionPolicyOf(retention);
  const intervalMs = intervalOf(schedules.before);
  const count = Math.max(0, ...rules.map((rule) => (rule.kind === 'last' ? rule.count : 0)));
  const isCovered = Math.max(windowMs, retention.keepWithinMs ?? 0) >= (count - 1) * intervalMs;
  if (isCovered || intervalOf(schedules.now) >= intervalMs) return retention;
  const [field, periodMs] =
    intervalMs < DAY_MS ? (['keepHourly', PERIOD_MS.hour] as const) : (['keepDaily', DAY_MS] as const);
  const periods = Math.max(retention[field] ?? 0, Math.ceil((count * intervalMs) / periodMs));
  const extended = { ...retention, policy: policyNameOf(retention), [field]: periods };
  // A time that no rule can express is covered by keeping everything.
  return clusterSpecSchema.shape.retention.safeParse(extended).data ?? { ...retention, policy: 'KeepAlways' };
}

function covers(rule: RetentionRule, other: RetentionRule): boolean {
  if (rule.kind === 'last' && other.kind === 'last') return rule.count >= other.count;
  if (rule.kind === 'each' && other.kind === 'each') return rule.period === other.period && rule.count >= other.count;
  if (rule.kind === 'within' && other.kind === 'within') return rule.durationMs >= other.durationMs;
  return rule.kind === other.kind;
}

/** Returns whether each span that `before` kept lies within a span of `now` that reaches at least as far back, in steps no larger. */
function reachesAsFar(now: RetentionPolicy, before: RetentionPolicy, schedules: Schedules): boolean {
  const intervalMs = intervalOf(schedules.before);
  // Use the shorter of the two snapshot intervals. With more frequent full snapshots, the same number of snapshots covers less time.
  const shorterIntervalMs = Math.min(intervalMs, intervalOf(schedules.now));
  // An interval of 0 means that a schedule is unknown, so the policies cannot be compared.
  if (shorterIntervalMs === 0) return false;
  const hasDeltas = schedules.before.deltaPeriodMs > 0;
  const spansOf = ({ rules, windowMs, deltaRetention }: RetentionPolicy, ofRule: (rule: RetentionRule) => Span[]) => [
    { stepMs: 0, reachMs: windowMs },
    ...rules
      .flatMap(ofRule)
      .map((span) => (hasDeltas && deltaRetention === 'with-base' ? { ...span, stepMs: 0 } : span)),
  ];
  // To be safe, the least that the new policy keeps is compared with the most that the earlier policy kept.
  const kept = spansOf(now, (rule) => spansOfRule(rule, shorterIntervalMs, 'least'));
  return spansOf(before, (rule) => spansOfRule(rule, intervalMs, 'most')).every(({ stepMs, reachMs }) =>
    kept.some((one) => one.stepMs <= stepMs && one.reachMs >= reachMs),
  );
}

/**
 * Returns the spans of time that a rule keeps restorable. For a calendar rule, such as "one per day", the span is shortest at the start of
 * a period and longest at its end. `bound` selects which of the two is returned.
 */
function spansOfRule(rule: RetentionRule, intervalMs: number, bound: 'least' | 'most'): Span[] {
  const spanOfPeriods = (periodMs: number, count: number): Span => {
    const stepMs = Math.max(periodMs, intervalMs);
    // `count` states span `count - 1` steps. At the start of a period, the two newest states are close together, so one more step is lost.
    const stepsLost = bound === 'least' && periodMs > intervalMs ? 2 : 1;
    return { stepMs, reachMs: (count - stepsLost) * stepMs };
  };
  switch (rule.kind) {
    case 'always':
      return [{ stepMs: 0, reachMs: Infinity }];
    case 'last':
      return [spanOfPeriods(intervalMs, rule.count)];
    case 'each':
      return [spanOfPeriods(PERIOD_MS[rule.period], rule.count)];
    case 'within':
      return [{ stepMs: intervalMs, reachMs: rule.durationMs }];
    case 'exponential':
      // These are the ages, in days, of the snapshots that the exponential retention policy keeps (see `exponentialKeeps`).
      return [
        { periodMs: PERIOD_MS.hour, least: 0, most: 1 },
        { periodMs: PERIOD_MS.day, least: 6, most: 8 },
        { periodMs: PERIOD_MS.week, least: 28, most: 36 },
      ].map((days) => ({ stepMs: Math.max(days.periodMs, intervalMs), reachMs: days[bound] * DAY_MS }));
  }
}

/**
 * Returns the mean interval between the runs of a schedule. Returns 0 for a schedule that only a newer version of etcd-ops can parse. The
 * calculation uses UTC and a fixed start date, so that the result depends on neither daylight saving time nor today's date.
 */
function intervalOf({ schedule }: ClusterSpec['snapshots']): number {
  try {
    return meanIntervalMs(parseSchedule(schedule, 'UTC'), Date.UTC(2025, 0));
  } catch {
    return 0;
  }
}
