import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { boolean, choice, directory, files, location, text } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { encryptFlags, packingFlags } from '../options/packing-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';

export const importFlags = {
  fromFiles: files({
    completes: 'file',
    conflicts: ['from-dir', 'from-bucket'],
    en: 'files from `etcdctl snapshot save` (also inside zip, tar or gzip), or directories that contain them; each file becomes a full snapshot',
    zh: '`etcdctl snapshot save` 的快照文件（可位于 zip、tar 或 gzip 中），或其所在目录；每个文件成为一个全量备份',
  }),
  fromDir: directory({
    conflicts: ['from-bucket'],
    en: 'bucket (container) of the other tool, as a local folder',
    zh: '其他工具所用的本地 bucket（container）目录',
  }),
  fromBucket: location({
    value: 'bucket',
    en: 'bucket of the other tool, accessed with the same connection settings as --bucket',
    zh: '其他工具的 bucket，连接方式与 --bucket 相同',
  }),
  fromClusterName: text({
    value: 'name',
    aliases: ['from-prefix', 'from-store-prefix'],
    defaultText: { en: '--cluster-name', zh: '同 --cluster-name' },
    en: "folder in the other tool's bucket, which the Go etcd-ops sets with --cluster-name, and gardener with --store-prefix",
    zh: '其中的目录：Go 版 etcd-ops 的 --cluster-name，gardener 的 --store-prefix',
  }),
  layout: choice(['auto', 'seed', 'gardener'], {
    default: 'auto',
    en: 'source format: `seed` for the Go etcd-ops (folders Backup-YYYYMMDD/), or `gardener` (folder v2/ or v1/); `auto` detects the format',
    zh: '备份格式：Go 版 etcd-ops（Backup-YYYYMMDD/）或 gardener（v2/、v1/）；auto 自动识别',
  }),
  clusterId: text({
    value: 'id',
    defaultText: { en: 'unknown', zh: '未知' },
    en: 'ID of the etcd cluster, in hex or as `etcdctl endpoint status -w fields` prints it. If you give the ID and etcd still has the newest imported revision, the daemon continues the imported backups. Otherwise the daemon starts a new timeline (a separate backup history)',
    zh: 'etcd 集群 ID，十六进制或 `etcdctl endpoint status -w fields` 的输出：提供后，若集群仍有导入的最后一个 revision，备份将接续该时间线；否则开始新的时间线',
  }),
  dryRun: boolean({ en: 'show what would be imported', zh: '只显示将要导入的内容' }),
  tempDir: directory({
    defaultText: { en: "the system's temporary directory", zh: '系统临时目录' },
    en: 'temporary directory, which needs disk space for the largest snapshot and is emptied afterwards',
    zh: '解压与校验快照的临时目录，需容纳最大的快照；用后清空',
  }),
  ...packingFlags,
  ...encryptFlags,
  ...repositoryFlags,
  storeAsOf: {
    ...asOfFlags.storeAsOf,
    conflicts: ['from-dir', 'from-files'],
    en: 'read the versioned bucket of --from-bucket as it was at this time',
    zh: '按该时间点的状态读取 --from-bucket（须已开启版本控制）',
  },
  ...uploadFlags,
  ...outputFlags,
  ...progressFlags,
};

export type ImportOptions = OptionsOf<typeof importFlags>;
