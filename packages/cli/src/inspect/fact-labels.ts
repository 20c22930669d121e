import { formatBytes, formatCount, ownText } from '@etcd-ops/texts';
import type { z } from 'zod';
import type { INSPECT_DOCUMENTS } from './inspect-documents.ts';

type KeysOf<Schema> = Schema extends z.ZodObject<infer Shape, z.core.$ZodObjectConfig> ? keyof Shape : never;
type InspectedFact = KeysOf<(typeof INSPECT_DOCUMENTS)[keyof typeof INSPECT_DOCUMENTS]>;

/** Chinese labels of the fields that `inspect` and `info` print. All other labels are derived from the field's JSON name. */
const LABELS_ZH: Record<Exclude<InspectedFact, 'kind' | 'warnings' | 'damages' | 'changes'>, string> &
  Record<string, string> = {
  path: '路径',
  sound: '完好',
  bytes: '大小',
  encryption: '加密',
  format: '格式',
  recipients: '接收者',
  codec: '压缩方式',
  revision: 'revision',
  compactRevision: '压缩 revision',
  firstRevision: '首个 revision',
  lastRevision: '最后 revision',
  unfinishedCompaction: '未完成的压缩',
  rows: '行数',
  tombstones: '删除标记',
  rowBytes: '行的大小',
  rowBlocks: '行块数',
  leases: '租约',
  hashKv: 'HashKV',
  hash: '哈希',
  lastRevisionDigest: '最后 revision 的摘要',
  storageVersion: '存储版本',
  clusterVersion: '集群版本',
  consistentIndex: '已应用的日志索引',
  term: '任期',
  members: '成员',
  authEnabled: '已启用认证',
  authRevision: '认证 revision',
  alarms: '告警',
  databaseBytes: '数据库大小',
  pageSize: '页大小',
  pages: '页数',
  freePages: '空闲页数',
  trailingHash: '末尾的哈希',
  manifest: '清单',
  cluster: '集群',
  timeline: '时间线',
  clusterId: '集群 ID',
  memberId: '成员 ID',
  etcdVersion: 'etcd 版本',
  createdAt: '创建时间',
  firstObserved: '最早的时间',
  lastObserved: '最晚的时间',
  epoch: '纪元',
  sha256: 'SHA-256',
  observed: '记录时间',
  gone: '已结束的租约',
  full: '全量备份',
  segments: '日志段数',
  logBytes: '日志大小',
  entries: '日志条目',
  firstIndex: '首个索引',
  lastIndex: '最后索引',
  commit: '已提交索引',
  configChanges: '成员变更',
  snapshots: '快照',
  v2Writes: 'v2 写入',
  index: '索引',
  voters: '投票成员',
  v2Keys: 'v2 key 数',
  v2Examples: 'v2 key 示例',
  entriesAhead: '尚未应用的条目',
  startRevision: '启动后的 revision',
  wal: '日志',
  raftSnapshot: 'raft 快照',
  key: '对象',
  layout: '目录格式',
  store: '存储',
  timelines: '时间线数',
  fulls: '全量备份数',
  fullBytes: '全量备份大小',
  deltas: '增量备份数',
  deltaBytes: '增量备份大小',
  headRevision: '最新 revision',
  newestTime: '最新时间',
  newestFull: '最新的全量备份',
  incomplete: '不完整的对象',
  damaged: '损坏的对象',
  foreign: '其他文件',
  version: '格式版本',
  finishedAt: '完成时间',
  plainBytes: '原始大小',
  storedBytes: '存储大小',
  plainSha256: '原始内容的 SHA-256',
  storedSha256: '存储内容的 SHA-256',
  lastRevisionRows: '最后 revision 的行数',
  cause: '起因',
  puts: '写入数',
  deletions: '删除数',
  ranges: '范围',
};

const KINDS_ZH: Readonly<Record<string, string>> = {
  full: '全量备份',
  delta: '增量备份',
  manifest: '清单',
  repository: '备份仓库',
  wal: '日志',
  'raft snapshot': 'raft 快照',
  'data directory': '数据目录',
  'cluster record': '集群记录',
  'timeline record': '时间线记录',
  'lease object': '租约对象',
  'set-aside changes': '另行保存的变更',
};

/** Turns a field name such as `firstRevision` into a label such as `first revision`. */
export function factLabel(name: string): string {
  const en = name
    .replace('hashKv', 'HashKV')
    // The last `replaceAll` handles the word after `v2`, as in `v2Keys`.
    .replace('v2', 'v2 ')
    .replaceAll(/(?<=[a-z0-9])[A-Z](?=[a-z])/g, (letter) => ` ${letter.toLowerCase()}`)
    .replaceAll(/ +([A-Z])(?=[a-z])/g, (_, letter: string) => ` ${letter.toLowerCase()}`);
  return ownText({ en, zh: LABELS_ZH[name] ?? en });
}

export function kindLabel(kind: string): string {
  return ownText({ en: kind, zh: KINDS_ZH[kind] ?? kind });
}

export function factValue(name: string, value: unknown): string {
  if (typeof value === 'boolean') return ownText(value ? { en: 'yes', zh: '是' } : { en: 'no', zh: '否' });
  if (typeof value === 'string') return value;
  if (typeof value !== 'number') return typeof value === 'bigint' ? String(value) : JSON.stringify(value);
  // No digit grouping, so that users can compare the hash with the output of etcdctl.
  if (name === 'hash') return String(value);
  return /bytes$/i.test(name) ? formatBytes(value) : formatCount(value);
}
