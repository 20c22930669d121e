/** A rule for keeping fulls. Each rule keeps its own, and a full stays when any rule keeps it. Periods follow the calendar. */
export type RetentionRule =
  /** Keeps all fulls; nothing at all is ever removed. */
  | { kind: 'always' }
  /** Keeps this many of the newest, by timeline and revision: independent of any clock. */
  | { kind: 'last'; count: number }
  /** Keeps the newest full of each of the newest `count` hours, days, ... that have any. Weeks begin on Monday. */
  | { kind: 'each'; period: CalendarPeriod; count: number }
  /** Keeps those that are at most this much older than the newest backup. */
  | { kind: 'within'; durationMs: number }
  /** Thins out like etcd-backup-restore: hours of today, days of a week, weeks of a month (`exponential.ts`); in UTC. */
  | { kind: 'exponential' };

export const CALENDAR_PERIODS = ['hour', 'day', 'week', 'month', 'year'] as const;
export type CalendarPeriod = (typeof CALENDAR_PERIODS)[number];

/** How long deltas outside the point-in-time window are kept. */
export const DELTA_RETENTIONS = ['with-base', 'newest-chain'] as const;
export type DeltaRetention = (typeof DELTA_RETENTIONS)[number];

export interface RetentionPolicy {
  rules: readonly RetentionRule[];
  /**
   * `with-base`: a delta is kept as long as a kept full can use it, so every moment since the oldest kept full stays restorable.
   * `newest-chain`: only the newest full keeps its deltas, so older moments are restorable only where a full covers them.
   */
  deltaRetention: DeltaRetention;
  /** Every revision and every moment younger than this stays restorable, whatever the rules say. 0: no window. */
  windowMs: number;
  /** IANA name of the time zone for hours, days, weeks, months and years. */
  timeZone: string;
}

export const POLICY_NAMES = ['LimitBased', 'KeepAlways', 'Exponential', 'KeepRules'] as const;
export type PolicyName = (typeof POLICY_NAMES)[number];

/** A policy as users write it: in flags and cluster specs. A count of 0 means no rule. */
export interface PolicySettings {
  /** Default: `KeepRules` when one of the rules is given, otherwise `LimitBased`. */
  policy?: PolicyName;
  /** For LimitBased. */
  maxBackups: number;
  keepLast?: number;
  keepHourly?: number;
  keepDaily?: number;
  keepWeekly?: number;
  keepMonthly?: number;
  keepYearly?: number;
  keepWithinMs?: number;
  pointInTimeWindowMs?: number;
  /** Default: `newest-chain` with a window, otherwise `with-base`. */
  deltaRetention?: DeltaRetention;
  timeZone?: string;
}

/** Returns the name of the policy that the settings select. */
export function policyNameOf(settings: Omit<PolicySettings, 'maxBackups'>): PolicyName {
  return settings.policy ?? (keepRulesOf(settings).length > 0 ? 'KeepRules' : 'LimitBased');
}

/** Converts settings to a policy. The named policy and the rules are combined: a full stays when any of them keeps it. */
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
  const each: [CalendarPeriod, number | undefined][] = [
    ['hour', settings.keepHourly],
    ['day', settings.keepDaily],
    ['week', settings.keepWeekly],
    ['month', settings.keepMonthly],
    ['year', settings.keepYearly],
  ];
  const rules: RetentionRule[] = [];
  if ((settings.keepLast ?? 0) > 0) rules.push({ kind: 'last', count: settings.keepLast! });
  for (const [period, count = 0] of each) if (count > 0) rules.push({ kind: 'each', period, count });
  if ((settings.keepWithinMs ?? 0) > 0) rules.push({ kind: 'within', durationMs: settings.keepWithinMs! });
  return rules;
}

/** Names a rule in a reason: `the newest 240 fulls`, `the newest full of each of 7 days`. */
export function describeRule(rule: RetentionRule): string {
  switch (rule.kind) {
    case 'always':
      return 'the policy keeps everything';
    case 'last':
      return rule.count === 1 ? 'the newest full snapshot' : `among the newest ${rule.count} full snapshots`;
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
