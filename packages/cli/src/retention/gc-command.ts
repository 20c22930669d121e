import type { CallView } from '../options/command-uses.ts';
import { idleIf, isOn, MAINTAINS_BACKUPS, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { READ_BACKUPS } from '../options/inherited-flags.ts';
import { RULE_KEYS } from '../options/retention-options.ts';
import type { SavedOptions } from '../options/saved-options.ts';
import { gcFlags, type GcOptions } from './gc-flags.ts';

/** `etcd-ops gc plan|apply`: shows which backups the retention policy would delete and why, or deletes them. It needs no daemon. */
export const gcCommand = defineCommand({
  name: 'gc',
  task: 'maintain',
  summary: {
    en: 'delete old backups, by retention rules or before a time',
    zh: '按规则删除旧备份，或删除某时间点之前的全部备份',
  },
  description: {
    en: '`plan` shows which backups would be kept or deleted and why, and what could then no longer be restored. `apply` marks backups for deletion, and deletes those that were marked at least one grace period ago. The newest chain (a full snapshot and its deltas) is always kept. So are the most recent chain that passed a test restore, pinned revisions and locked objects. The command needs only the store. Without retention flags, it applies the policy that is recorded in the repository.',
    zh: 'plan 显示每个备份保留或删除的原因，以及删除后无法再恢复的范围，不做任何改动。apply 标记要删除的备份，并删除标记已超过宽限期的备份。只需要存储。最新的链、最近一次通过恢复测试的链、被 pin 的 revision 以及被锁定的对象始终保留。未给出保留参数时，使用仓库中记录的策略。',
  },
  argument: {
    name: 'action',
    required: true,
    choices: ['plan', 'apply', 'confirm'],
    en: 'plan: preview; apply: delete; confirm: allow a shorter retention',
    zh: 'plan：仅预览；apply：删除；confirm：允许更短的保留策略',
  },
  flags: gcFlags,
  help: {
    about: {
      en: 'Applies retention rules manually; the daemon does this automatically. The newest and pinned backups are always kept. To erase a leaked value, delete it in etcd, run `backup`, and pass --before latest. The report lists remaining copies.',
      zh: '手动对备份应用保留规则；守护进程会自动执行。最新的和被固定的备份始终保留。要彻底清除某个值，请先在 etcd 中删除它，执行 `backup`，再给出 --before latest；报告会列出仍含有它的地方。',
    },
    flags: ['before', 'keepDaily', 'keepWithin', 'pointInTimeWindow', 'maxBackups'],
    instead: [
      { command: 'pin', en: 'to keep one point in time regardless of the rules', zh: '要不受规则影响地保留某个时间点' },
      { command: 'recover space', en: 'to free space in etcd itself', zh: '要释放 etcd 自身的空间' },
    ],
    actions: {
      plan: {
        summary: { en: 'show what would be removed, and why', zh: '显示将删除的内容及原因' },
        about: {
          en: 'Shows which backups the rules would delete, and which points in time could then no longer be restored. It changes nothing.',
          zh: '显示规则将删除哪些备份，以及哪些时间点将无法再恢复。不做任何改动。',
        },
        flags: ['before', 'preset', 'keepDaily', 'keepWithin', 'pointInTimeWindow', 'maxBackups'],
      },
      apply: {
        summary: { en: 'delete the backups', zh: '执行删除' },
        about: {
          en: 'Marks backups for deletion, and deletes those that were marked at least one grace period ago. Without rules, the recorded policy applies.',
          zh: '标记要删除的备份，并删除标记已超过宽限期的备份。未给出规则时，使用已记录的策略。',
        },
        flags: [
          'before',
          'preset',
          'keepDaily',
          'keepWithin',
          'pointInTimeWindow',
          'maxBackups',
          'garbageCollectionGrace',
          'yes',
        ],
        instead: [{ command: 'gc plan', en: 'to see the effect first', zh: '想先查看效果' }],
      },
      confirm: {
        summary: { en: 'confirm a pending change to a shorter retention', zh: '确认待生效的保留策略变更' },
        about: {
          en: 'If the retention policy becomes shorter through a preset, a failover or a new NATS, the change stays pending. This command shows both policies, and lets the daemon apply the shorter one. It also clears the warning after you shorten the policy yourself.',
          zh: '随预设、另一台主机或新的 NATS 而来的更短保留策略会等待确认。本命令显示前后两种策略，并允许守护进程应用较短的那个。它也会结束你自己修改后出现的警告。',
        },
        flags: ['yes'],
      },
    },
  },
  examples: [
    {
      command: 'etcd-ops gc plan --keep-hourly 24 --keep-daily 7',
      en: 'show what these rules would remove',
      zh: '查看这些规则将删除什么',
    },
    {
      command: 'etcd-ops gc apply --keep-daily 30 --point-in-time-window 7d',
      en: 'keep daily snapshots for a month, and every revision for a week',
      zh: '每天一份全量保留一个月，一周内任意时间点可恢复',
    },
    {
      command: 'etcd-ops gc apply --before "yesterday 14:00"',
      en: 'erase all values that were deleted or overwritten by then',
      zh: '清除到那时为止已被删除或覆盖的全部内容',
    },
    {
      command: 'etcd-ops gc plan',
      en: 'show what the recorded policy would remove',
      zh: '查看已记录的策略将删除什么',
    },
    {
      command: 'etcd-ops gc confirm',
      en: 'allow the shorter retention that status reports',
      zh: '允许 status 所报告的更短保留策略',
    },
  ],
  uses: ({ options, words: [action] }) => ({
    ...MAINTAINS_BACKUPS,
    flushes: isOn(options, 'before'),
    writes: when(action !== 'plan', 'repository'),
    idle: idleIf(isOn(options, 'before'), {
      sections: ['retention'],
      because: { en: '--before is used instead of the retention rules', zh: '--before 取代了保留规则' },
    }),
  }),
  flagScopes: [
    { options: ['tempDir', 'includeOffsite', 'keepOffsite'], needs: ['before'] },
    { sections: ['retention'], options: ['before'], actions: ['plan', 'apply'] },
  ],
  inherits: () => READ_BACKUPS,
  overrideSettings: withRuleOrigin,
  exitCodes: [4, 5, 6, 9, 11, 12, 13],
  run: async (options, action) => {
    if (action === 'confirm') return await (await import('./confirm-retention.ts')).runGcConfirm(options);
    const step = action === 'apply' ? 'apply' : 'plan';
    if (options.before !== undefined) {
      return await (await import('./run-gc-before.ts')).runGcBefore(options, options.before, step);
    }
    const { runGc } = await import('./run-gc.ts');
    await runGc(options, step);
  },
});

/**
 * Notes where the retention rules come from. For the off-site copy, its own rules replace those of the configuration file, which are meant
 * for the primary store and would delete most of the copy.
 */
function withRuleOrigin({ options, settings }: CallView<GcOptions & SavedOptions>): GcOptions & SavedOptions {
  const { offsite, destination, preset } = options;
  const keys = [...RULE_KEYS, ...(preset === 'recommended' ? ['preset'] : [])];
  const sources = new Set(keys.map((key) => settings.get(key)?.source));
  const hasOwnGrace = settings.has('garbageCollectionGrace');
  if (sources.has('flag')) return { ...options, hasOwnGrace, rulesFrom: 'flags' };
  if (offsite === undefined || destination !== offsite.name) {
    const isNamed = destination === undefined && (sources.has('variable') || settings.has('config'));
    return { ...options, hasOwnGrace, rulesFrom: isNamed ? 'named-settings' : 'found-settings' };
  }
  const others = Object.fromEntries(Object.entries(options).filter(([key]) => !keys.includes(key)));
  const { keepWithinMs: keepWithin, pointInTimeWindowMs: pointInTimeWindow } = offsite.retention;
  return { ...others, keepWithin, pointInTimeWindow, hasOwnGrace, rulesFrom: 'found-settings' } as GcOptions;
}
