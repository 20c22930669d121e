import { brokenRule } from '@etcd-ops/core';
import { integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';
import { notificationsSchema } from './notify/notification-settings.ts';

const MIB = 1024 * 1024;

/** An object of the schema, which the environment gives as JSON. */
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

/** Settings with the same description share a line in docs/SETTINGS.md. */
const CHAIN =
  'A new chain begins once the deltas since the last full have this many bytes before compression, and this percentage of the size of that full.';

/**
 * Settings of this process; schedules, time zones and periods are in each cluster's spec. All schedulers of a fleet should have the same.
 */
export const schedulerSettings = z.object({
  schedulerJitterMsMax: integerSetting({ min: 0, max: 3_600_000, default: 60_000 }).describe(
    'Spread of full snapshots, garbage collections and defragmentations of a fleet after their ticks.',
  ),
  schedulerChainBytesMin: integerSetting({ min: 1, max: Number.MAX_SAFE_INTEGER, default: 256 * MIB }).describe(CHAIN),
  schedulerChainPercent: integerSetting({ min: 1, max: 10_000, default: 100 }).describe(CHAIN),
  schedulerGcRestsEveryMs: integerSetting({ min: 60_000, max: 31 * 86_400_000, default: 6 * 3_600_000 }).describe(
    'Interval of garbage collections without a new full, and of merges without a new delta.',
  ),
  schedulerBytesCheckMs: integerSetting({ min: 100, max: 60_000, default: 1_000 }).describe(
    "Interval of checks for a cluster's stream that needs a delta before its period ends.",
  ),
  schedulerNotifications: jsonSetting(notificationsSchema).describe(
    'Where notifications go, as JSON: `{"webhook":{"urlFile":"/run/secrets/hook"}}`.',
  ),
});

export type SchedulerSettings = z.output<typeof schedulerSettings>;
