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
 * The retention policy, which `retentionPolicyOf` in the core package interprets. Hours, days, weeks, months and years begin and end in the
 * time zone that is configured for the cluster (`timezone`).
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
     * The delay between marking a backup file for deletion and deleting it. A process that has only read access to the store cannot write a
     * hold on the files that it reads. Such a process must finish reading within this delay.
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
