const HALF_A_DAY_MS = 12 * 3_600_000;
const farthest = new Date(Date.now() + HALF_A_DAY_MS);

/**
 * A daily schedule whose ticks are as far from now as can be. With a default schedule, a test or a demo would get a further full, a proof or
 * a defragmentation at some times of the day.
 */
export const QUIET_SCHEDULE = `CRON_TZ=UTC 0 ${farthest.getUTCHours()} * * *`;
