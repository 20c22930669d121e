import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { boolean, choice, directory, files, place, text } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { packingFlags } from '../options/packing-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';

/** `etcd-ops import`: converts backups of another tool into a repository of etcd-ops. */
export const importCommand = defineCommand({
  name: 'import',
  task: 'maintain',
  summary: { en: 'import the backups of another tool', zh: '导入其他工具的备份' },
  description: {
    en: 'Copies backups of the Go etcd-ops, gardener etcd-backup-restore, `etcdctl snapshot save` or k3s into a repository, with leases, and each history in its own timeline. Checks SHA-256, every page, and that no revision is missing; lists and skips damaged snapshots (exit code 4). Never changes the source, overwrites nothing, and continues after an interruption. The repository must be empty or contain only imports, so start capture afterwards. Exit code 3: already imported.',
    zh: '将 Go 版 etcd-ops、gardener etcd-backup-restore、`etcdctl snapshot save` 或 k3s 的备份复制为本工具的仓库：全量备份带清单，增量备份为包含租约的完整行，每段历史为一个时间线。过程中全部校验：SHA-256、每一页、revision 连续性。损坏的备份会列出并跳过（退出码 4）。只读取来源，不覆盖任何内容，中断后可继续。只能导入空仓库或由导入生成的仓库：请在开始备份之前导入。全部已存在时退出码为 3。',
  },
  flags: {
    fromFiles: files({
      completes: 'file',
      conflicts: ['from-dir', 'from-bucket'],
      en: 'files of `etcdctl snapshot save` (also in a zip, tar or gzip), or directories of them; each becomes a full',
      zh: '`etcdctl snapshot save` 的快照文件（可位于 zip、tar 或 gzip 中），或其所在目录；每个文件成为一个全量备份',
    }),
    fromDir: directory({
      conflicts: ['from-bucket'],
      en: 'bucket (container) of the other tool, as a local folder',
      zh: '其他工具所用的本地 bucket（container）目录',
    }),
    fromBucket: place({
      value: 'bucket',
      en: 'bucket of the other tool, with the store settings of --bucket',
      zh: '其他工具的 bucket，连接方式与 --bucket 相同',
    }),
    fromClusterName: text({
      value: 'name',
      aliases: ['from-prefix', 'from-store-prefix'],
      defaultText: { en: '--cluster-name', zh: '同 --cluster-name' },
      en: 'its folder there: --cluster-name of the Go etcd-ops, --store-prefix of gardener',
      zh: '其中的目录：Go 版 etcd-ops 的 --cluster-name，gardener 的 --store-prefix',
    }),
    layout: choice(['auto', 'seed', 'gardener'], {
      default: 'auto',
      en: 'format: seed is the Go etcd-ops (Backup-YYYYMMDD/), gardener has v2/ or v1/; auto detects it',
      zh: '备份格式：Go 版 etcd-ops（Backup-YYYYMMDD/）或 gardener（v2/、v1/）；auto 自动识别',
    }),
    clusterId: text({
      value: 'id',
      defaultText: { en: 'not known', zh: '未知' },
      en: 'id of the etcd cluster, in hex or as in `etcdctl endpoint status -w fields`: lets capture continue the imported timeline if the cluster still has its last revision; otherwise it starts a new one',
      zh: 'etcd 集群 ID，十六进制或 `etcdctl endpoint status -w fields` 的输出：提供后，若集群仍有导入的最后一个 revision，备份将接续该时间线；否则开始新的时间线',
    }),
    dryRun: boolean({ en: 'show what would be imported', zh: '只显示将要导入的内容' }),
    tempDir: directory({
      defaultText: { en: "the system's", zh: '系统临时目录' },
      en: 'scratch space; needs room for the largest snapshot, emptied afterwards',
      zh: '解压与校验快照的临时目录，需容纳最大的快照；用后清空',
    }),
    ...packingFlags,
    ...repositoryFlags,
    storeAsOf: {
      ...asOfFlags.storeAsOf,
      conflicts: ['from-dir', 'from-files'],
      en: 'read the versioned bucket of --from-bucket as it was at this time',
      zh: '按该时刻的状态读取 --from-bucket（须已开启版本控制）',
    },
    ...uploadFlags,
    ...outputFlags,
    ...progressFlags,
  },
  help: {
    about: {
      en: 'Copies backups of the Go etcd-ops, gardener, `etcdctl snapshot save` or k3s into a new repository, and checks them. The source is never changed. Import before the daemon first starts.',
      zh: '把 Go 版 etcd-ops、gardener、`etcdctl snapshot save` 或 k3s 的备份复制到新仓库并校验。不改动来源。请在守护进程首次启动前导入。',
    },
    flags: ['fromFiles', 'fromDir', 'fromClusterName', 'dryRun'],
    instead: [
      { command: 'restore', en: 'to restore such a backup: it needs no import', zh: '要恢复这类备份：无需先导入' },
      { command: 'copy', en: 'for backups of this program', zh: '备份来自本程序时' },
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
      en: 'a file of `etcdctl snapshot save`',
      zh: '导入 etcdctl snapshot save 的文件',
    },
    {
      command:
        'etcd-ops import --from-dir default.bak --from-cluster-name etcd.bak --bucket /var/backups/etcd --cluster-name prod --enable-compression --compression-policy zstd',
      en: 'everything of the Go etcd-ops, compressed again',
      zh: '导入 Go 版 etcd-ops 的全部备份并重新压缩',
    },
  ],
  exitCodes: [3, 4, 6, 7, 9, 12],
  run: async (options) => {
    const { runImport } = await import('../layouts/run-import.ts');
    await runImport(options);
  },
});
