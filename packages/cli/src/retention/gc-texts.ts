import type { RetentionDecision } from '@etcd-ops/core';
import { formatCount, ownText, type LocalizedText } from '@etcd-ops/texts';

const KINDS: Readonly<Record<RetentionDecision['kind'], LocalizedText>> = {
  full: { en: 'full snapshot', zh: '全量备份' },
  delta: { en: 'delta', zh: '增量备份' },
  orphan: { en: 'incomplete object', zh: '不完整的对象' },
  leases: { en: 'lease object', zh: '租约对象' },
  summary: { en: 'deletion record', zh: '删除摘要' },
  damaged: { en: 'damaged object', zh: '损坏的对象' },
};

/**
 * The Chinese text of each reason for keeping or deleting a backup, by its code. The English reason, which has more details, is part of the
 * decision itself.
 */
const REASONS_ZH: Readonly<Record<RetentionDecision['code'], string>> = {
  newest: '属于最新的备份链',
  proven: '属于最近通过恢复测试的备份链',
  pinned: '已固定的 revision 需要它',
  rule: '保留规则要求保留',
  window: '按时间点恢复的窗口需要它',
  'host-files': '带有某台主机最新的文件',
  needed: '保留的备份需要它',
  young: '刚写入不久',
  locked: '存储已将其锁定',
  unrecorded: '尚无更新的备份取代它',
  damaged: '已损坏',
  later: '不含该时间点之前的数据',
  before: '含有该时间点之前的数据',
  'beyond-policy': '没有任何保留规则要求保留',
  unneeded: '保留的全量备份都不需要它',
  superseded: '更大的增量备份已包含相同内容',
  stranded: '没有备份链能到达它',
  orphan: '不属于任何完整的备份',
};

export function describeReason({ code, reason }: RetentionDecision): string {
  return ownText({ en: reason, zh: REASONS_ZH[code] });
}

/** Returns a text such as `3 full snapshots`. */
export function countOfKind(count: number, kind: RetentionDecision['kind']): LocalizedText {
  const { en, zh } = KINDS[kind];
  return { en: `${formatCount(count)} ${en}${count === 1 ? '' : 's'}`, zh: `${formatCount(count)} 个${zh}` };
}
