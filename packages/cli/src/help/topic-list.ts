import type { LocalizedText } from '@etcd-ops/texts';
import type { Command, Example, Flags } from '../options/define-command.ts';

export interface Topic {
  readonly text: LocalizedText;
  /** The entries of the topic's table. An entry is either an example value with its meaning, or a task with its steps. */
  readonly forms?: readonly Example[];
  readonly flags?: Flags;
}

/** The topics of `etcd-ops help TOPIC`. Their pages are in topics.ts. That module imports all shared flags, so it is loaded on demand. */
export const TOPIC_SUMMARIES = {
  storage: {
    en: 'backup stores: a directory, S3, OSS, Azure or Google',
    zh: '备份的位置：目录、S3、OSS、Azure 或 Google',
  },
  etcd: { en: 'how to connect to etcd: endpoints, TLS and users', zh: '如何连接 etcd：endpoints、证书与用户' },
  time: { en: 'how to write a time, a revision or a duration', zh: '时间、revision 与时长的写法' },
  keys: { en: 'how to select keys and Kubernetes objects', zh: '如何选择 key 与 Kubernetes 对象' },
  retention: { en: 'the cron schedule of backups, and how long they are kept', zh: '备份的 cron 计划与保留时长' },
  encryption: { en: 'how backups are compressed and encrypted', zh: '备份的压缩与加密' },
  notifications: {
    en: 'alerts by webhook, Slack or other chats, and heartbeats',
    zh: '如何获知问题：webhook、聊天机器人与心跳',
  },
  nats: { en: 'how to connect to the services of a fleet', zh: '如何连接多集群部署的服务' },
  settings: { en: 'environment variables and the configuration file', zh: '环境变量与配置文件' },
  changes: {
    en: 'how to change a setting, pause, move, upgrade or uninstall',
    zh: '如何修改设置、暂停、迁移、升级或卸载',
  },
  rotation: { en: 'key rotation, and how to change a password or certificate', zh: '密钥轮换，以及如何更换密码或证书' },
  copies: { en: 'how to keep an off-site copy, and restore from it', zh: '如何保留异地副本，并从中恢复' },
  monitoring: { en: 'health checks, Prometheus metrics and alerts', zh: '健康检查、Prometheus 指标与告警' },
  maintenance: { en: 'how to defragment and compact etcd', zh: '如何对 etcd 做碎片整理与历史压缩' },
  audit: { en: 'test restores, recovery drills and evidence for audits', zh: '恢复测试、恢复演练与审计证据' },
  erasure: {
    en: 'how to erase a value from all backups (leaks, GDPR)',
    zh: '如何从所有备份中清除某个值（泄露、GDPR）',
  },
  'exit-codes': { en: 'what each exit code means', zh: '各退出码的含义' },
} as const satisfies Record<string, LocalizedText>;

export type TopicName = keyof typeof TOPIC_SUMMARIES;
export const TOPIC_NAMES = Object.keys(TOPIC_SUMMARIES) as TopicName[];

/** The help page of a command refers to a topic if the command has one of the topic's flags. */
const FLAGS_OF_TOPICS: Partial<Record<TopicName, readonly string[]>> = {
  storage: ['storageProvider'],
  etcd: ['endpoints'],
  time: ['time', 'since', 'until', 'timeline'],
  keys: ['kind'],
  retention: ['keepDaily'],
  encryption: ['encryptionRecipients'],
  notifications: ['notifyUrl'],
  nats: ['nats'],
  monitoring: ['metricsCompat'],
  maintenance: ['defragSchedule'],
};

export function isTopic(name: string): name is TopicName {
  return Object.hasOwn(TOPIC_SUMMARIES, name);
}

export function topicsFor({ flags }: Command): TopicName[] {
  return TOPIC_NAMES.filter((topic) => FLAGS_OF_TOPICS[topic]?.some((key) => key in flags));
}
