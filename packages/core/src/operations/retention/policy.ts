/** Selects full snapshots to keep. One rule is enough to keep a snapshot. Hours, days and so on are calendar periods, not durations. */
export type RetentionRule =
  /** Keeps all full snapshots, and never deletes anything. */
  | { kind: 'always' }
  /** Keeps the newest `count` snapshots. They are ordered by their timeline and revision, so that a wrong clock has no effect. */
  | { kind: 'last'; count: number }
  /** Keeps the newest snapshot in each of the last `count` periods that have a snapshot. Weeks begin on Monday. */
  | { kind: 'each'; period: CalendarPeriod; count: number }
  /** Keeps the snapshots that are at most `durationMs` older than the newest backup. */
  | { kind: 'within'; durationMs: number }
  /**
   * Keeps hourly snapshots for today, daily ones for a week and weekly ones for a month, in UTC, like etcd-backup-restore (see
   * `exponential.ts`).
   */
  | { kind: 'exponential' };

export const CALENDAR_PERIODS = ['hour', 'day', 'week', 'month', 'year'] as const;
export type CalendarPeriod = (typeof CALENDAR_PERIODS)[number];

/** How long deltas outside the point-in-time window are kept. */
export const DELTA_RETENTIONS = ['with-base', 'newest-chain'] as const;
export type DeltaRetention = (typeof DELTA_RETENTIONS)[number];

export interface RetentionPolicy {
  rules: readonly RetentionRule[];
  /**
   * Which deltas are kept:
   * - `with-base`: a delta is kept as long as a kept full snapshot can use it, so every point in time since the oldest snapshot stays
   *   restorable.
   * - `newest-chain`: only the deltas after the newest full snapshot are kept. An older point in time is then restorable only if it is
   *   contained in a full snapshot.
   */
  deltaRetention: DeltaRetention;
  /** Every revision and time within this period stays restorable, regardless of the rules. 0 disables this point-in-time window. */
  windowMs: number;
  /** IANA name of the time zone for hours, days, weeks, months and years. */
  timeZone: string;
}

export const POLICY_NAMES = ['LimitBased', 'KeepAlways', 'Exponential', 'KeepRules'] as const;
export type PolicyName = (typeof POLICY_NAMES)[number];

/** A retention policy in the form in which users specify it, in flags or in a cluster spec. A count of 0 disables that rule. */
export interface PolicySettings {
  /** Default: `KeepRules` when one of the rules is given, otherwise `LimitBased`. */
  policy?: PolicyName;
  /** The number of full snapshots that the policy `LimitBased` keeps. */
  maxBackups: number;
  keepLast?: number;
  keepHourly?: number;
  keepDaily?: number;
  keepWeekly?: number;
  keepMonthly?: number;
  keepYearly?: number;
  keepWithinMs?: number;
  pointInTimeWindowMs?: number;
  /** The default is `newest-chain` if a point-in-time recovery window is set, and otherwise `with-base`. */
  deltaRetention?: DeltaRetention;
  timeZone?: string;
}

export function policyNameOf(settings: Omit<PolicySettings, 'maxBackups'>): PolicyName {
  return settings.policy ?? (keepRulesOf(settings).length > 0 ? 'KeepRules' : 'LimitBased');
}

/** Converts settings to a policy. The named policy and the rules are combined: a full snapshot stays when any of them keeps it. */
export function retentionPolicyOf(settings: PolicySettings): RetentionPolicy {
  const windowMs = settings.pointInTimeWindowMs ?? 0;
  return {
    rules: [...namedRules(policyNameOf(settings), settings.maxBackups), ...keepRulesOf(settings)],
    deltaRetention: settings.deltaRetention ?? (windowMs > 0 ? 'newest-chain' : 'with-base'),
    windowMs,
    timeZone: settings.timeZone ?? 'UTC',
  };
}

function namedRules(name: PolicyName, maxBackups: number): RetentionRule[] {
  switch (name) {
    case 'KeepAlways':
      return [{ kind: 'always' }];
    case 'LimitBased':
      return [{ kind: 'last', count: maxBackups }];
    case 'Exponential':
      return [{ kind: 'exponential' }];
    case 'KeepRules':
      return [];
  }
}

/** Converts only the `keep...` settings to rules. */
export function keepRulesOf(settings: Omit<PolicySettings, 'maxBackups'>): RetentionRule[] {
  const countsByPeriod: [CalendarPeriod, number | undefined][] = [
    ['hour', settings.keepHourly],
    ['day', settings.keepDaily],
    ['week', settings.keepWeekly],
    ['month', settings.keepMonthly],
    ['year', settings.keepYearly],
  ];
  const rules: RetentionRule[] = [];
  if ((settings.keepLast ?? 0) > 0) rules.push({ kind: 'last', count: settings.keepLast! });
  for (const [period, count = 0] of countsByPeriod) if (count > 0) rules.push({ kind: 'each', period, count });
  if ((settings.keepWithinMs ?? 0) > 0) rules.push({ kind: 'within', durationMs: settings.keepWithinMs! });
  return rules;
}

/** Describes a rule as the reason for keeping a snapshot, such as `among the newest 240 fulls`. */
export function describeRule(rule: RetentionRule): string {
  switch (rule.kind) {
    case 'always':
      return 'the policy keeps everything';
    case 'last':
      return rule.count === 1 ? 'the newest full' : `among the newest ${rule.count} fulls`;
    case 'each':
      return `the newest of its ${rule.period}, for ${rule.count} ${rule.period}${rule.count === 1 ? '' : 's'}`;
    case 'within':
      return `younger than ${describeDuration(rule.durationMs)}`;
    case 'exponential':
      return 'exponential';
  }
}

const UNITS: readonly [string, number][] = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
];

/** Formats a duration such as 90,000,000 ms as `1d1h`. */
export function describeDuration(durationMs: number): string {
  let rest = durationMs;
  let text = '';
  for (const [unit, unitMs] of UNITS) {
    const count = Math.floor(rest / unitMs);
    if (count > 0) text += `${count}${unit}`;
    rest -= count * unitMs;
  }
  return rest > 0 || text === '' ? `${text}${rest}ms` : text;
}
