import { booleanSetting, concurrencySetting, integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

/** The settings of the garbage collector process. The retention policy is set in each cluster's spec instead. */
export const garbageCollectorSettings = z.object({
  garbageCollectorDryRun: booleanSetting({ default: false }).describe(
    'Runs garbage collection as a dry run, which logs and counts the expired backups, but deletes nothing.',
  ),
  garbageCollectorConcurrency: concurrencySetting(64).describe(
    'How many repositories are garbage-collected at the same time. Default: up to 8.',
  ),
  copyConcurrencyMax: concurrencySetting(64).describe(
    'How many copies to secondary stores run at the same time. Default: up to 8.',
  ),
  garbageCollectorOrphanGraceMs: integerSetting({ min: 60_000, max: 365 * 86_400_000, default: 86_400_000 }).describe(
    'An unfinished upload that is older than this is considered abandoned, and its uploaded parts are deleted.',
  ),
});

export type GarbageCollectorSettings = z.output<typeof garbageCollectorSettings>;
