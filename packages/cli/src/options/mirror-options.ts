import type { OptionsOf } from './define-command.ts';
import { boolean, choice, duration, endpoints, file, text } from './flag.ts';
import { keysFlags } from './keys-options.ts';
import { looksLikeKeys } from './mirror-prefix.ts';

export const MIRROR_ACTIONS = ['run', 'status', 'pause', 'resume', 'skip', 'promote', 'compare'] as const;
export type MirrorAction = (typeof MIRROR_ACTIONS)[number];

/** The connection flags for the etcd that a mirror writes to. The aliases match the flags of `etcdctl make-mirror`. */
export const targetEtcdFlags = {
  toEndpoints: endpoints({
    section: 'target',
    value: 'urls',
    en: 'endpoints of the target etcd',
    zh: '目标 etcd 的 endpoints',
  }),
  toCacert: file({
    section: 'target',
    aliases: ['dest-cacert'],
    en: 'CA certificate of the target etcd (PEM)',
    zh: '目标 etcd 的 CA 证书（PEM）',
  }),
  toCert: file({
    section: 'target',
    aliases: ['dest-cert'],
    en: 'client certificate for the target etcd (PEM)',
    zh: '连接目标 etcd 的客户端证书（PEM）',
  }),
  toKey: file({
    section: 'target',
    aliases: ['dest-key'],
    en: 'client key for the target etcd (PEM)',
    zh: '连接目标 etcd 的客户端私钥（PEM）',
  }),
  toEtcdUsername: text({
    section: 'target',
    value: 'name',
    aliases: ['dest-user'],
    secret: 'behind-colon',
    form: 'user',
    en: 'user of the target etcd, or user:password; needs read and write access to the mirrored keys and to /etcd-ops/mirror/',
    zh: '目标 etcd 的用户名，或 用户名:密码；需对镜像的 key 与 /etcd-ops/mirror/ 有读写权限',
  }),
  toEtcdPasswordFile: file({
    section: 'target',
    en: 'file with the password for the target etcd',
    zh: '保存目标 etcd 密码的文件',
  }),
  toEtcdPassword: text({
    section: 'target',
    value: 'password',
    aliases: ['dest-password'],
    secret: 'whole',
    form: 'verbatim',
    en: 'password for the target etcd; briefly visible in the process list, so prefer --to-etcd-password-file',
    zh: '密码；会短暂出现在进程列表中，建议改用 --to-etcd-password-file',
    notInFile: true,
  }),
};

/** Which keys a mirror copies, and where to. */
export const mirrorFlags = {
  prefix: {
    ...keysFlags.prefix,
    claims: looksLikeKeys,
    en: 'mirror only keys with this prefix',
    zh: '只镜像以此开头的 key',
    defaultText: { en: 'every key', zh: '所有 key' },
  },
  toPrefix: {
    ...keysFlags.prefix,
    aliases: ['dest-prefix'],
    lineOnly: false,
    en: 'prefix that replaces --prefix in the target',
    zh: '在目标中用此前缀代替 --prefix',
    defaultText: { en: 'unchanged', zh: '不变' },
  },
  mirrorName: text({
    value: 'name',
    defaultText: { en: 'the cluster name', zh: '集群名称' },
    en: 'name of this mirror in the target, to tell apart several mirrors of one cluster',
    zh: '该镜像在目标中的名称；同一集群有多个镜像时使用',
  }),
  replace: boolean({
    en: 'overwrite existing data in the target range, and delete keys that the source does not have',
    zh: '覆盖目标范围内的现有数据，并删除源中没有的 key',
  }),
  otherCluster: boolean({
    en: "confirm that the target is a separate cluster that was restored from the source's backup, and therefore has the same history as the source",
    zh: '目标虽有源集群的历史，但为另一个由备份恢复而来的集群',
    notInFile: true,
  }),
  foreignWrites: choice(['refuse', 'overwrite', 'report'], {
    default: 'refuse',
    en: "what to do when another client writes to the mirrored range: stop, restore the source's values, or only log the write",
    zh: '其他客户端写入镜像范围时：停止、恢复为源的值，或仅记录日志',
  }),
  delay: duration({
    default: '0s',
    en: 'keep the target this far behind the source, so that you can stop a mistake from reaching the target',
    zh: '使目标落后这么久，以便在误操作到达之前拦截',
  }),
  comparePeriod: duration({
    default: '24h',
    en: 'how often to compare all keys in the target with the backups or the source; the comparison reads at a low rate, and 0s turns it off',
    zh: '比较全部 key 的间隔；比较时读取备份（或缓慢读取源），并缓慢读取目标；0s 表示不比较',
  }),
  leases: choice(['keep', 'none'], {
    defaultText: { en: '`keep`, or `none` for a single run', zh: 'keep；单次运行为 none' },
    en: 'how to mirror keys that have a lease: `keep` attaches them to new leases with the same TTL, which the mirror renews; `none` writes them without a lease',
    zh: '如何镜像带租约的 key：`keep` 以相同 TTL 新建租约并由镜像续期；`none` 写入的 key 不带租约',
  }),
  leaseUnknownTtl: duration({
    default: '60s',
    en: 'TTL for leases whose original TTL is unknown',
    zh: 'TTL 未知的租约所用的 TTL',
  }),
};

export type TargetEtcdOptions = OptionsOf<typeof targetEtcdFlags>;
export type MirrorFlags = OptionsOf<typeof mirrorFlags>;

/**
 * Matches an argument of `promote` that is the name of a pin. The name must begin with a letter. To select a pin by any other name or by
 * its ID, the user must pass --snapshot.
 */
export const PIN_WORD = /^(?!latest$)\p{L}/u;
