import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { outputFlags, yesFlags } from '../options/general-flags.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { retentionFlags, retentionZoneFlag } from '../options/retention-options.ts';

/** `etcd-ops gc plan|apply`: shows what retention would remove and why, or removes it; works on a repository without a daemon. */
export const gcCommand = defineCommand({
  name: 'gc',
  task: 'maintain',
  summary: { en: 'show what retention would remove, or remove it', zh: '预览或执行备份清理' },
  description: {
    en: 'plan shows each decision with its reason, and what would become unrestorable. apply marks backups for removal, and removes those marked at least the grace period ago. The newest chain, the last proven chain, pinned revisions and locked objects always stay. Needs only the store. Pass the same policy flags as to the daemon, best in a configuration file.',
    zh: 'plan 显示每个备份保留或删除的原因，以及删除后无法再恢复的范围，不做任何改动。apply 标记要删除的备份，并删除标记已超过宽限期的备份。只需要存储。最新的链、最近一次验证过的链、被 pin 的 revision 以及被锁定的对象始终保留。策略以参数为准：请与守护进程使用相同的参数，最好写在配置文件中。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['plan', 'apply'],
    en: 'plan: only show it; apply: do it',
    zh: 'plan：仅预览；apply：执行',
  },
  flags: {
    ...repositoryFlags,
    ...findingFlags,
    ...destinationFlags,
    ...retentionFlags,
    ...retentionZoneFlag,
    ...yesFlags,
    ...outputFlags,
  },
  examples: [
    {
      command: 'etcd-ops gc plan --bucket /var/backups/etcd --cluster-name prod --keep-hourly 24 --keep-daily 7',
      en: 'show what these rules would remove',
      zh: '按这些规则会删除什么？哪些时刻将无法恢复？',
    },
    {
      command:
        'etcd-ops gc apply --bucket /var/backups/etcd --cluster-name prod --keep-daily 30 --point-in-time-window 7d --yes',
      en: 'one full a day for a month, and every moment of a week, without confirmation',
      zh: '每天一份全量保留一个月，一周内任意时刻可恢复；不再询问',
    },
  ],
  exitCodes: [4, 6, 9],
  run: async (options, action) => {
    const { runGc } = await import('../retention/run-gc.ts');
    await runGc(options, action === 'apply' ? 'apply' : 'plan');
  },
});
