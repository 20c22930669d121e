import type { OptionsOf } from './define-command.ts';
import { boolean, duration, endpoints, file, text } from './flag.ts';
import { fieldWithDefault } from './spec-fields.ts';

/** The address of a live etcd, and the credentials for it. */
export const etcdAccessFlags = {
  endpoints: endpoints({
    field: 'endpoints',
    section: 'etcd',
    short: 'e',
    value: 'urls',
    defaultText: { en: '127.0.0.1:2379', zh: '127.0.0.1:2379' },
    en: 'etcd endpoints of one cluster; the scheme defaults to https with certificates, else http',
    zh: 'etcd endpoints；未写协议时，提供了证书则用 https，否则用 http',
  }),
  cacert: file({
    field: 'tls.caFile',
    section: 'etcd',
    aliases: ['ca-cert', 'ca-cert-file', 'trusted-ca-file'],
    en: 'CA certificate of etcd (PEM)',
    zh: 'etcd CA 证书（PEM）',
  }),
  cert: file({
    field: 'tls.certFile',
    section: 'etcd',
    aliases: ['cert-file'],
    en: 'client certificate (PEM)',
    zh: '客户端证书（PEM）',
  }),
  key: file({
    field: 'tls.keyFile',
    section: 'etcd',
    aliases: ['key-file'],
    en: 'key of the client certificate (PEM)',
    zh: '客户端证书的私钥（PEM）',
  }),
  insecureSkipTlsVerify: boolean({
    field: 'tls.insecureSkipVerify',
    section: 'etcd',
    en: 'skip verification of server certificates',
    zh: '跳过服务器证书验证',
    warning: {
      en: 'certificates are not verified, so a man in the middle could read and change the backup',
      zh: '未验证证书：中间人可能读取并篡改备份',
    },
  }),
  insecureTransport: boolean({
    section: 'etcd',
    default: true,
    en: "allow unencrypted connections. If false, http:// is refused, and endpoints without a scheme use https. The server's certificate is verified with --cacert or the system's CAs",
    zh: '未写协议且未提供证书时是否允许明文；false：未写协议的 endpoint 一律用 https（未给 --cacert 时用系统 CA 验证），http:// 会被拒绝',
  }),
  etcdUsername: text({
    field: 'auth.username',
    section: 'etcd',
    value: 'name',
    aliases: ['user'],
    secret: 'behind-colon',
    form: 'user',
    en: 'etcd user, or user:password; you are prompted if the password is missing; full snapshots need the root role',
    zh: 'etcd 用户名，或 用户名:密码；未给密码时在终端上询问；全量备份需要 root 角色',
  }),
  etcdPasswordFile: file({
    field: 'auth.passwordFile',
    section: 'etcd',
    en: 'file that contains the etcd password',
    zh: '保存 etcd 密码的文件',
  }),
  etcdPassword: text({
    section: 'etcd',
    value: 'password',
    aliases: ['password'],
    secret: 'whole',
    form: 'verbatim',
    en: 'etcd password; briefly visible in the process list, so prefer ETCD_OPS_ETCD_PASSWORD or --etcd-password-file',
    zh: 'etcd 密码；读取后即从进程列表中抹去，但此前可被看到；建议改用 ETCD_OPS_ETCD_PASSWORD 或 --etcd-password-file',
    notInFile: true,
  }),
  maintenanceUsername: text({
    field: 'maintenanceAuth.username',
    section: 'etcd',
    value: 'name',
    en: 'etcd user with the root role for full snapshots and defragmentation; --etcd-username then needs only read access',
    zh: '另一个具有 root 角色的 etcd 用户，用于全量备份与碎片整理；此时 --etcd-username 只需读权限',
  }),
  maintenancePasswordFile: file({
    field: 'maintenanceAuth.passwordFile',
    section: 'etcd',
    en: 'password file of --maintenance-username',
    zh: '保存 --maintenance-username 密码的文件',
  }),
};

export const etcdTimeoutFlags = {
  etcdConnectionTimeout: duration({
    field: 'timeouts.connectMs',
    section: 'etcd',
    aliases: ['dial-timeout'],
    default: '30s',
    en: 'timeout of a connection attempt',
    zh: 'etcd 连接超时时间',
  }),
  etcdSnapshotTimeout: duration({
    field: 'timeouts.snapshotMs',
    section: 'etcd',
    default: '15m',
    en: 'timeout of a full snapshot',
    zh: 'etcd 全量备份超时时间',
  }),
  etcdDefragTimeout: duration({
    ...fieldWithDefault('timeouts.defragMs'),
    section: 'etcd',
    en: 'timeout for defragmenting one member',
    zh: 'etcd 碎片整理超时时间',
  }),
};

/** Connection flags for a live etcd, shared by every command that connects to one. */
export const etcdFlags = { ...etcdAccessFlags, ...etcdTimeoutFlags };

export type EtcdOptions = OptionsOf<typeof etcdFlags>;
