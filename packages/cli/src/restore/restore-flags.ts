import { asOfFlags } from '../options/as-of-option.ts';
import type { OptionsOf } from '../options/define-command.ts';
import { destinationFlags } from '../options/destination-option.ts';
import { etcdRelease, boolean, choice, count, directory, file, text } from '../options/flag.ts';
import { outputFlags, progressFlags } from '../options/general-flags.ts';
import { joinFlags } from '../options/join-options.ts';
import { memberFlags, ownerFlags } from '../options/member-options.ts';
import { changeFlags, keepPasswordFlag, momentFlags } from '../options/moment-options.ts';
import { filesToFlags } from '../options/host-files-options.ts';
import { identityFlags } from '../options/packing-options.ts';
import { adoptingFlags } from '../options/layout-options.ts';
import { findingFlags, natsOpsFlags } from '../options/nats-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { chunkFlags, embeddedEtcdFlags, serviceEndpointFlags } from '../options/unneeded-flags.ts';

const { restoreTempSnapshotsDir: _, ...embedded } = embeddedEtcdFlags;

const startFlags = {
  startFiles: directory({
    section: 'member',
    en: 'directory for the files that start etcd: systemd unit, etcd.env, etcd.conf.yml, static pod',
    zh: '把每个成员的启动文件写入该目录：systemd unit、etcd.env、etcd.conf.yml、静态 Pod',
  }),
  startDataDir: text({
    section: 'member',
    value: 'path',
    defaultText: { en: 'the directory that was restored', zh: '恢复出的目录' },
    en: 'data directory on the nodes, for --start-files; {name} stands for the member name',
    zh: '启动文件中使用的数据目录；{name} 代表成员名',
  }),
  clientUrls: text({
    section: 'member',
    value: 'members',
    defaultText: { en: 'port 2379 of each peer host', zh: '各成员主机的 2379 端口' },
    en: 'client URLs for --start-files: name=client-url,...',
    zh: '启动文件中各成员的客户端地址：name=client-url,...',
  }),
  memberConfig: joinFlags.memberConfig,
  etcdImage: joinFlags.etcdImage,
  // The saved settings of these names are a client's certificates, with which etcd cannot serve.
  cacert: file({
    section: 'member',
    aliases: ['ca-cert', 'trusted-ca-file'],
    homonyms: ['cacert', 'ca-cert', 'trusted-ca-file'],
    en: 'path of the CA certificate on the nodes, for --start-files; restore itself does not connect to etcd',
    zh: '启动文件中的 CA 证书路径；恢复本身不连接 etcd',
  }),
  cert: file({
    section: 'member',
    homonyms: ['cert'],
    en: 'path of the certificate on the nodes, for --start-files',
    zh: '启动文件中的证书路径',
  }),
  key: file({
    section: 'member',
    homonyms: ['key'],
    en: 'path of the private key on the nodes, for --start-files',
    zh: '启动文件中的私钥路径',
  }),
};

export const restoreFlags = {
  plan: boolean({
    aliases: ['dry-run'],
    en: 'show what would be restored, and from which backups',
    zh: '只显示恢复计划，不执行',
  }),
  skipHashCheck: boolean({
    en: 'do not verify the checksum that etcd appends to a snapshot',
    zh: '不校验 etcd 附加在快照末尾的校验和',
  }),
  verify: choice(['crc', 'sha256'], {
    default: 'crc',
    en: 'checksum used to verify backup objects; sha256 is much slower on CPUs without SHA instructions',
    zh: '校验备份对象的方式：写入时记录的 CRC，或 SHA-256（在没有 SHA 指令的 CPU 上慢得多）',
  }),
  maxFetchers: count({
    en: 'number of deltas to download in parallel (default: 6 large or 64 small ones)',
    zh: '并行获取增量备份的最大数量（默认：大的 6 个，小的 64 个）',
  }),
  fromFile: file({
    conflicts: ['snapshot', 'time', 'timeline', 'allow-older'],
    en: 'restore a file from `etcdctl snapshot save`, also inside zip, tar or gzip; with --skip-hash-check, also a copied db file',
    zh: '从 `etcdctl snapshot save` 的文件恢复（可位于 zip、tar 或 gzip 中）；配合 --skip-hash-check 也可用拷贝的 db 文件',
  }),
  fromVersion: etcdRelease({
    defaultText: { en: 'unknown', zh: '未知' },
    en: 'version of the etcd that wrote the write-ahead log next to --from-file, such as 3.5.16; the version is needed to tell which transactions etcd rejected',
    zh: '写下 --from-file 旁日志的 etcd 版本，如 3.5.16：它决定哪些事务当时被拒绝',
  }),
  ...momentFlags,
  time: { ...momentFlags.time, textOption: 'timeText' },
  ...changeFlags,
  keepPassword: { ...keepPasswordFlag, conflicts: ['files-to'] },
  forMirror: text({
    section: 'change',
    value: 'name',
    conflicts: ['from-file', 'to-file', 'files-to', 'bump-revision'],
    en: 'prepare the restored cluster as the target of the mirror with this name; by default, a mirror has the name of its source cluster',
    zh: '使该名称的镜像从恢复出的状态继续同步；镜像默认与其集群同名',
  }),
  toFile: file({
    section: 'member',
    conflicts: ['data-dir', 'wal-dir', 'all-members', 'start-files', 'owner', 'initial-cluster', 'plan'],
    en: 'write a snapshot file instead, in the format of `etcdctl snapshot save`, for `etcdctl snapshot restore`, k3s, RKE2, Talos and OpenShift',
    zh: '改为写出快照文件，格式与 `etcdctl snapshot save` 相同：供 `etcdctl snapshot restore`、k3s、RKE2、Talos 与 OpenShift 使用',
  }),
  ...memberFlags,
  initialCluster: { ...memberFlags.initialCluster, textOption: 'givenCluster' },
  initialClusterToken: { ...memberFlags.initialClusterToken, textOption: 'givenToken' },
  replace: boolean({
    section: 'member',
    // Accepted only on the command line. In environment variables and configuration files, this flag's name belongs to a flag of `etcd-ops
    // mirror`.
    lineOnly: true,
    conflicts: ['to-file', 'files-to', 'all-members', 'start-files', 'member-config', 'for-mirror'],
    en: 'replace the data of a stopped single-member etcd in --data-dir; keeps the owner, the membership and the old data',
    zh: '就地替换 --data-dir 中已停止的单成员 etcd 的数据：保留属主、成员信息和旧数据',
  }),
  allowOtherCluster: boolean({
    section: 'member',
    lineOnly: true,
    en: 'with --replace: replace the data even if the backups are from a different cluster',
    zh: '配合 --replace：即使备份属于另一个集群，也替换数据',
  }),
  allMembers: boolean({
    section: 'member',
    en: 'restore all members (1 to 7), into --data-dir with {name} replaced, or else <data-dir>-<name>',
    zh: '一次生成所有成员（1 到 7 个）的目录：--data-dir 中的 {name}，否则为 <data-dir>-<name>',
  }),
  ...ownerFlags,
  ...startFlags,
  ...identityFlags,
  ...filesToFlags,
  ...repositoryFlags,
  ...asOfFlags,
  ...findingFlags,
  ...natsOpsFlags,
  ...destinationFlags,
  ...adoptingFlags,
  ...outputFlags,
  ...progressFlags,
  ...embedded,
  ...chunkFlags,
  ...serviceEndpointFlags,
};

export type RestoreOptions = OptionsOf<typeof restoreFlags> & {
  verbose?: boolean;
  /** The initial cluster and its token if the user gave them. They are absent if the defaults apply. */
  givenCluster?: string;
  givenToken?: string;
  /** The value of --time as the user typed it. */
  timeText?: string;
};
