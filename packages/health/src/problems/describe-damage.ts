import type { FoundDamage } from '@etcd-ops/bus';
import { formatCount, type LocalizedText } from '@etcd-ops/texts';
import type { ProblemTexts } from './problem-kind.ts';

/** Says what is damaged, what can still be restored, and what to run. */
export function describeDamage(damage: FoundDamage): ProblemTexts {
  const { count, key, hasLaterFull } = damage;
  const [what, restorable] = [nameDamaged(damage), describeRestorable(damage)];
  const object =
    count === 1
      ? { en: `The damaged file is ${key}.`, zh: `损坏的文件是 ${key}。` }
      : { en: `The newest damaged file is ${key}.`, zh: `其中最新的损坏文件是 ${key}。` };
  const next = hasLaterFull
    ? {
        en: 'A later full snapshot exists, and this warning clears when retention deletes the damaged files. Check the disk or the store for the cause, and then verify all backups:',
        zh: '已有更新的全量备份；保留策略删除损坏的文件后，此警告消除。请检查磁盘或存储以找出原因，然后验证全部备份：',
      }
    : { en: 'Take a new full snapshot while etcd is still running:', zh: '请趁 etcd 仍在运行时做一次新的全量备份：' };
  return {
    message: { en: `${what.en}; ${restorable.en}.`, zh: `${what.zh}；${restorable.zh}。` },
    advice: { en: `${object.en} ${next.en}`, zh: `${object.zh}${next.zh}` },
    command: [hasLaterFull ? 'verify' : 'backup'],
  };
}

function nameDamaged({ count, fullAt }: FoundDamage): LocalizedText {
  if (count > 1) {
    return { en: `${formatCount(count)} backup files are damaged`, zh: `${formatCount(count)} 个备份文件已损坏` };
  }
  if (fullAt === undefined) return { en: 'A backup file is damaged', zh: '一个备份文件已损坏' };
  const time = `${fullAt.slice(0, 10)} ${fullAt.slice(11, 19)}Z`;
  return { en: `The full snapshot of ${time} is damaged`, zh: `${time} 的全量备份已损坏` };
}

function describeRestorable({ newest, lost }: FoundDamage): LocalizedText {
  if (newest === undefined) return { en: 'nothing can be restored', zh: '没有可恢复的内容' };
  if (lost === undefined) {
    return { en: 'every point in time can still be restored', zh: '所有时间点仍可恢复' };
  }
  if (!newest.isCurrent) {
    const revision = formatCount(newest.revision);
    return {
      en: `the newest state that can still be restored is revision ${revision}, and later changes cannot be restored`,
      zh: `仍可恢复的最新状态是 revision ${revision}，之后的变更无法恢复`,
    };
  }
  const [from, to, hasMore] = [formatCount(lost.from), formatCount(lost.to), lost.ranges > 1];
  const [en, zh] = from === to ? [`revision ${from}`, from] : [`revisions ${from} to ${to}`, `${from} 至 ${to}`];
  return {
    en: `the newest state can still be restored, but not ${en} of timeline ${lost.timeline}${hasMore ? ' and some earlier revisions' : ''}`,
    zh: `最新状态仍可恢复，但时间线 ${lost.timeline} 的 revision ${zh} ${hasMore ? '及一些更早的 revision ' : ''}无法恢复`,
  };
}
