import { asOfFlags } from '../options/as-of-option.ts';
import { defineCommand } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { boolean, bytes, choice, clusterName, count, directory, place, revision } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { identityFlags } from '../options/packing-options.ts';
import { findingFlags } from '../options/nats-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';
import { upToPinFlags } from '../options/pin-options.ts';

/** `etcd-ops export`: writes a timeline in the format of another tool. */
export const exportCommand = defineCommand({
  name: 'export',
  task: 'maintain',
  summary: { en: 'write backups in the format of another tool', zh: '以其他工具的格式导出备份' },
  description: {
    en: 'Writes the fulls and deltas of a timeline exactly like the Go etcd-ops or gardener etcd-backup-restore, so that their restore accepts them: a way back during a migration. Writes only what is missing, so it can run on a schedule, and removes nothing. Their restore, unlike ours, drops leases and replays through an etcd. Exit code 3: nothing new.',
    zh: '将一个时间线的全量备份及其间、其后的所有增量 revision，按 Go 版 etcd-ops 或 gardener etcd-backup-restore 的格式写出：名称、JSON 与 SHA-256 逐字节一致，可由它们恢复。读取时校验，用 --identity-file 解密。目标已有的内容不会重写，因此可定时运行：迁移期间保留退路。不删除目标中的任何内容。没有新内容时退出码为 3。',
  },
  flags: {
    layout: choice(['seed', 'gardener'], {
      en: 'format: seed is the Go etcd-ops (Backup-YYYYMMDD/), gardener has v2/',
      zh: '导出格式：Go 版 etcd-ops（Backup-YYYYMMDD/）或 gardener（v2/）',
    }),
    toDir: directory({
      conflicts: ['to-bucket'],
      en: 'bucket (container) of the other tool, as a local folder',
      zh: '其他工具所用的本地 bucket（container）目录',
    }),
    toBucket: place({
      value: 'bucket',
      en: 'bucket of the other tool, with the store settings of --bucket',
      zh: '其他工具的 bucket，连接方式与 --bucket 相同',
    }),
    toClusterName: clusterName({
      value: 'name',
      aliases: ['to-prefix', 'to-store-prefix'],
      defaultText: { en: '--cluster-name', zh: '同 --cluster-name' },
      en: 'its folder there: --cluster-name of the Go etcd-ops, --store-prefix of gardener',
      zh: '其中的目录：Go 版 etcd-ops 的 --cluster-name，gardener 的 --store-prefix',
    }),
    ...upToPinFlags,
    revision: revision({
      section: 'point',
      behindAt: 'timeline',
      defaultText: { en: 'the newest', zh: '最新' },
      en: 'last revision to write',
      zh: '只导出到该 revision 为止',
    }),
    newest: boolean({
      section: 'point',
      en: 'only the newest full and its deltas',
      zh: '只导出最新的全量备份及其后的增量',
    }),
    timeline: count({
      section: 'point',
      value: 'number',
      defaultText: { en: 'the newest', zh: '最新' },
      en: 'timeline to write; the other tools know only one',
      zh: '导出哪个时间线：其他工具只支持单一历史',
    }),
    codec: choice(['none', 'gzip', 'zlib'], {
      value: 'codec',
      aliases: ['compression-policy'],
      default: 'gzip',
      en: 'how it is compressed',
      zh: '压缩方式',
    }),
    deltaBytes: bytes({
      aliases: ['delta-snapshot-memory-limit'],
      default: 10 * 1024 * 1024,
      defaultText: { en: '10Mi', zh: '10Mi' },
      en: 'maximum JSON size of a delta, which the other tools hold in memory',
      zh: '单个增量的 JSON 字节数上限：其他工具会将其整个载入内存',
    }),
    dryRun: boolean({ en: 'show what would be written', zh: '只显示将要写出的内容' }),
    ...identityFlags,
    ...repositoryFlags,
    ...asOfFlags,
    ...findingFlags,
    ...destinationFlags,
    ...uploadFlags,
    ...outputFlags,
    ...progressFlags,
  },
  help: {
    about: {
      en: "Writes the backups in the format of the Go etcd-ops or of gardener's etcd-backup-restore, as a way back during a migration. It writes only what is missing, and removes nothing.",
      zh: '按 Go 版 etcd-ops 或 gardener etcd-backup-restore 的格式写出备份，为迁移保留退路。只写出缺少的部分，不删除任何内容。',
    },
    flags: ['layout', 'toDir', 'toClusterName', 'newest', 'dryRun'],
    instead: [
      {
        command: 'restore --to-file',
        en: 'for a file like that of `etcdctl snapshot save`',
        zh: '需要与 `etcdctl snapshot save` 相同的文件',
      },
      { command: 'copy', en: 'to keep the format of this program', zh: '要保持本程序的格式' },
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
  exitCodes: [3, 4, 6, 7, 9, 13],
  run: async (options) => {
    const { runExport } = await import('../layouts/run-export.ts');
    const { withPinnedRevision } = await import('../store/read-moment-word.ts');
    await runExport(await withPinnedRevision(options));
  },
});
