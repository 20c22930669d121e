import { booleanSetting, concurrencySetting, integerSetting } from '@etcd-ops/service-kit';
import { z } from 'zod';

/** Settings of this process; the retention is in each cluster's spec. */
export const garbageCollectorSettings = z.object({
  garbageCollectorDryRun: booleanSetting({ default: false }).describe('Plans, logs and counts, but deletes nothing.'),
  garbageCollectorConcurrency: concurrencySetting(64).describe(
    'Repositories collected at the same time; default: up to 8.',
  ),
  copyConcurrencyMax: concurrencySetting(64).describe('Destinations copied into at the same time; default: up to 8.'),
  garbageCollectorOrphanGraceMs: integerSetting({ min: 60_000, max: 365 * 86_400_000, default: 86_400_000 }).describe(
    'Age from which parts of an unfinished upload count as abandoned.',
  ),
});

export type GarbageCollectorSettings = z.output<typeof garbageCollectorSettings>;
