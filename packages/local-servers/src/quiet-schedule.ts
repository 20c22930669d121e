const HALF_A_DAY_MS = 12 * 3_600_000;
const farthest = new Date(Date.now() + HALF_A_DAY_MS);

/**
 * A daily schedule whose ticks are as far from now as can be. With a default schedule, a test or a demo would get a further full, a proof or
 * a defragmentation at some times of the day.
 */
export const QUIET_SCHEDULE = `CRON_TZ=UTC 0 ${farthest.getUTCHours()} * * *`;

/** The same for `etcd-ops snapshot`. Its flags take precedence. */
export const QUIET_VARIABLES = {
  ETCD_OPS_SCHEDULE: QUIET_SCHEDULE,
  ETCD_OPS_PROOF_SCHEDULE: QUIET_SCHEDULE,
  ETCD_OPS_DEFRAG_SCHEDULE: QUIET_SCHEDULE,
} as const;

/** Returns them for the arguments of a command, unless it has no schedules, or a file that they would override. */
export function quietVariablesFor(words: readonly string[]): Record<string, string> {
  return words[0] === 'snapshot' && !words.some((word) => word.startsWith('--config')) ? QUIET_VARIABLES : {};
}
