import { MAINTAINS_BACKUPS, when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { valueFor } from '../options/near-misses.ts';
import { exportFlags } from './export-flags.ts';

/** `etcd-ops export`: writes one timeline in the format of another tool. */
export const exportCommand = defineCommand({
  name: 'export',
  task: 'maintain',
  summary: { en: 'write backups in the format of another tool', zh: '以其他工具的格式导出备份' },
  description: {
    en: 'Writes the full snapshots and deltas of one timeline (an unbroken history of revisions) in exactly the format of the Go etcd-ops or of gardener etcd-backup-restore, so that those tools can restore them. This gives you a fallback during a migration. The command writes only what is missing and deletes nothing, so it can run on a schedule. Unlike etcd-ops, those tools drop leases when they restore, and replay the deltas through an etcd. Exits with code 3 if there is nothing new to write.',
    zh: '将一个时间线的全量备份及其间、其后的所有增量 revision，按 Go 版 etcd-ops 或 gardener etcd-backup-restore 的格式写出：名称、JSON 与 SHA-256 逐字节一致，可由它们恢复。读取时校验，用 --identity-file 解密。目标已有的内容不会重写，因此可定时运行：迁移期间保留退路。不删除目标中的任何内容。与 etcd-ops 不同，这些工具恢复时会丢弃租约，并通过一个 etcd 重放增量备份。没有新内容时退出码为 3。',
  },
  flags: exportFlags,
  help: {
    about: {
      en: "Writes the backups in the format of the Go etcd-ops or of gardener's etcd-backup-restore, as a fallback during a migration. It writes only what is missing, and deletes nothing.",
      zh: '按 Go 版 etcd-ops 或 gardener etcd-backup-restore 的格式写出备份，为迁移保留退路。只写出缺少的部分，不删除任何内容。',
    },
    flags: ['layout', 'toDir', 'toClusterName', 'newest', 'dryRun'],
    instead: [
      {
        command: 'restore --to-file',
        en: 'for a file like that of `etcdctl snapshot save`',
        zh: '需要与 `etcdctl snapshot save` 相同的文件',
      },
      { command: 'copy', en: 'to copy the backups without converting them', zh: '要复制备份而不转换格式' },
    ],
  },
  examples: [
    {
      command: 'etcd-ops export --layout gardener --to-dir ~/default.bkp --to-cluster-name etcd-main',
      en: 'for `etcdbrctl restore --store-prefix etcd-main`',
      zh: '供 `etcdbrctl restore --store-prefix etcd-main` 使用',
    },
    {
      command: 'etcd-ops export --layout seed --newest --to-dir old.bak',
      en: 'only the newest state, for the Go etcd-ops',
      zh: '为 Go 版 etcd-ops 只导出最新状态',
    },
    {
      command: 'etcd-ops export --layout gardener --to-bucket backups --dry-run',
      en: 'show what would be written',
      zh: '查看将写出的内容',
    },
  ],
  uses: ({ options }) => ({
    ...MAINTAINS_BACKUPS,
    writes: when(!options.dryRun, { options: ['toDir', 'toBucket'] }),
  }),
  strayWords: [valueFor('snapshotFile', 'restore --to-file')],
  exitCodes: [3, 4, 6, 7, 9, 13],
  run: async (options) => {
    const { runExport } = await import('./run-export.ts');
    const { withPinnedRevision } = await import('../store/read-moment-word.ts');
    await runExport(await withPinnedRevision(options));
  },
});
