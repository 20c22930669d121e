import type { RetentionDecision } from '@etcd-ops/core';
import { formatCount, type LocalizedText } from '@etcd-ops/texts';

const KINDS: Readonly<Record<RetentionDecision['kind'], LocalizedText>> = {
  full: { en: 'full snapshot', zh: '全量备份' },
  delta: { en: 'delta', zh: '增量备份' },
  orphan: { en: 'incomplete object', zh: '不完整的对象' },
  leases: { en: 'lease object', zh: '租约对象' },
  summary: { en: 'deletion record', zh: '删除摘要' },
  damaged: { en: 'damaged object', zh: '损坏的对象' },
};

/**
 * The text of each reason for keeping or deleting a backup, by its code. The field `reason` of a retention decision is terse, and cannot be
 * reworded because it is a value in JSON output. Where an entry here is a function, it receives that `reason`, and copies details from it,
 * such as a rule, a host or the expiry of a lock.
 */
const REASONS: Readonly<Record<RetentionDecision['code'], { en: string | ((reason: string) => string); zh: string }>> =
  {
    newest: { en: 'part of the newest backup chain', zh: '属于最新的备份链' },
    proven: { en: 'part of the last chain that passed a test restore', zh: '属于最近通过恢复测试的备份链' },
    pinned: { en: (reason) => reason, zh: '已固定的 revision 需要它' },
    rule: { en: describeRule, zh: '保留规则要求保留' },
    window: { en: 'needed for the point-in-time recovery window', zh: '按时间点恢复的窗口需要它' },
    'host-files': { en: (reason) => reason, zh: '带有某台主机最新的文件' },
    needed: { en: 'needed by a backup that is kept', zh: '保留的备份需要它' },
    young: { en: 'written too recently to be deleted', zh: '刚写入不久，暂不能删除' },
    locked: { en: (reason) => `cannot be deleted while ${reason.split(';')[0]}`, zh: '存储已将其锁定，暂不能删除' },
    unrecorded: { en: 'not yet replaced by a newer backup', zh: '尚无更新的备份取代它' },
    damaged: { en: (reason) => reason, zh: '已损坏' },
    later: { en: 'has no data from before the given point in time', zh: '不含该时间点之前的数据' },
    before: { en: 'has data from before the given point in time', zh: '含有该时间点之前的数据' },
    'beyond-policy': { en: 'no retention rule keeps it', zh: '没有任何保留规则要求保留' },
    unneeded: { en: 'not needed by any backup that is kept', zh: '保留的全量备份都不需要它' },
    superseded: { en: 'already merged into a larger delta', zh: '更大的增量备份已包含相同内容' },
    stranded: { en: 'cannot be restored: earlier revisions are missing', zh: '无法恢复：缺少更早的 revision' },
    orphan: { en: 'left over from an incomplete or deleted full snapshot', zh: '不属于任何完整的备份' },
  };

/** Says why a backup is kept or deleted. */
export function describeReason({ code, reason }: RetentionDecision): LocalizedText {
  const { en, zh } = REASONS[code];
  return { en: typeof en === 'string' ? en : en(reason), zh };
}

/** Rewords the `reason` of a backup that a retention rule keeps, such as `among the newest 240 fulls`. */
function describeRule(reason: string): string {
  if (reason === 'exponential') return 'kept by the policy Exponential';
  if (reason === 'shortens a chain that is kept') return 'speeds up restores of revisions that are kept';
  return reason.replace(/\bfull(?=s?$)/, 'full snapshot');
}

/** Returns a text such as `3 full snapshots`. */
export function countOfKind(count: number, kind: RetentionDecision['kind']): LocalizedText {
  const { en, zh } = KINDS[kind];
  return { en: `${formatCount(count)} ${en}${count === 1 ? '' : 's'}`, zh: `${formatCount(count)} 个${zh}` };
}
