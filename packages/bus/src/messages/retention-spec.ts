import { DELTA_RETENTIONS, keepRulesOf, POLICY_NAMES, rule } from '@etcd-ops/core';
import { z } from 'zod';
import { parseDuration, SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import { periodMsSchema } from './tasks/task-base.ts';

const keepCountSchema = z.number().int().min(0).max(1_000_000).exactOptional();
const keepDurationMsSchema = z
  .number()
  .int()
  .min(0)
  .max(100 * 366 * 86_400_000)
  .exactOptional();

/** Retention policy, read by core's `retentionPolicyOf`. Hours to years are counted in the spec's `timezone`. */
export const retentionSchema = z
  .strictObject({
    /** Absent: KeepRules if a `keep...` rule is given, else LimitBased. */
    policy: z.enum(POLICY_NAMES).exactOptional(),
    /** Number of fulls that LimitBased keeps. */
    maxBackups: z.number().int().min(1).max(1_000_000).default(SPEC_DEFAULTS['retention.maxBackups']),
    keepLast: keepCountSchema,
    keepHourly: keepCountSchema,
    keepDaily: keepCountSchema,
    keepWeekly: keepCountSchema,
    keepMonthly: keepCountSchema,
    keepYearly: keepCountSchema,
    keepWithinMs: keepDurationMsSchema,
    /** Every revision younger than this stays restorable. */
    pointInTimeWindowMs: keepDurationMsSchema,
    /** Absent: newest-chain if there is a window, else with-base. */
    deltaRetention: z.enum(DELTA_RETENTIONS).exactOptional(),
    /** In a bucket with object lock, each garbage collection first extends the locks, as `etcd-ops protect` does. */
    extendLocks: z.boolean().exactOptional(),
    gcPeriodMs: periodMsSchema.default(parseDuration(SPEC_DEFAULTS['retention.gcPeriodMs'])),
    /** Time between marking an object for removal and removing it. Readers that cannot write a hold have to finish within it. */
    graceMs: z
      .number()
      .int()
      .min(0)
      .max(31 * 86_400_000)
      .default(parseDuration(SPEC_DEFAULTS['retention.graceMs'])),
  })
  .refine((retention) => retention.policy !== 'KeepRules' || keepRulesOf(retention).length > 0, {
    path: ['policy'],
    ...rule({
      en: 'KeepRules needs a rule: keepLast, keepHourly, keepDaily, keepWeekly, keepMonthly, keepYearly or keepWithinMs',
      zh: 'KeepRules 至少需要一条规则：keepLast、keepHourly、keepDaily、keepWeekly、keepMonthly、keepYearly 或 keepWithinMs',
    }),
  });
