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

/**
 * The retention policy, as read by `retentionPolicyOf` in core. Hours, days, weeks, months and years are counted in the spec's `timezone`.
 */
export const retentionSchema = z
  .strictObject({
    /** The default is KeepRules if a `keep...` rule is given, and LimitBased otherwise. */
    policy: z.enum(POLICY_NAMES).exactOptional(),
    /** Number of full snapshots that LimitBased keeps. */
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
    /** The default is `newest-chain` if `pointInTimeWindowMs` is set, and `with-base` otherwise. */
    deltaRetention: z.enum(DELTA_RETENTIONS).exactOptional(),
    /** In a bucket with object lock, each garbage collection first extends the locks, as `etcd-ops protect` does. */
    extendLocks: z.boolean().exactOptional(),
    gcPeriodMs: periodMsSchema.default(parseDuration(SPEC_DEFAULTS['retention.gcPeriodMs'])),
    /**
     * Time between marking an object for deletion and deleting it. A process that reads backups without write access to the store cannot
     * protect those objects from deletion, so it must finish reading within this time.
     */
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
      en: 'The policy KeepRules needs at least one rule: keepLast, keepHourly, keepDaily, keepWeekly, keepMonthly, keepYearly or keepWithinMs',
      zh: 'KeepRules 至少需要一条规则：keepLast、keepHourly、keepDaily、keepWeekly、keepMonthly、keepYearly 或 keepWithinMs',
    }),
  });
