import type { OptionsOf } from './define-command.ts';
import { directory, file, list, text, type Flag } from './flag.ts';

/**
 * The flags that connect to an existing NATS server instead of starting a private one. The aliases match the settings of the services, so
 * that the same environment variables work for commands and services.
 */
export const natsFlags = {
  nats: list({
    section: 'daemon',
    aliases: ['nats-url'],
    value: 'urls',
    defaultText: { en: 'a private NATS server that this command starts', zh: '随本命令启停的内置 NATS' },
    en: 'NATS to use, such as nats://host:4222',
    zh: '使用已有的 NATS，如 nats://host:4222',
  }),
  natsTokenFile: file({ section: 'daemon', en: 'file with the NATS token', zh: '保存 NATS token 的文件' }),
  natsUser: text({ section: 'daemon', en: 'NATS user name', zh: 'NATS 用户名' }),
  natsPasswordFile: file({ section: 'daemon', en: 'file with the NATS password', zh: '保存该用户密码的文件' }),
  natsNkey: file({
    section: 'daemon',
    aliases: ['nats-nkey-file'],
    en: 'nkey seed file for NATS',
    zh: '保存 NATS nkey 种子的文件',
  }),
  natsCreds: file({
    section: 'daemon',
    aliases: ['nats-creds-file'],
    en: 'credentials file for NATS (.creds)',
    zh: 'NATS 凭证文件（.creds）',
  }),
  natsCacert: file({
    section: 'daemon',
    aliases: ['nats-ca-file'],
    en: 'CA certificate of NATS (PEM)',
    zh: 'NATS 的 CA 证书（PEM）',
  }),
  natsCert: file({
    section: 'daemon',
    aliases: ['nats-cert-file'],
    en: 'client certificate for NATS (PEM)',
    zh: '连接 NATS 的客户端证书（PEM）',
  }),
  natsKey: file({
    section: 'daemon',
    aliases: ['nats-key-file'],
    en: 'client key for NATS (PEM)',
    zh: '该证书的私钥（PEM）',
  }),
};

/** The flags of commands that send requests to a running daemon or fleet, and start no NATS server. */
export const runningNatsFlags = {
  ...natsFlags,
  nats: { ...natsFlags.nats, defaultText: { en: 'the private server of --state-dir', zh: '--state-dir 的内置 NATS' } },
};

/** The credentials for sending an operator's requests, if the NATS server has a separate account named OPS for those requests. */
export const natsOpsFlags = {
  natsOpsUser: text({ section: 'ops', en: 'NATS user name in the account OPS', zh: 'OPS 账户中的 NATS 用户名' }),
  natsOpsPasswordFile: file({
    section: 'ops',
    en: 'file with the password of --nats-ops-user',
    zh: '保存该用户密码的文件',
  }),
  natsOpsNkey: file({
    section: 'ops',
    aliases: ['nats-ops-nkey-file'],
    en: 'nkey seed file for the NATS account OPS',
    zh: '保存 OPS 账户 nkey 种子的文件',
  }),
  natsOpsCreds: file({
    section: 'ops',
    aliases: ['nats-ops-creds-file'],
    en: 'credentials file for the NATS account OPS (.creds)',
    zh: 'OPS 账户凭证文件（.creds）',
  }),
};

/**
 * The flags of commands that can read backups in two ways: by themselves, or with --nats through a fleet's restorer service. These commands
 * accept --nats only on the command line. Otherwise, a NATS address in an environment variable that was meant for the host's services would
 * make these commands read through the fleet.
 */
export const remoteReadFlags = {
  ...natsFlags,
  nats: {
    ...natsFlags.nats,
    lineOnly: true,
    section: 'source',
    conflicts: ['from-file', 'data-dir'],
    defaultText: { en: 'this command reads the backups itself', zh: '由本命令直接读取备份' },
    en: "URL of the fleet's NATS server, such as nats://host:4222; the fleet's restorer services then read the backups. You need the permissions of the NATS user reader-ops",
    zh: '由该 NATS 上的 restorer 读取，如 nats://host:4222；用户需有读取权限（reader-ops）',
  },
  ...natsOpsFlags,
} satisfies typeof natsFlags & typeof natsOpsFlags;

export type RemoteReadOptions = OptionsOf<typeof remoteReadFlags>;

const inFindingSection = <Value>(flag: Flag<Value>): Flag<Value> => ({ ...flag, section: 'finding' });

/** Flags of commands that use a daemon only to find the cluster and its backups. */
export const findingDaemonFlags = {
  stateDir: directory({
    section: 'finding',
    defaultText: {
      en: 'your running daemons, and the installed service',
      zh: '本用户运行中的守护进程，以及已安装的服务',
    },
    en: 'without --bucket: use the store, endpoints and certificates of the daemon with this state directory',
    zh: '未给出 --bucket 时：从该状态目录的守护进程获取存储、endpoints 与证书',
  }),
};

/** Like `findingDaemonFlags`, for commands that can also ask a fleet. */
export const findingFlags = {
  ...findingDaemonFlags,
  nats: list({
    section: 'finding',
    aliases: ['nats-url'],
    value: 'urls',
    en: 'without --bucket: get the store and endpoints from the fleet at this NATS URL, such as nats://host:4222',
    zh: '未给出 --bucket 时：从该 NATS 上的多集群配置获取，如 nats://host:4222',
  }),
  natsTokenFile: inFindingSection(natsFlags.natsTokenFile),
  natsUser: inFindingSection(natsFlags.natsUser),
  natsPasswordFile: inFindingSection(natsFlags.natsPasswordFile),
  natsNkey: inFindingSection(natsFlags.natsNkey),
  natsCreds: inFindingSection(natsFlags.natsCreds),
  natsCacert: inFindingSection(natsFlags.natsCacert),
  natsCert: inFindingSection(natsFlags.natsCert),
  natsKey: inFindingSection(natsFlags.natsKey),
};
