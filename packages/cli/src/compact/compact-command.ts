import { MAINTAINS_BACKUPS } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { compactFlags } from './compact-flags.ts';

/** `etcd-ops compact`: combines the newest chain into a new full snapshot. */
export const compactCommand = defineCommand({
  name: 'compact',
  task: 'maintain',
  summary: { en: 'combine the newest backup chain into a new full snapshot', zh: '将最新的备份链合并为新的全量备份' },
  description: {
    en: 'Restores the newest backup into a temporary directory, and compacts the restored database. By default it compacts at the newest revision; --revision or --keep-history selects an earlier revision. It then removes free pages, verifies the HashKV, and uploads the result as an additional full snapshot. It needs no etcd and deletes no backups. It exits with code 3 if there is nothing to do. To compact the history of a running etcd, use `recover space` instead.',
    zh: '处理的是备份；压缩运行中 etcd 的历史请用 `recover space`。在临时目录中恢复最新状态，压缩到最新 revision（或 --revision、--keep-history 指定的位置），重写并去除碎片，用 HashKV 校验后保存为一个新的全量备份。不需要 etcd；不删除任何备份，也不改动任何已有目录。无事可做时退出码为 3。',
  },
  flags: compactFlags,
  help: {
    about: {
      en: 'Combines the newest full snapshot and its deltas into a new full snapshot, so that a restore reads less data. It needs no etcd, and deletes no backups.',
      zh: '把最新的全量备份及其增量合并为新的全量备份，使恢复时读取更少。不需要 etcd，也不删除任何内容。',
    },
    flags: ['keepHistory', 'revision', 'tempDir'],
    instead: [
      { command: 'recover space', en: 'to compact a running etcd', zh: '要压缩运行中的 etcd' },
      { command: 'gc', en: 'to remove old backups', zh: '要删除旧备份' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops compact --bucket /var/backups/etcd --cluster-name prod',
      en: 'create a full snapshot at the newest revision',
      zh: '在最新 revision 生成一个新的全量备份',
    },
    {
      command: 'etcd-ops compact --keep-history 24h',
      en: 'keep every revision of the last day in the new snapshot',
      zh: '仍可恢复最近一天内的每个 revision',
    },
    {
      command: 'etcd-ops compact --revision 184467',
      en: 'keep the history from this revision on',
      zh: '保留从该 revision 起的历史',
    },
  ],
  uses: () => ({ ...MAINTAINS_BACKUPS, writes: 'repository' }),
  exitCodes: [3, 4, 5, 6, 9, 11, 12, 13],
  run: async (options) => {
    const { runCompact } = await import('./run-compact.ts');
    await runCompact(options);
  },
});
