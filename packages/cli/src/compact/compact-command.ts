import { MAINTAINS_BACKUPS } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { compactFlags } from './compact-flags.ts';

/** `etcd-ops compact`: combines the newest full and its deltas into a new full. */
export const compactCommand = defineCommand({
  name: 'compact',
  task: 'maintain',
  summary: { en: 'combine the newest full and its deltas into a new full', zh: '将多个增量备份合并为一个全量备份' },
  description: {
    en: 'Works on backups; the history of a live etcd is compacted by `recover space`. Restores the newest state in scratch space, compacts it (at the newest revision, --revision, or as --keep-history allows), removes free pages, checks its HashKV and stores it as an additional full. Needs no etcd and removes nothing. Exit code 3: nothing to do.',
    zh: '处理的是备份；压缩运行中 etcd 的历史请用 `recover space`。在临时目录中恢复最新状态，压缩到最新 revision（或 --revision、--keep-history 指定的位置），重写并去除碎片，用 HashKV 校验后保存为一个新的全量备份。不需要 etcd；不删除任何备份，也不改动任何已有目录。无事可做时退出码为 3。',
  },
  flags: compactFlags,
  help: {
    about: {
      en: 'Combines the newest full and its deltas into a new full, so that a restore reads less. It needs no etcd, and removes nothing.',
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
      en: 'a new full at the newest revision',
      zh: '在最新 revision 生成一个新的全量备份',
    },
    {
      command: 'etcd-ops compact --keep-history 24h',
      en: 'one that can still restore every revision of the last day',
      zh: '仍可恢复最近一天内的每个 revision',
    },
    {
      command: 'etcd-ops compact --revision 184467',
      en: 'one that keeps the history from this revision on',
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
