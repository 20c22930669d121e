import { when } from '../options/common-uses.ts';
import { defineCommand } from '../options/define-command.ts';
import { importFlags } from './import-flags.ts';

/** `etcd-ops import`: converts backups of another tool into a repository of etcd-ops. */
export const importCommand = defineCommand({
  name: 'import',
  task: 'maintain',
  summary: { en: 'import the backups of another tool', zh: '导入其他工具的备份' },
  description: {
    en: 'Copies backups made by the Go etcd-ops, gardener etcd-backup-restore, `etcdctl snapshot save` or k3s into a repository. Leases are preserved, and each separate history of revisions is stored as its own timeline. The import verifies SHA-256 checksums and every database page, and checks that no revision is missing. Damaged snapshots are listed and skipped (exit code 4). The source is never changed, nothing is overwritten, and an interrupted import can be resumed. The repository must be empty or contain only imported backups, so start the daemon after the import. Exits with code 3 if everything is already imported.',
    zh: '将 Go 版 etcd-ops、gardener etcd-backup-restore、`etcdctl snapshot save` 或 k3s 的备份复制为本工具的仓库：全量备份带清单，增量备份为包含租约的完整行，每段历史为一个时间线。过程中全部校验：SHA-256、每一页、revision 连续性。损坏的备份会列出并跳过（退出码 4）。只读取来源，不覆盖任何内容，中断后可继续。只能导入空仓库或由导入生成的仓库：请在开始备份之前导入。全部已存在时退出码为 3。',
  },
  flags: importFlags,
  help: {
    about: {
      en: 'Copies backups made by the Go etcd-ops, gardener, `etcdctl snapshot save` or k3s into a new repository, and verifies them. The source is never changed. Import before you first start the daemon.',
      zh: '把 Go 版 etcd-ops、gardener、`etcdctl snapshot save` 或 k3s 的备份复制到新仓库并校验。不改动来源。请在守护进程首次启动前导入。',
    },
    flags: ['fromFiles', 'fromDir', 'fromClusterName', 'dryRun'],
    instead: [
      {
        command: 'restore',
        en: 'to restore such a backup directly, without an import',
        zh: '要恢复这类备份：无需先导入',
      },
      { command: 'copy', en: 'for backups made by this program', zh: '备份来自本程序时' },
    ],
  },
  examples: [
    {
      command:
        'etcd-ops import --dry-run --from-dir ~/default.bkp --from-cluster-name etcd --bucket /var/backups/etcd --cluster-name prod',
      en: 'show what would be imported',
      zh: '有哪些备份，将导入哪些？',
    },
    {
      command:
        'etcd-ops import --from-files /var/lib/rancher/k3s/server/db/snapshots --bucket /var/backups/etcd --cluster-name k3s',
      en: 'all snapshots of a k3s server',
      zh: '导入 k3s 服务器的全部快照',
    },
    {
      command: 'etcd-ops import --from-files snapshot.db --bucket /var/backups/etcd --cluster-name prod',
      en: 'a file from `etcdctl snapshot save`',
      zh: '导入 etcdctl snapshot save 的文件',
    },
    {
      command:
        'etcd-ops import --from-dir default.bak --from-cluster-name etcd.bak --bucket /var/backups/etcd --cluster-name prod --enable-compression --compression-policy zstd',
      en: 'all backups of the Go etcd-ops, recompressed with zstd',
      zh: '导入 Go 版 etcd-ops 的全部备份并重新压缩',
    },
  ],
  uses: ({ options }) => ({ repository: 'creates', writes: when(!options.dryRun, 'repository') }),
  exitCodes: [3, 4, 6, 7, 9, 12],
  run: async (options) => {
    const { runImport } = await import('./run-import.ts');
    await runImport(options);
  },
});
