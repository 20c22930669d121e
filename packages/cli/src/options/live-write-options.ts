import { backupReadFlags } from './backup-read-options.ts';
import { etcdFlags } from './etcd-options.ts';
import { boolean, duration, list } from './flag.ts';
import { progressFlags, yesFlags } from './general-flags.ts';
import { cacheFlags, fileSourceFlags, keysFlags, readMomentFlags } from './keys-options.ts';
import { encryptionAtRestFlags, kubernetesFlags } from './kubernetes-options.ts';
import { remoteReadFlags } from './nats-options.ts';
import { sshFlags } from './ssh-options.ts';
import { writerFlags } from './writer-options.ts';

const {
  maintenanceUsername: _user,
  maintenancePasswordFile: _password,
  etcdSnapshotTimeout: _snapshot,
  etcdDefragTimeout: _defrag,
  ...readerFlags
} = etcdFlags;

/** Flags shared by `undelete` and `rollback`, which write keys from the backups into the live cluster. */
export const liveWriteFlags = {
  orphans: boolean({
    en: 'also restore objects whose owner no longer exists, without their ownerReferences; by default they are skipped, because Kubernetes would delete them',
    zh: '属主已不存在的对象在去除 ownerReferences 后恢复；否则不恢复，因为垃圾回收器会将其删除',
  }),
  cancelDeletion: boolean({
    lineOnly: true,
    en: 'cancel the pending deletion of PersistentVolumeClaims and PersistentVolumes; --yes does not imply this',
    zh: '取消 PVC 和 PV 尚未完成的删除；--yes 不包含此项确认',
  }),
  accept: list({
    value: 'risks',
    en: 'restore despite the named risk. `encryption-key=<key name>` and `api-version` accept that the API server may be unable to read a restored object, and then cannot list objects of that kind. `address` accepts that another Service now uses the IP or node port of a restored Service',
    zh: '仍然恢复：encryption-key=<密钥名称> 与 api-version（API server 可能无法读取该值，导致该类型的列表整体失败）、address（Service IP 或 NodePort 已被占用）',
  }),
  allowOtherCluster: boolean({
    lineOnly: true,
    en: 'write even if the backups belong to another cluster; --yes does not imply this',
    zh: '即使备份属于另一个集群也写入；--yes 不包含此项确认',
  }),
  showAll: boolean({
    en: 'list every key that is written or skipped',
    zh: '逐一列出所有将写入和不写入的 key',
  }),
  leaseUnknownTtl: duration({
    en: 'TTL for leases whose TTL is not in the backup; without this flag, such leases get 60s, and the command exits with code 8',
    zh: '备份中没有 TTL 的租约所用的 TTL；未指定时为 60s，且退出码为 8',
  }),
  ...keysFlags,
  ...kubernetesFlags,
  registryPrefix: list({
    section: 'kubernetes',
    value: 'prefixes',
    en: '--etcd-prefix of the API server; by default it is detected from the data. If several prefixes are found, you are asked to choose; without a terminal, /registry is used',
    zh: 'API server 的 --etcd-prefix；默认取数据中的前缀，有多个时由你选择，在脚本中则为 /registry',
  }),
  ...encryptionAtRestFlags,
  ...readMomentFlags,
  ...fileSourceFlags,
  ...remoteReadFlags,
  nats: {
    ...remoteReadFlags.nats,
    en: "URL of the fleet's NATS server, such as nats://host:4222; the fleet's restorer services then plan and write the changes. You need the permissions of the NATS user operator-ops, and those services need etcd credentials",
    zh: '由该 NATS 上的 restorer 制定计划并写入，如 nats://host:4222；需要 operator-ops 权限，且 restorer 上配有 etcd 凭证',
  },
  ...cacheFlags,
  ...backupReadFlags,
  ...readerFlags,
  ssh: {
    ...sshFlags.ssh,
    section: 'etcd' as const,
    en: "reach etcd through the first of these etcd hosts that works, with ssh, sudo and the host's certificates. By default, the hosts that `init` saved are used if this machine cannot reach etcd",
    zh: '通过这些 etcd 主机中第一台可用的主机访问 etcd，使用 ssh、sudo 和该主机上的证书。默认在本机无法访问 etcd 时使用 `init` 保存的主机',
  },
  sudoPasswordFile: {
    ...sshFlags.sudoPasswordFile,
    section: 'etcd' as const,
    en: 'file with the password that sudo needs on the SSH hosts',
    zh: '保存 SSH 主机上 sudo 密码的文件',
  },
  ...writerFlags,
  ...progressFlags,
  ...yesFlags,
};
