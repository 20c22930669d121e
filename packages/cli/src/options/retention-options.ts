import type { ClusterSpecInput } from '@etcd-ops/bus';
import { DELTA_RETENTIONS, POLICY_NAMES, policyNameOf } from '@etcd-ops/core/retention-policy';
import type { LocalizedText } from '@etcd-ops/texts';
import { SPEC_DEFAULTS } from '@etcd-ops/texts/parse';
import type { OptionsOf } from './define-command.ts';
import { boolean, choice, count, duration, text, type SpecField } from './flag.ts';
import { presetFlags } from './preset-option.ts';
import { fieldWithDefault, fieldsOfOptions } from './spec-fields.ts';

/** If `--max-backups` has no effect with these options, returns the reason. */
function whyNotCounted(options: Partial<RetentionFlagOptions>): LocalizedText | undefined {
  const policy = policyNameOf(retentionSpec(options));
  if (policy === 'LimitBased') return undefined;
  if (options.garbageCollectionPolicy === undefined) {
    return {
      en: 'if a --keep-... rule is set, only those rules apply. To also keep a number of the latest full snapshots, use --keep-last',
      zh: '指定了 --keep-... 规则时，只按这些规则保留。若还要保留最新的若干份全量备份，请改用 --keep-last',
    };
  }
  return { en: `the policy is ${policy}, and not LimitBased`, zh: `保留策略是 ${policy}，而不是 LimitBased` };
}

function keepRuleFlag(field: SpecField, period: { en: string; zh: string }) {
  return count({
    field,
    section: 'retention',
    en: `keep the latest full snapshot from each of this many recent ${period.en}; ${period.en} without backups are not counted`,
    zh: `保留最近若干个有备份的${period.zh}中每${period.zh}最新的一份全量备份`,
  });
}

/** Retention flags of the daemon and of `gc`. */
export const retentionFlags = {
  ...presetFlags,
  garbageCollectionPolicy: choice(POLICY_NAMES, {
    field: 'retention.policy',
    section: 'retention',
    value: 'policy',
    defaultText: {
      en: 'LimitBased; with --keep-... flags it is KeepRules, which applies only those flags',
      zh: 'LimitBased；指定 --keep-... 时为 KeepRules，仅按这些规则',
    },
    en: 'policy that selects which full snapshots to keep, in addition to the --keep-... rules',
    zh: '全量备份保留策略；任何 --keep-... 规则要求保留的也会保留',
  }),
  maxBackups: count({
    field: 'retention.maxBackups',
    defaultText: {
      en: `as recorded, or ${SPEC_DEFAULTS['retention.maxBackups']}`,
      zh: `沿用记录，否则为 ${SPEC_DEFAULTS['retention.maxBackups']}`,
    },
    section: 'retention',
    note(origin, options): LocalizedText | undefined {
      const why = whyNotCounted(options);
      return why && { en: `${origin} has no effect: ${why.en}.`, zh: `${origin} 不起作用：${why.zh}。` };
    },
    en: 'full snapshots to keep under the LimitBased policy',
    zh: 'LimitBased 最多保留多少份全量备份',
  }),
  keepLast: count({
    field: 'retention.keepLast',
    section: 'retention',
    en: 'keep this many latest full snapshots',
    zh: '保留最新的若干份全量备份',
  }),
  keepHourly: keepRuleFlag('retention.keepHourly', { en: 'hours', zh: '小时' }),
  keepDaily: keepRuleFlag('retention.keepDaily', { en: 'days', zh: '天' }),
  keepWeekly: keepRuleFlag('retention.keepWeekly', { en: 'weeks (from Monday)', zh: '周' }),
  keepMonthly: keepRuleFlag('retention.keepMonthly', { en: 'months', zh: '月' }),
  keepYearly: keepRuleFlag('retention.keepYearly', { en: 'years', zh: '年' }),
  keepWithin: duration({
    field: 'retention.keepWithinMs',
    section: 'retention',
    en: 'keep all full snapshots up to this age, such as 72h or 30d',
    zh: '保留最近该时长内的全量备份，如 72h、30d',
  }),
  pointInTimeWindow: duration({
    field: 'retention.pointInTimeWindowMs',
    section: 'retention',
    aliases: ['delta-snapshot-retention-period'],
    en: 'keep every revision of this period restorable',
    zh: '在该时长内保留所有增量备份及其所需的全量备份：其间任意 revision 与时间均可恢复',
  }),
  deltaRetention: choice(DELTA_RETENTIONS, {
    field: 'retention.deltaRetention',
    section: 'retention',
    value: 'rule',
    defaultText: {
      en: 'with-base, or newest-chain if --point-in-time-window is set',
      zh: 'with-base；指定 --point-in-time-window 时为 newest-chain',
    },
    en: 'which deltas (incremental backups) to keep once they are older than --point-in-time-window: `with-base` keeps the deltas of every kept full snapshot, and `newest-chain` keeps only those of the latest full snapshot, and those that the window needs',
    zh: '窗口之外的增量备份：with-base：随所依赖的全量备份一同保留或删除；newest-chain：仅保留最新全量备份的增量，以及窗口所需的增量',
  }),
  garbageCollectionGrace: duration({
    ...fieldWithDefault('retention.graceMs'),
    section: 'retention',
    en: 'grace period between marking a backup for deletion and deleting it; a restore with read-only access must finish within this time',
    zh: '从标记到真正删除的间隔；无法写入存储的恢复任务须在此时间内完成',
  }),
};

export type RetentionFlagOptions = OptionsOf<typeof retentionFlags>;

/** The options that select which backups are kept. A preset counts by the options that it sets. */
export const RULE_KEYS = Object.keys(retentionFlags).filter(
  (key) => !['preset', 'garbageCollectionGrace'].includes(key),
);

/** Returns whether the options have a retention rule. The value 0 turns a rule off, and so is none. */
export function hasRuleOptions(options: Partial<RetentionFlagOptions>): boolean {
  return Object.entries(options).some(([key, value]) => RULE_KEYS.includes(key) && Boolean(value));
}

/** Object-lock flags of the commands that configure a daemon. `protect` sets such locks by hand. */
export const lockFlags = {
  extendLocks: boolean({
    field: 'retention.extendLocks',
    section: 'retention',
    en: 'in a bucket with Object Lock, extend the lock of each full snapshot until the locks of its deltas expire, and always keep the latest backup and all pinned backups locked',
    zh: '在已开启对象锁定的 bucket 中，让全量备份与其增量备份锁定得一样久，并持续锁定最新状态与 pin',
  }),
};

/** Converts the flags to the fields of a cluster spec. */
export function retentionSpec(options: Partial<RetentionFlagOptions>): NonNullable<ClusterSpecInput['retention']> {
  return fieldsOfOptions(retentionFlags, options).retention ?? {};
}

/** The time zone that defines the hours, days, weeks, months and years of the retention rules, in commands that have no schedule. */
export const retentionZoneFlag = {
  timezone: text({
    section: 'retention',
    value: 'zone',
    defaultText: { en: 'as configured for the cluster, else UTC', zh: '集群配置中的时区，否则为 UTC' },
    en: 'time zone of the --keep-... rules, such as Asia/Shanghai',
    zh: '按哪个时区计算小时、天、周、月、年，如 Asia/Shanghai',
  }),
};
