import { EtcdOpsError, openDisputes, openLosses, type Inventory, type LostState, type Surface } from '@etcd-ops/core';
import { formatCount, formatTime, type LocalizedText } from '@etcd-ops/texts';

/**
 * Refuses to restore "the newest state" after a data loss that is not resolved yet (an open loss). For example, a supervisor restarts an
 * etcd that has lost its disk, and the empty etcd is backed up as a new timeline. Neither timeline is a safe default: the new one lacks the
 * old data, and the old one lacks all that was written since.
 * @throws EtcdOpsError LOSS_OPEN
 */
export function refuseOpenLoss(inventory: Inventory): void {
  refuseOpenDispute(inventory);
  const losses = openLosses(inventory);
  if (losses.length === 0) return;
  const { before, now } = losses[0]!;
  const choices = (say: Surface): LocalizedText[] => losses.map((loss) => describeChoice(loss, say));
  throw new EtcdOpsError('LOSS_OPEN', {
    message: {
      en: `The newest backup of ${inventory.cluster} is the state AFTER A LOSS, so a timeline must be chosen`,
      zh: `${inventory.cluster} 最新的备份是数据丢失之后的状态，因此必须选择时间线`,
    },
    remedy: (say) => ({
      en: `${choices(say)
        .map(({ en }) => en)
        .join(' ')} ${say.option('timeline', now.timeline)} restores only what was written since.`,
      zh: `${choices(say)
        .map(({ zh }) => zh)
        .join('')}--timeline ${now.timeline} 只恢复此后写入的内容。`,
    }),
    facts: { timeline: before.timeline, revision: before.revision, newest: now.timeline },
  });
}

/** The newest backups may be those of a clone, and only a person knows which etcd is the real one. */
function refuseOpenDispute(inventory: Inventory): void {
  const dispute = openDisputes(inventory).at(-1);
  if (dispute === undefined) return;
  const { host, rival, pin, timeline, revision } = dispute;
  const newest = inventory.timelines.findLast(({ fulls }) => fulls.length > 0)?.timeline ?? timeline;
  throw new EtcdOpsError('LOSS_OPEN', {
    message: {
      en: `The hosts ${host} and ${rival} have stored different etcds as ${inventory.cluster}, so a history must be chosen`,
      zh: `主机 ${host} 与 ${rival} 把不同的 etcd 都保存为 ${inventory.cluster}，因此必须选择一段历史`,
    },
    remedy: (say) => ({
      en: `${say.option('timeline', timeline)} ${say.option('revision', revision)} restores what ${host} had before ${rival} took over. ${say.option('timeline', newest)} restores the newest backup, and ${say.command('unpin', pin)} makes that the default again.`,
      zh: `--timeline ${timeline} --revision ${revision} 恢复 ${host} 在被 ${rival} 接管之前的状态。--timeline ${newest} 恢复最新的备份；${say.command('unpin', pin)} 可让它重新成为默认。`,
    }),
    cause: new Error('One of them is a copy, and the newest backup may be its own.'),
    facts: { timeline, revision, newest, rival, whyZh: '其中一个是副本，最新的备份可能来自它。' },
  });
}

function describeChoice({ before: { timeline, revision, time } }: LostState, say: Surface): LocalizedText {
  const [count, at] = [formatCount(revision), formatTime(time)];
  return {
    en: `${say.option('timeline', timeline)} restores the lost state, revision ${count} of ${at}.`,
    zh: `--timeline ${timeline} 恢复丢失的状态，即 ${at} 的 revision ${count}。`,
  };
}
