import { MAINTAINS_BACKUPS, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { mergeFlags } from './merge-flags.ts';

/** `etcd-ops merge`: merges small deltas on demand, in the same way as the daemon's scheduled task. */
export const mergeCommand = defineCommand({
  name: 'merge',
  task: 'maintain',
  summary: { en: 'merge small deltas into larger ones', zh: '将小的增量备份合并为大的' },
  description: {
    en: 'Merges the deltas (incremental backups) of each completed time window into one delta, so that restores read fewer objects. The windows are five minutes, then an hour, then a day. It needs no etcd and deletes nothing; garbage collection deletes the small deltas a day later. It is safe to run during a restore or another merge. It exits with code 3 if there is nothing to merge.',
    zh: '将已结束的时间窗口内的增量备份合并为一个：先按 5 分钟，再按小时，再按天，使长链只需读取少量对象。不需要 etcd，也不删除任何内容：被覆盖的小增量由垃圾回收在一天后清理。合并时可同时恢复。无事可做时退出码为 3。',
  },
  flags: mergeFlags,
  help: {
    about: {
      en: 'Merges small deltas into one per five minutes, hour and day, so that a restore reads fewer objects. The daemon does this automatically. It needs no etcd, and deletes nothing.',
      zh: '按 5 分钟、小时和天合并小的增量备份，使恢复时读取更少的对象。守护进程会自动执行。不需要 etcd，也不删除任何内容。',
    },
    flags: ['dryRun', 'windows', 'settle'],
    instead: [
      { command: 'compact', en: 'to turn the deltas into a new full snapshot', zh: '要把增量合并为新的全量备份' },
      { command: 'gc', en: 'to remove old backups', zh: '要删除旧备份' },
    ],
  },
  examples: [
    { command: 'etcd-ops merge --dry-run', en: 'show what would be merged', zh: '查看将合并的内容' },
    {
      command: 'etcd-ops merge --bucket /var/backups/etcd --cluster-name prod',
      en: 'merge the deltas of a repository',
      zh: '执行合并',
    },
    { command: 'etcd-ops merge --windows 1h,1d', en: 'merge only by hour and by day', zh: '只按小时和天合并' },
  ],
  uses: ({ options }) => ({ ...MAINTAINS_BACKUPS, writes: when(!options.dryRun, 'repository') }),
  exitCodes: [3, 4, 9, 12, 13],
  run: async (options) => {
    const { runMerge } = await import('./run-merge.ts');
    await runMerge(options);
  },
});
