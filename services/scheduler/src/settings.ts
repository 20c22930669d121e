import { notificationsSchema } from '@etcd-ops/alerting';
import { brokenRule } from '@etcd-ops/core';
import { integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

const MIB = 1024 * 1024;

/** Returns a setting whose environment variable contains JSON that must match the schema. */
function jsonSetting<T extends z.ZodType>(schema: T) {
  const text = z.string().transform((value, context): unknown => {
    try {
      return JSON.parse(value);
    } catch {
      context.addIssue({ ...brokenRule({ en: 'must be JSON', zh: '必须是 JSON' }) });
      return z.NEVER;
    }
  });
  return z
    .union([text, z.record(z.string(), z.unknown())])
    .pipe(schema)
    .optional();
}

/**
 * The shared description of the settings that limit a chain's length. Settings with the same description share a line in docs/SETTINGS.md.
 */
const CHAIN =
  'Two limits for the uncompressed size of the deltas since the newest full snapshot: a number of bytes, and a percentage of the size of that snapshot. When the deltas exceed both limits, a new full snapshot is requested.';

/**
 * The scheduler's settings, which should be the same on all schedulers of a fleet. Schedules, time zones and periods are in each cluster's
 * spec.
 */
export const schedulerSettings = z.object({
  schedulerJitterMsMax: integerSetting({ min: 0, max: 3_600_000, default: 60_000 }).describe(
    'Full snapshots, garbage collections and defragmentations start up to this long after their scheduled time (jitter). Each cluster gets a different delay, which spreads the load of a fleet.',
  ),
  schedulerChainBytesMin: integerSetting({ min: 1, max: Number.MAX_SAFE_INTEGER, default: 256 * MIB }).describe(CHAIN),
  schedulerChainPercent: integerSetting({ min: 1, max: 10_000, default: 100 }).describe(CHAIN),
  schedulerGcRestsEveryMs: integerSetting({ min: 60_000, max: 31 * 86_400_000, default: 6 * 3_600_000 }).describe(
    'The interval for two kinds of cleanup while no new backups are uploaded. Garbage collection runs at this interval if there is no new full snapshot. Deltas are merged at this interval if there is no new delta.',
  ),
  schedulerBytesCheckMs: integerSetting({ min: 100, max: 60_000, default: 1_000 }).describe(
    'How often the scheduler checks the size of the changes that are not yet uploaded. If a cluster has enough such changes, they are uploaded immediately, without waiting for the next scheduled delta. A large fleet checks less often.',
  ),
  schedulerNotifications: jsonSetting(notificationsSchema).describe(
    'Where notifications go, as JSON: `{"webhook":{"urlFile":"/run/secrets/hook"}}`.',
  ),
});

export type SchedulerSettings = z.output<typeof schedulerSettings>;
