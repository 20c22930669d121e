import type { LocalizedText } from '@etcd-ops/texts';

/** Headings for flags in help, in this order; a command's own flags come first. */
export const SECTIONS = {
  own: { en: 'Options', zh: '选项' },
  keys: { en: 'Keys', zh: 'key 的选择' },
  point: { en: 'Point in time', zh: '时间点' },
  kubernetes: { en: 'Kubernetes objects', zh: 'Kubernetes 对象' },
  change: { en: 'Changes during the restore', zh: '恢复时的改动' },
  source: { en: 'Source', zh: '读取来源' },
  member: { en: 'New cluster', zh: '新集群' },
  etcd: { en: 'etcd cluster', zh: 'etcd 集群' },
  write: { en: 'Writing keys', zh: '写入 key' },
  repository: { en: 'Backup location', zh: '备份存放位置' },
  finding: { en: 'Finding the cluster', zh: '查找集群' },
  target: { en: 'Copy target', zh: '复制目标' },
  store: { en: 'Object storage (S3, OSS, ABS, GCS)', zh: '对象存储（S3、OSS、ABS、GCS）' },
  upload: { en: 'Uploads (S3, OSS, ABS, GCS)', zh: '上传（S3、OSS、ABS、GCS）' },
  offsite: { en: 'Off-site copy', zh: '异地副本' },
  schedule: { en: 'Schedule', zh: '计划' },
  retention: { en: 'Retention', zh: '保留策略' },
  compression: { en: 'Compression', zh: '压缩' },
  encryption: { en: 'Encryption', zh: '加密' },
  files: { en: 'Files of the host', zh: '主机文件' },
  alarm: { en: 'Alarm for deletions', zh: '删除告警' },
  notify: { en: 'Notifications', zh: '通知' },
  daemon: { en: 'Daemon', zh: '守护进程' },
  console: { en: 'Console', zh: '控制台' },
  ops: { en: 'NATS account OPS', zh: 'NATS 账户 OPS' },
  general: { en: 'Output and configuration', zh: '输出与配置' },
} as const satisfies Record<string, LocalizedText>;

export type SectionName = keyof typeof SECTIONS;
export const SECTION_NAMES = Object.keys(SECTIONS) as SectionName[];
