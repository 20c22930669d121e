const HALF_A_DAY_MS = 12 * 3_600_000;
const farthest = new Date(Date.now() + HALF_A_DAY_MS);

/**
 * A daily schedule whose next run is as far from the current time as possible. Tests and the demo use it so that no scheduled task
 * interferes. With the default schedules, a full snapshot, test restore or defragmentation would start unexpectedly at certain times of
 * day.
 */
export const QUIET_SCHEDULE = `CRON_TZ=UTC 0 ${farthest.getUTCHours()} * * *`;
