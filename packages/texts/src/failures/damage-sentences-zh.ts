import type { ErrorCode } from '@etcd-ops/core';
import { at, type FailureSentences } from './sentence.ts';

const damagedFile = (what: string, why: string): FailureSentences => ({
  what: ({ key, path }) => `${what}${at(key, path)}`,
  why,
  remedy: (_, say) => `改用另一个全量备份；${say.command('list')} 会列出所有全量备份。`,
});

/** Chinese descriptions of the error codes for damaged files and objects. */
export const DAMAGED_ZH = {
  BOLT_DAMAGED: damagedFile('数据库文件已损坏', '数据库文件违反了 bbolt 格式。'),
  MVCC_DAMAGED: damagedFile('数据库文件不是完好的 etcd 存储', 'bbolt 格式正确，但内容不是完好的 etcd 数据。'),
  SNAPSHOT_HASH_MISMATCH: damagedFile('快照的哈希不符', 'etcd 附在快照末尾的 SHA-256 与内容不一致。'),
  DELTA_DAMAGED: damagedFile('增量备份已损坏', '增量备份不符合格式，或校验和错误。'),
  MANIFEST_DAMAGED: damagedFile('清单已损坏', '清单的内容与写入时不同。'),
  OBJECT_DAMAGED: damagedFile('备份对象已损坏', '备份或快照文件的格式、大小或校验和不正确。'),
  ROW_BLOCK_DAMAGED: damagedFile('数据块已损坏', '数据块不符合格式。'),
  WAL_DAMAGED: {
    what: ({ path }) => `预写日志（WAL）已损坏${at(path)}`,
    why: '日志不符合格式，或 CRC 错误。',
    remedy: '不要用它启动 etcd；请恢复该成员。',
  },
  RAFT_SNAPSHOT_DAMAGED: {
    what: ({ path }) => `raft 快照文件已损坏${at(path)}`,
    why: '文件不符合格式，或 CRC 错误。',
    remedy: '不要用它启动 etcd；请恢复该成员。',
  },
} satisfies Partial<Record<ErrorCode, FailureSentences>>;
