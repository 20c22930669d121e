import { asOfFlags } from '../options/as-of-option.ts';
import type { Flags, OptionsOf } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { boolean, choice, count, directory, duration, file, type Flag, list, text } from '../options/flag.ts';
import { outputFlags, progressFlags, yesFlags } from '../options/general-flags.ts';
import { joinFlags } from '../options/join-options.ts';
import { changeFlags, keepPasswordFlag, momentFlags } from '../options/moment-options.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { identityFlags, recipientFlags } from '../options/packing-options.ts';
import { repositoryFlags } from '../options/repository-options.ts';
import { sshFlags } from '../options/ssh-options.ts';
import { historyFlags } from '../options/history-options.ts';

/** Adapts a shared flag for `recover`: its help text says that only the actions `quorum` and `cluster` use it. */
function forQuorum<Value>({ section: _section, en, zh, ...flag }: Flag<Value>): Flag<Value> {
  return {
    ...flag,
    en: `only for \`recover quorum\` and \`recover cluster\`: ${en}`,
    zh: `仅用于 \`recover quorum\` 和 \`recover cluster\`：${zh}`,
  };
}

/**
 * Makes a flag of `recover cluster` valid only on the command line. An environment variable or configuration file may set the same flag for
 * `restore`. A value meant for `restore` must not decide which backup replaces a running cluster's data.
 */
function forCluster<Value>({ en, zh, ...flag }: Flag<Value>): Flag<Value> {
  return {
    section: 'point',
    ...flag,
    lineOnly: true,
    en: `only for \`recover cluster\`: ${en}`,
    zh: `仅用于 \`recover cluster\`：${zh}`,
  };
}

export const clusterFlags = {
  time: forCluster(momentFlags.time),
  revision: forCluster(momentFlags.revision),
  snapshot: forCluster(momentFlags.snapshot),
  beforeDelete: forCluster(momentFlags.beforeDelete),
  beforeDeletePrefix: forCluster(momentFlags.beforeDeletePrefix),
  beforeDeleteNamespace: forCluster(momentFlags.beforeDeleteNamespace),
  fromFile: forCluster(
    file({
      conflicts: ['snapshot', 'time', 'timeline', 'allow-older'],
      en: 'restore a file from `etcdctl snapshot save` instead of the backups',
      zh: '使用 `etcdctl snapshot save` 的文件，而不是备份',
    }),
  ),
  skipHashCheck: forCluster(
    boolean({
      en: 'accept a file without a checksum, such as a copied db file',
      zh: '接受没有 hash 的文件，如拷贝的 db',
    }),
  ),
  onlyPrefix: forCluster(changeFlags.onlyPrefix),
  leases: forCluster(changeFlags.leases),
  leaseUnknownTtl: forCluster(changeFlags.leaseUnknownTtl),
  bumpRevision: forCluster(
    count({
      section: 'change',
      value: 'revisions',
      en: 'bump the restored revision by at least this number',
      zh: '将 revision 至少提升该数值',
    }),
  ),
  keepPassword: forCluster(keepPasswordFlag),
};

export const recoverFlags = {
  plan: boolean({
    aliases: ['dry-run'],
    en: 'show what would be done',
    zh: '只显示将要做的事',
    notInFile: true,
  }),
  ...sshFlags,
  allowOtherCluster: boolean({
    lineOnly: true,
    en: "with --ssh: replace the hosts' data even if the backups are from a different cluster",
    zh: '配合 --ssh：即使主机上的集群不是备份中的集群，也更换其数据',
  }),
  resume: boolean({
    lineOnly: true,
    conflicts: ['restart'],
    en: 'only for `recover quorum`, `recover cluster` and `recover undo`: resume an unfinished recovery, even if the cluster has changed in the meantime, and never start a new recovery',
    zh: '仅用于 `recover quorum`、`recover cluster` 和 `recover undo`：只继续未完成的恢复，即使集群此后已有变化',
  }),
  restart: boolean({
    lineOnly: true,
    en: 'only for `recover quorum`, `recover cluster` and `recover undo`: abandon an unfinished recovery, and start a new one',
    zh: '仅用于 `recover quorum`、`recover cluster` 和 `recover undo`：放弃未完成的恢复，重新开始',
  }),
  ...clusterFlags,
  allowOlder: {
    ...momentFlags.allowOlder,
    lineOnly: true,
  },
  peerUrls: list({
    value: 'urls',
    defaultText: { en: 'unchanged', zh: '原地址' },
    en: "only for `recover member`: the member's peer URLs, or name=url for several members; needed if an interrupted run has already removed the member",
    zh: '仅用于 `recover member`：该成员的 peer URL；上次执行在移除后中断时需要给出；多个成员写作 name=url',
    notInFile: true,
  }),
  timeout: duration({
    default: '30m',
    en: 'how long to wait for the members to start and catch up',
    zh: '等待各主机启动 etcd 并完成数据同步的最长时间',
  }),
  hash: choice(['auto', 'always', 'never'], {
    default: 'auto',
    bare: 'always',
    en: "only for `recover member` and `recover space`: whether to compare the members' data by HashKV. With `auto`, `recover member` always compares, and `recover space` skips databases above 100 MB",
    zh: '仅用于 `recover member` 和 `recover space`：是否用 HashKV 比较各成员的数据。取 auto 时，`recover member` 总会比较，`recover space` 在数据库超过 100 MB 时跳过',
  }),
  defragment: boolean({
    lineOnly: true,
    en: 'only for `recover space`: defragment even if the database is below 80 % of the quota and little space would be freed',
    zh: '仅用于 `recover space`：低于配额的 80 % 时，即使收益很小也整理碎片',
  }),
  skipDiskCheck: boolean({
    lineOnly: true,
    en: 'only for `recover space`: also defragment a member that seems to have too little free disk space; the member may crash if the disk fills up',
    zh: '仅用于 `recover space`：即使成员的磁盘看起来不够也整理碎片；磁盘写满时该成员可能崩溃',
  }),
  ...joinFlags,
  clientUrls: {
    ...joinFlags.clientUrls,
    en: 'client URLs of the new member; for `recover quorum`, give name=url for each member',
    zh: '新成员的客户端地址；用于 `recover quorum` 时，每个成员写作 name=url',
  },
  initialCluster: text({
    section: 'member',
    value: 'members',
    defaultText: { en: 'as a live member reports them', zh: '存活成员给出的成员列表' },
    en: 'only for `recover quorum`, `recover cluster` and `recover undo`: all members of the new cluster, as name=peer-url,... With --ssh, the command detects the members itself, and this flag names additional members to look for',
    zh: '仅用于 `recover quorum`、`recover cluster` 和 `recover undo`：新集群的全部成员，写作 name=peer-url,...。配合 --ssh 时，命令会自动发现成员，此参数给出还需查找的其他成员',
  }),
  timeline: count({
    section: 'member',
    value: 'number',
    defaultText: { en: 'the newest', zh: '最新的时间线' },
    en: 'only for `recover quorum` and `recover cluster`: restore the newest state of this timeline (an unbroken history of revisions); required if etcd restarted empty and was then backed up',
    zh: '仅用于 `recover quorum` 和 `recover cluster`：恢复哪条时间线的最后状态；etcd 以空数据重启并被备份之后必须给出',
    notInFile: true,
  }),
  stopped: list({
    section: 'member',
    value: 'members',
    en: 'unreachable members whose hosts you know to be shut down; `recover quorum` also accepts old member URLs that only a proxy still answers',
    zh: '没有响应、且已确认其主机停机的成员；`recover quorum` 还接受只有代理在监听的旧 URL',
    notInFile: true,
  }),
  dataDir: directory({
    section: 'member',
    defaultText: { en: 'recovered-<id>/{name}', zh: 'recovered-<id>/{name}' },
    en: "only for `recover quorum`: where to create the new data directories on this host. If a fleet's restorer services do the restore, they create a directory on each member's host, by default inside --start-data-dir",
    zh: '仅用于 `recover quorum`：在本机生成各成员数据目录的位置；由 restorer 恢复时位于各主机，默认在 --start-data-dir 内部',
  }),
  fromDataDir: list({
    section: 'member',
    value: 'paths',
    defaultText: { en: 'the directories at --start-data-dir on this host', zh: '本机上位于 --start-data-dir 的目录' },
    en: 'only for `recover quorum`: data directories of stopped members, or copies, even if damaged; the newest directory is used if it is newer than the backups',
    zh: '仅用于 `recover quorum`：已停止成员的数据目录或其副本（可以是已损坏的）；若其中最新的比备份更新，则使用它',
    notInFile: true,
  }),
  tempDir: directory({
    section: 'member',
    defaultText: { en: "the system's temporary directory", zh: '系统临时目录' },
    en: 'temporary directory for comparing with the backups, and for rebuilding a damaged data directory; emptied afterwards',
    zh: '与备份比较、重建已损坏目录的状态时所用的临时目录；用后清空',
  }),
  pools: list({
    section: 'member',
    value: 'member=pool',
    defaultText: { en: 'the name of each member', zh: '各成员的名称' },
    en: "only for `recover quorum`: with --nats, selects the restorer service on each member's host by the value of that service's ETCD_OPS_RESTORE_POOL",
    zh: '仅用于 `recover quorum`：配合 --nats，按 ETCD_OPS_RESTORE_POOL 的值选择各成员主机上的 restorer 服务',
    notInFile: true,
  }),
  keepHistory: forQuorum(historyFlags.keepHistory),
  quotaBackendBytes: forQuorum(historyFlags.quotaBackendBytes),
  ...identityFlags,
  ...recipientFlags,
  ...etcdFlags,
  ...repositoryFlags,
  storeAsOf: { ...forQuorum(asOfFlags.storeAsOf), section: 'store', conflicts: [] },
  stateDir: directory({
    section: 'daemon',
    defaultText: { en: '~/.local/state/etcd-ops/<store>/<cluster>', zh: '~/.local/state/etcd-ops/<store>/<cluster>' },
    en: 'state directory of the daemon',
    zh: '守护进程的状态目录',
  }),
  ...natsFlags,
  nats: {
    ...natsFlags.nats,
    defaultText: { en: 'the daemon of --state-dir, or none', zh: '--state-dir 的守护进程；没有则直接备份' },
    en: "NATS server of the fleet that backs up the cluster, such as nats://host:4222; the fleet provides the cluster's configuration, and its services perform the backup and the restore",
    zh: '备份该集群的多集群部署所用的 NATS，如 nats://host:4222：从中读取集群配置，并由其服务备份与恢复',
  },
  ...natsOpsFlags,
  ...yesFlags,
  ...outputFlags,
  ...progressFlags,
} satisfies Flags;

export type RecoverOptions = OptionsOf<typeof recoverFlags> & { verbose?: boolean };
