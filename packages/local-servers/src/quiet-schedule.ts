const HALF_A_DAY_MS = 12 * 3_600_000;
const farthest = new Date(Date.now() + HALF_A_DAY_MS);

/**
 * A daily schedule whose next run is as far from the current time as possible. With a default schedule, a test or demo that runs at certain
 * times of day would get an extra full snapshot, test restore or defragmentation.
 */
export const QUIET_SCHEDULE = `CRON_TZ=UTC 0 ${farthest.getUTCHours()} * * *`;
