import type { ClusterSpec } from '@etcd-ops/bus';
import { isEtcdOpsError, type LocalizedText } from '@etcd-ops/core';
import { cronSchedule, invalidSchedule } from './cron-schedule.ts';
import { periodSchedule, type Schedule } from './schedule.ts';
import { ValueError } from '@etcd-ops/texts';
import { parseDuration } from '@etcd-ops/texts/parse';

/** The limits of a period. Cron has a resolution of one second, and a period of more than a year is assumed to be a mistake. */
const PERIOD_MS_MIN = 1_000;
const PERIOD_MS_MAX = 366 * 86_400_000;

/** Named schedules of github.com/robfig/cron, which Go tools accept, with their expressions. */
const NAMED: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};

/**
 * A cache of parsed schedules. Schedules are stateless, and most clusters of a fleet use the same few schedules, so the cache saves 8 MB
 * for a thousand clusters.
 */
const cache = new Map<string, Schedule>();
const CACHE_SIZE_MAX = 1_000;

/**
 * Parses a schedule in any of these forms: five cron fields, or six with seconds first; `@hourly`, `@daily`, `@weekly`, `@monthly` or
 * `@yearly`; or `@every 1h30m`. The prefix `CRON_TZ=Asia/Shanghai` (or `TZ=`) sets the time zone, which defaults to `timezone`.
 *
 * An `@every` schedule is due at whole multiples of its period, counted from 1970 and not from the start of the process. All schedulers
 * therefore compute the same times.
 * @throws EtcdOpsError CONFIG_INVALID saying what is wrong.
 */
export function parseSchedule(text: string, timezone = 'UTC'): Schedule {
  const key = `${timezone} ${text}`;
  let schedule = cache.get(key);
  if (schedule === undefined) {
    schedule = readSchedule(text, timezone);
    if (cache.size === CACHE_SIZE_MAX) cache.clear();
    cache.set(key, schedule);
  }
  return schedule;
}

function readSchedule(text: string, timezone: string): Schedule {
  // Splits off an optional prefix such as `CRON_TZ=Asia/Shanghai`.
  const [, zone = timezone, rest = ''] = /^(?:(?:CRON_)?TZ=(\S*)\s+)?(.*)$/s.exec(text.trim()) ?? [];
  if (!isTimezone(zone)) throw invalidSchedule(text, { en: `there is no time zone ${zone}`, zh: `没有时区 ${zone}` });
  if (!rest.startsWith('@')) return cronSchedule(rest, zone);
  const every = /^@every\s+(\S+)$/.exec(rest)?.[1];
  if (every !== undefined) return periodSchedule(parsePeriod(every, text));
  const expression = NAMED[rest];
  if (expression === undefined) {
    throw invalidSchedule(text, {
      en: `it must be one of ${Object.keys(NAMED).join(', ')}, @every <duration>`,
      zh: `只能是 ${Object.keys(NAMED).join('、')} 或 @every <时长>`,
    });
  }
  return cronSchedule(expression, zone);
}

interface Scheduled extends Pick<ClusterSpec, 'timezone'> {
  snapshots: Pick<ClusterSpec['snapshots'], 'schedule'>;
  defrag: Pick<ClusterSpec['defrag'], 'enabled' | 'schedule'>;
  proof: Pick<ClusterSpec['proof'], 'enabled' | 'schedule'>;
}

/**
 * Returns the errors in a cluster's schedules, with the path of each setting. Without this check, a mistake would appear only when the
 * schedule is first due.
 */
export function scheduleProblems({
  snapshots,
  defrag,
  proof,
  timezone,
}: Scheduled): { path: string[]; message: LocalizedText }[] {
  const problems: { path: string[]; message: LocalizedText }[] = [];
  const check = (path: string[], parse: () => unknown): void => {
    try {
      parse();
    } catch (error) {
      if (!isEtcdOpsError(error, 'CONFIG_INVALID')) throw error;
      problems.push({ path, message: error.localizedMessage });
    }
  };
  if (!isTimezone(timezone)) {
    return [
      {
        path: ['timezone'],
        message: {
          en: `there is no time zone ${JSON.stringify(timezone)}`,
          zh: `没有时区 ${JSON.stringify(timezone)}`,
        },
      },
    ];
  }
  check(['snapshots', 'schedule'], () => parseSchedule(snapshots.schedule, timezone));
  if (proof.enabled) check(['proof', 'schedule'], () => parseSchedule(proof.schedule, timezone));
  if (defrag.enabled) check(['defrag', 'schedule'], () => parseSchedule(defrag.schedule, timezone));
  return problems;
}

/**
 * The time zone that was most recently found to be valid. It is cached because the clusters of a fleet usually share one time zone, and
 * validating it a thousand times with ICU takes 0.14 s of CPU and 30 MB.
 */
let lastTimezone: string | undefined;

function isTimezone(name: string): boolean {
  if (name === lastTimezone) return true;
  try {
    new Intl.DateTimeFormat('en-US', { timeZone: name }).resolvedOptions();
    lastTimezone = name;
    return true;
  } catch {
    return false;
  }
}

function parsePeriod(written: string, text: string): number {
  const periodMs = durationOrZero(written);
  if (!Number.isInteger(periodMs) || periodMs < PERIOD_MS_MIN || periodMs > PERIOD_MS_MAX) {
    throw invalidSchedule(text, {
      en: '@every needs a duration between 1s and a year, such as 30s, 20m or 1h30m',
      zh: '@every 需要 1s 到一年之间的时长，如 30s、20m 或 1h30m',
    });
  }
  return periodMs;
}

/** Returns 0 for an invalid duration, which the caller then rejects as too short. */
function durationOrZero(written: string): number {
  try {
    return parseDuration(written);
  } catch (error) {
    if (error instanceof ValueError) return 0;
    throw error;
  }
}
