import { notifyFlags } from './alarm-options.ts';
import type { OptionsOf } from './define-command.ts';
import { etcdFlags } from './etcd-options.ts';
import { boolean, choice, clusterName, file, location, optionalBoolean, text } from './flag.ts';
import { outputFlags, yesFlags } from './general-flags.ts';
import { withFilesFlags } from './host-files-options.ts';
import { identityFlags, packingFlags } from './packing-options.ts';
import { repositoryFlags } from './repository-options.ts';
import { sshFlags } from './ssh-options.ts';
import { offsiteFlags } from './offsite-options.ts';
import { retentionFlags } from './retention-options.ts';

const { endpoints, cacert, cert, key, etcdUsername, etcdPassword, etcdPasswordFile } = etcdFlags;
const { notifyUrl, notifyUrlFile, notifyFormat, notifySecretFile, notifyHeadersFile, notifyLanguage } = notifyFlags;
const { heartbeatUrl, heartbeatUrlFile } = notifyFlags;

/** The flags that `init` copies into the configuration file under their own names. */
export const settingFlags = {
  ...repositoryFlags,
  bucket: location({
    section: 'repository',
    completes: 'directory',
    en: 'backup store: s3://name, oss://, az://, gs:// or a directory',
    zh: '备份位置：s3://名称、oss://、az://、gs:// 或目录',
  }),
  clusterName: clusterName({
    section: 'repository',
    defaultText: {
      en: 'the name found in the bucket, else kubernetes or etcd',
      zh: '它在 bucket 中的名称，否则为 kubernetes 或 etcd',
    },
    en: 'name of the cluster',
    zh: '集群的名称',
  }),
  ...offsiteFlags,
  keepLast: retentionFlags.keepLast,
  endpoints: { ...endpoints, defaultText: { en: "this host's member", zh: '本机的成员' } },
  cacert,
  cert,
  key,
  etcdUsername,
  etcdPasswordFile,
  identityCommand: identityFlags.identityCommand,
  notifyUrlFile,
  notifyFormat,
  notifySecretFile,
  notifyHeadersFile,
  notifyLanguage,
  heartbeatUrlFile,
};

export const initFlags = {
  plan: boolean({
    aliases: ['dry-run'],
    notInFile: true,
    en: 'show what would be set up, and change nothing',
    zh: '只显示将要进行的设置，不做任何更改',
  }),
  role: choice(['host', 'workstation'], {
    notInFile: true,
    defaultText: { en: 'host if etcd runs here', zh: '运行着 etcd 的机器为 host' },
    en: '`host` backs up the cluster; `workstation` only reads the backups',
    zh: 'host 负责备份集群；workstation 只记住备份的位置',
  }),
  startService: boolean({
    default: true,
    notInFile: true,
    en: 'start the systemd service',
    zh: '启动 systemd 服务',
  }),
  installService: boolean({
    notInFile: true,
    en: 'install the systemd units and their user, on a host without the deb or RPM package of etcd-ops',
    zh: '在未安装 deb 或 RPM 包的主机上安装 systemd 单元及其用户',
  }),
  ...sshFlags,
  ssh: {
    ...sshFlags.ssh,
    lineOnly: true,
    en: 'SSH login of one etcd host; runs a recovery drill that changes nothing, and saves all hosts for `recover`, `undelete` and `rollback`',
    zh: '一台 etcd 主机：演练恢复（不做任何改动），并保存全部主机供 `recover`、`undelete` 和 `rollback` 使用',
  },
  overwrite: boolean({
    notInFile: true,
    en: 'replace the settings of an earlier `init`; private keys are never deleted',
    zh: '替换先前的设置；私钥永远不会被删除',
  }),
  replaceCluster: boolean({
    notInFile: true,
    lineOnly: true,
    en: 'after a recovery: continue the existing backups with this etcd, which replaces the backed-up cluster; no backup is deleted',
    zh: '用于故障恢复之后：这个 etcd 取代被备份的集群，并接着已有的备份继续；不会删除任何备份',
  }),
  ...settingFlags,
  etcdPassword,
  notifyUrl: {
    ...notifyUrl,
    en: 'webhook URL for problems, or none; if it has a token, use --notify-url-file',
    zh: '接收问题通知的 webhook，或 none；含令牌的地址请用 --notify-url-file',
  },
  heartbeatUrl: { ...heartbeatUrl, en: `${heartbeatUrl.en}, or none`, zh: `${heartbeatUrl.zh}，或 none` },
  encrypt: boolean({
    section: 'encryption',
    default: true,
    notInFile: true,
    en: 'encrypt the backups of a new cluster',
    zh: '加密新集群的备份',
  }),
  recoveryKeyFile: file({
    section: 'encryption',
    notInFile: true,
    defaultText: { en: '<cluster>-recovery-key.txt', zh: '<集群>-recovery-key.txt' },
    en: 'file to which the new recovery key is written',
    zh: '新恢复密钥的写入位置',
  }),
  encryptionRecipients: {
    ...packingFlags.encryptionRecipients,
    en: 'public keys (age1...) of recovery keys that you already have',
    zh: '你已有的恢复密钥的公钥（age1...）',
  },
  identityFile: {
    ...identityFlags.identityFile,
    en: 'file with the recovery key, to set up another host or a workstation',
    zh: '恢复密钥；用于第二台主机或工作站',
  },
  fingerprint: text({
    section: 'encryption',
    value: 'hash',
    notInFile: true,
    en: 'fingerprint that verifies the public keys recorded in the bucket; `init` prints the fingerprint when you set up the first host',
    zh: '用于确认 bucket 中的接收者；由第一台主机输出',
  }),
  rotateKey: file({
    section: 'encryption',
    notInFile: true,
    conflicts: ['identity-file', 'recovery-key-file'],
    en: 'key rotation: make the key in this file the recovery key, and give the daemon a new encryption key; run it on each host',
    zh: '把该文件中的密钥设为恢复密钥，并为守护进程换用新密钥；需在每台主机上运行',
  }),
  controlPlaneFiles: optionalBoolean({
    section: 'files',
    defaultText: { en: 'on for a new cluster', zh: '新集群默认开启' },
    en: 'back up the certificates, keys and manifests of Kubernetes; --no-control-plane-files turns this off',
    zh: '备份 Kubernetes 的证书、密钥和清单；--no-control-plane-files 表示不备份',
  }),
  filesRecipients: {
    ...withFilesFlags.filesRecipients,
    section: 'encryption' as const,
    defaultText: { en: 'the recovery key', zh: '恢复密钥' },
    en: 'public keys (age1...) that encrypt the Kubernetes control-plane files',
    zh: 'Kubernetes 的文件加密给哪些公钥（age1...）',
  },
  config: file({
    section: 'general',
    notInFile: true,
    defaultText: {
      en: '/etc/etcd-ops/config.yaml for root, else ~/.config/etcd-ops/config.yaml',
      zh: 'root 为 /etc/etcd-ops/config.yaml，其他用户为 ~/.config/etcd-ops/config.yaml',
    },
    en: 'configuration file to write',
    zh: '要写入的文件',
  }),
  yes: { ...yesFlags.yes, en: 'do not prompt; use the defaults', zh: '不再询问，采用默认值' },
  ...outputFlags,
};

export type InitOptions = OptionsOf<typeof initFlags>;
