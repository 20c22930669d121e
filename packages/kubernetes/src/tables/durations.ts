const [MINUTE, HOUR, DAY, YEAR] = [60, 3_600, 86_400, 365 * 86_400];
const UNIT_SECONDS = { s: 1, m: MINUTE, h: HOUR, d: DAY, y: YEAR };
type Unit = keyof typeof UNIT_SECONDS;

/** The units in which a duration is shown, depending on its length. Source: HumanDuration in k8s.io/apimachinery, pkg/util/duration. */
const STEPS: readonly (readonly [belowSeconds: number, unit: Unit, restUnit?: Unit])[] = [
  [2 * MINUTE, 's'],
  [10 * MINUTE, 'm', 's'],
  [3 * HOUR, 'm'],
  [8 * HOUR, 'h', 'm'],
  [2 * DAY, 'h'],
  [8 * DAY, 'd', 'h'],
  [2 * YEAR, 'd'],
  [8 * YEAR, 'y', 'd'],
  [Infinity, 'y'],
];

/** Formats a duration as kubectl does: `95s`, `3m20s`, `26h`. */
export function humanDuration(ms: number): string {
  if (Number.isNaN(ms)) return '<unknown>';
  // A time up to two seconds in the future is tolerated as clock skew.
  if (ms <= -2_000) return '<invalid>';
  const seconds = Math.max(0, Math.floor(ms / 1_000));
  const [, unit, restUnit] = STEPS.find(([limit]) => seconds < limit)!;
  const rest = restUnit === undefined ? 0 : Math.floor((seconds % UNIT_SECONDS[unit]) / UNIT_SECONDS[restUnit]);
  return `${Math.floor(seconds / UNIT_SECONDS[unit])}${unit}${rest === 0 ? '' : `${rest}${restUnit}`}`;
}

/**
 * Formats the age of a timestamp as kubectl does.
 * @param nowMs The time of the backed-up state being shown, at which the age is measured. It is undefined if that time is unknown.
 */
export function timeSince(timestamp: string, nowMs: number | undefined): string {
  return humanDuration((nowMs ?? Number.NaN) - Date.parse(timestamp));
}
