export { cronSchedule } from './cron-schedule.ts';
export { nextTicks, type NextTicks } from './next-ticks.ts';
export { parseSchedule, scheduleProblems } from './parse-schedule.ts';
export { dueTick, partOfPeriod, periodSchedule, type Schedule } from './schedule.ts';
