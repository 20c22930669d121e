import { wrap } from '@etcd-ops/texts';
import { notifyFlags } from '../options/alarm-options.ts';
import { asOfFlags } from '../options/as-of-option.ts';
import { flagName } from '../options/define-command.ts';
import { etcdFlags } from '../options/etcd-options.ts';
import { configFlag } from '../options/general-flags.ts';
import { keysFlags } from '../options/keys-options.ts';
import { encryptionAtRestFlags, kubernetesFlags } from '../options/kubernetes-options.ts';
import { momentFlags } from '../options/moment-options.ts';
import { natsFlags, natsOpsFlags } from '../options/nats-options.ts';
import { encryptionChoiceFlags, identityFlags, packingFlags } from '../options/packing-options.ts';
import { repositoryFlags, uploadFlags } from '../options/repository-options.ts';
import { lockFlags, retentionFlags } from '../options/retention-options.ts';
import { scheduleFlags } from '../options/schedule-options.ts';
import { writerFlags } from '../options/writer-options.ts';
import { EXIT_CODES } from './exit-codes.ts';
import { flagRow, type HelpOptions, page, section, table } from './render-help.ts';
import { TASK_TOPICS } from './task-topics.ts';
import { TEXTS } from './texts.ts';
import { type Topic, TOPIC_NAMES, type TopicName } from './topic-list.ts';

const TOPICS: Readonly<Record<TopicName, Topic>> = {
  storage: {
    text: {
      en: "--bucket selects the store, and --cluster-name selects one cluster's folder in the store. On a host with a running daemon or the installed service, commands detect both automatically. Credentials come from each cloud's usual environment variables and files, such as AWS_ACCESS_KEY_ID. To replace the credentials, see `etcd-ops help rotation`.",
      zh: '--bucket 指定存储，--cluster-name 指定其中某个集群的目录。本机有运行中的守护进程或已安装的服务时，命令会自动找到二者。凭证取自各家云常用的环境变量与文件，如 AWS_ACCESS_KEY_ID。更换凭证见 `etcd-ops help rotation`。',
    },
    forms: [
      { command: '/var/backups/etcd', en: 'a folder on this host', zh: '本机目录' },
      {
        command: 's3://bucket/folder',
        en: 'Amazon S3; for MinIO or another server, add --store-endpoint',
        zh: 'Amazon S3；MinIO 等其他服务器用 --store-endpoint 指定',
      },
      { command: 'oss://bucket/folder', en: 'Alibaba Cloud OSS', zh: '阿里云 OSS' },
      { command: 'az://container/folder', en: 'Azure Blob Storage', zh: 'Azure Blob Storage' },
      { command: 'gs://bucket/folder', en: 'Google Cloud Storage', zh: 'Google Cloud Storage' },
    ],
    flags: { ...repositoryFlags, ...asOfFlags, ...uploadFlags },
  },
  etcd: {
    text: {
      en: "The connection flags are the same as in etcdctl, and etcdctl's environment variables work too: ETCDCTL_ENDPOINTS, ETCDCTL_CACERT, ETCDCTL_CERT, ETCDCTL_KEY, ETCDCTL_USER and ETCDCTL_PASSWORD. On a host with a running daemon or the installed service, commands use the daemon's endpoints and certificates. To replace a password or a certificate, see `etcd-ops help rotation`.",
      zh: '参数与 etcdctl 相同，其环境变量同样有效：ETCDCTL_ENDPOINTS、ETCDCTL_CACERT、ETCDCTL_CERT、ETCDCTL_KEY、ETCDCTL_USER 和 ETCDCTL_PASSWORD。本机有运行中的守护进程或已安装的服务时，命令会沿用其 endpoints 与证书。更换密码或证书见 `etcd-ops help rotation`。',
    },
    flags: { ...etcdFlags, ...writerFlags },
  },
  time: {
    text: {
      en: "Every flag that takes a time, such as --time for point-in-time recovery (PITR), accepts the following formats. A time without a time zone uses this host's time zone. The command prints the exact time that it uses, and rejects an ambiguous time. Write durations as 30s, 10m, 1h30m, 7d, 2w or 1mo (30 days).",
      zh: '所有表示时间的参数（如用于时间点恢复的 --time）都接受以下写法。未注明时区时使用本机时区。命令会输出它所采用的确切时间；有歧义的时间会被拒绝。时长写作 30s、10m、1h30m、7d、2w 或 1mo（30 天）。',
    },
    forms: [
      { command: '10m', en: '10 minutes ago; also written "10 minutes ago"', zh: '距今多久；也可写 10分钟前' },
      { command: '14:03', en: 'the most recent occurrence of this time of day', zh: '最近一次到达该钟点的时间' },
      {
        command: '"yesterday 14:00"',
        en: 'a day and a time; also "Friday 2pm"',
        zh: '日期加时间；也可写 "昨天 14:00"',
      },
      {
        command: '2026-11-20T06:00:00Z',
        en: 'with a time zone; also "09:25 Asia/Shanghai"',
        zh: '带时区；也可写 "09:25 Asia/Shanghai"',
      },
      { command: '@1795154400', en: 'Unix seconds or milliseconds', zh: 'Unix 秒或毫秒' },
    ],
    flags: momentFlags,
  },
  keys: {
    text: {
      en: 'The commands get, history, diff, usage, deleted, undelete and rollback select keys as etcdctl does, and Kubernetes objects as kubectl does. For the keys that encrypt backups, see `etcd-ops help encryption`.',
      zh: 'get、history、diff、usage、deleted、undelete 和 rollback 按 etcdctl 的写法接受 key，按 kubectl 的写法接受 Kubernetes 对象。用于加密备份的密钥见 `etcd-ops help encryption`。',
    },
    forms: [
      { command: '/app/limits', en: 'one key', zh: '单个 key' },
      { command: '--prefix /app/', en: 'all keys with this prefix', zh: '以此开头的所有 key' },
      { command: '-n shop', en: 'a namespace with its objects', zh: '一个命名空间及其中的对象' },
      { command: 'deploy,svc -n shop', en: 'objects of these kinds in a namespace', zh: '命名空间中某些类型的对象' },
      { command: 'deploy/web -n shop', en: 'one object', zh: '单个对象' },
      { command: '-l app=web', en: 'objects with a label', zh: '带有某个标签的对象' },
    ],
    flags: { ...keysFlags, ...kubernetesFlags, ...encryptionAtRestFlags },
  },
  retention: {
    text: {
      en: "A full snapshot is a copy of etcd's whole database, taken on a cron schedule. Deltas are incremental backups that contain every change between two full snapshots. You can restore a point in time as long as two things are kept: a full snapshot from before that point, and the deltas from that snapshot up to that point. --preset recommended suits most clusters, and is short for --schedule @daily --enable-compression --compression-policy zstd --point-in-time-window 7d --max-backups 7. Without the preset, 240 uncompressed full snapshots are kept. `etcd-ops gc plan` shows what a retention policy would delete, and `etcd-ops help changes` shows how to change the policy.",
      zh: '全量备份是 etcd 整个数据库的快照，按 cron 计划执行。增量备份保存两次全量备份之间的每一次变更。只要某个时间点之前的全量备份及其后的增量备份都还在，就能恢复到该时间点。--preset recommended 适合大多数集群，相当于 --schedule @daily --enable-compression --compression-policy zstd --point-in-time-window 7d --max-backups 7。不使用它时会保留 240 个未压缩的全量备份。`etcd-ops gc plan` 可显示保留策略将删除什么；修改方法见 `etcd-ops help changes`。',
    },
    flags: { ...retentionFlags, schedule: scheduleFlags.schedule, ...lockFlags },
  },
  encryption: {
    text: {
      en: 'Backups are encrypted with age. `age-keygen -o key.txt` creates a key pair. The daemon needs the public key (the recipient), and commands that read backups need the file with the private key (the identity). Keep a copy of that file elsewhere, because nothing can be restored without it. A daemon without the private key cannot run test restores. To get test restores, either pass --identity-file to the daemon, or run `etcd-ops verify --prove --newest --record` daily on a host that has the private key. For key rotation, see `etcd-ops help rotation`.',
      zh: '备份使用 age 加密。`age-keygen -o key.txt` 生成一对密钥：守护进程使用公钥（recipient），读取备份的命令使用该文件（identity）。请在别处保存该文件的副本，没有它就无法恢复。没有私钥的守护进程无法验证备份：请为其给出 --identity-file，或每天在持有该文件的主机上运行 `etcd-ops verify --prove --newest --record`。更换密钥见 `etcd-ops help rotation`。',
    },
    flags: { ...packingFlags, ...encryptionChoiceFlags, ...identityFlags },
  },
  notifications: {
    text: {
      en: 'The daemon sends a notification when a problem begins, and again when it is resolved. These are the same problems that `status` reports. The notification includes the command that fixes the problem. A daemon that has stopped cannot send anything, so also give it a heartbeat URL from Healthchecks or Uptime Kuma. Those services alert you when the heartbeats stop. `etcd-ops notify test` tests both the webhook and the heartbeat, and `etcd-ops help changes` shows how to add or remove them. `etcd-ops up` reads the notification settings from the `notifications` section of its YAML file. A fleet reads them from the environment variable ETCD_OPS_SCHEDULER_NOTIFICATIONS.',
      zh: '`status` 中的每个问题在开始和结束时，守护进程都会发送通知，并附上处理命令。已停止的守护进程无法发送通知，因此请同时给出 Healthchecks 或 Uptime Kuma 的心跳地址：调用停止时它们会告警。`etcd-ops notify test` 可测试二者，添加或移除的方法见 `etcd-ops help changes`。`up` 从配置文件的 `notifications` 读取这些设置，多集群部署则从 ETCD_OPS_SCHEDULER_NOTIFICATIONS 读取。',
    },
    flags: notifyFlags,
  },
  nats: {
    text: {
      en: 'A single cluster needs no NATS set-up. The services of etcd-ops communicate over NATS, but `snapshot` and `up` start a private NATS server. Commands on the same host find that server automatically. You need these flags only for a fleet with its own NATS. With --nats, a command sends its request to that fleet instead of reading the store itself. `etcd-ops nats-config` generates the NATS users and their permissions.',
      zh: '单个集群无需配置 NATS。etcd-ops 的各服务通过 NATS 通信，但 `snapshot` 和 `up` 会启动内置的服务器，同一主机上的命令能自动找到它；只有使用独立 NATS 的多集群部署才需要这些参数。给出 --nats 时，命令向该部署查询，而不是自己读取存储。`etcd-ops nats-config` 可生成用户及其权限。',
    },
    flags: { ...natsFlags, ...natsOpsFlags },
  },
  settings: {
    text: {
      en: `${TEXTS.precedence.en} To change a setting of a daemon, see \`etcd-ops help changes\`.`,
      zh: `${TEXTS.precedence.zh}修改守护进程的设置见 \`etcd-ops help changes\`。`,
    },
    forms: [
      { command: '--max-backups 48', en: 'as a flag', zh: '命令行参数' },
      { command: 'ETCD_OPS_MAX_BACKUPS=48', en: 'as an environment variable', zh: '对应的环境变量' },
      {
        command: 'max-backups: 48',
        en: "in the configuration file, at the top level for all commands, or under one command's name",
        zh: '写在文件中，对所有子命令生效，或写在某个子命令的名称之下',
      },
    ],
    flags: { config: configFlag },
  },
  ...TASK_TOPICS,
  'exit-codes': {
    text: {
      en: 'Exit code 0 means that the command did everything that you requested. After a failure, the command prints the cause and what to do on standard error.',
      zh: '退出码 0 表示所要求的操作已全部完成。每次失败都会在标准错误上给出原因和处理办法。',
    },
    forms: Object.entries(EXIT_CODES).map(([code, meaning]) => ({ command: code, ...meaning })),
  },
};

/** Returns the first topic that lists a flag, whose name is given without the dashes. */
export function topicOfFlag(name: string): TopicName | undefined {
  return TOPIC_NAMES.find((topic) => Object.keys(TOPICS[topic].flags ?? {}).some((key) => flagName(key) === name));
}

export function renderTopic(name: TopicName, options: HelpOptions): string {
  const { language, width } = options;
  const { text, forms = [], flags = {} } = TOPICS[name];
  const formRows = forms.map((form) => ({ left: form.command, right: form[language] }));
  const flagRows = Object.entries(flags)
    .filter(([, flag]) => flag.kind !== 'unneeded')
    .map(([key, flag]) => flagRow({ key, name: flagName(key), flag }, language, 'short'));
  return page([
    wrap(text[language], width),
    table(formRows, options),
    section(TEXTS.topicFlags[language], table(flagRows, options)),
  ]);
}
