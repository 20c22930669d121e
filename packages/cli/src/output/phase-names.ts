import type { LocalizedText } from '@etcd-ops/texts';

/** The names that progress lines show. The keys are the phase IDs, which `--progress json` prints and which must not change. */
const PHASE_NAMES: Readonly<Record<string, LocalizedText>> = {
  boot: { en: 'starting etcd', zh: '启动 etcd' },
  buckets: { en: 'copying metadata', zh: '复制元数据' },
  check: { en: 'checking the snapshot', zh: '检查快照' },
  compare: { en: 'comparing', zh: '比较' },
  copy: { en: 'copying', zh: '复制' },
  deltas: { en: 'checking deltas', zh: '检查增量备份' },
  export: { en: 'exporting', zh: '导出' },
  fetch: { en: 'downloading', zh: '下载' },
  finish: { en: 'finishing', zh: '收尾' },
  full: { en: 'reading the full snapshot', zh: '读取全量备份' },
  fulls: { en: 'checking full snapshots', zh: '检查全量备份' },
  hash: { en: 'computing the hash', zh: '计算哈希' },
  history: { en: 'reading the history', zh: '读取历史' },
  import: { en: 'importing', zh: '导入' },
  index: { en: 'indexing keys', zh: '建立 key 索引' },
  leases: { en: 'processing leases', zh: '处理租约' },
  members: { en: 'writing data directories', zh: '写入数据目录' },
  merge: { en: 'merging deltas', zh: '合并增量备份' },
  pages: { en: 'checking the database', zh: '检查数据库' },
  plan: { en: 'planning', zh: '制定计划' },
  prove: { en: 'checking consistency', zh: '一致性检查' },
  publish: { en: 'moving files into place', zh: '移入目标位置' },
  rows: { en: 'processing keys', zh: '处理 key' },
  scan: { en: 'scanning the database', zh: '扫描数据库' },
  snapshot: { en: 'taking the snapshot', zh: '创建快照' },
  start: { en: 'starting', zh: '开始' },
  store: { en: 'uploading', zh: '上传' },
  'stored bytes': { en: 'reading the file', zh: '读取文件' },
  translate: { en: 'converting backups', zh: '转换备份' },
  unpack: { en: 'unpacking', zh: '解包' },
  wait: { en: 'waiting', zh: '等待' },
};

const READING_STORE: LocalizedText = { en: 'reading from the store', zh: '读取存储' };

/** Returns the name of a phase for users. A phase without a name, such as one that a newer service reports, is shown by its ID. */
export function phaseName(phase: string, bytesTotal: number): LocalizedText {
  // The phase `store` can mean either uploading to the store or reading from it (`StoreProgress`). Only an upload has a known total size.
  if (phase === 'store' && bytesTotal === 0) return READING_STORE;
  return PHASE_NAMES[phase] ?? { en: phase, zh: phase };
}

/** Returns whether a phase counts files or revisions instead of bytes. */
export function countsItems(phase: string): boolean {
  return ['export', 'import', 'translate'].includes(phase);
}
