import {
  disputePin,
  EtcdOpsError,
  findDispute,
  openLosses,
  type Inventory,
  type LostState,
  type Surface,
} from '@etcd-ops/core';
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
  const dispute = findDispute(inventory);
  if (dispute === undefined) return;
  const { host, rival, isSettled } = dispute;
  const { timeline, revision } = dispute.before;
  const [forHost, forRival] = [disputePin('rival', dispute.timeline), disputePin('host', dispute.timeline)];
  const settling = (say: Surface): LocalizedText => ({
    en: ` To settle it, run ${say.command('unpin', forHost)} if the displaced host has the real cluster, or else ${say.command('unpin', forRival)}.`,
    zh: `若被取代的主机才是真正的集群，请运行 ${say.command('unpin', forHost)} 来裁定，否则运行 ${say.command('unpin', forRival)}。`,
  });
  const newest = inventory.timelines.findLast(({ fulls }) => fulls.length > 0)?.timeline ?? timeline;
  throw new EtcdOpsError('LOSS_OPEN', {
    message: {
      en: `The hosts ${host} and ${rival} have stored different etcds as ${inventory.cluster}, so a history must be chosen`,
      zh: `主机 ${host} 与 ${rival} 把不同的 etcd 都保存为 ${inventory.cluster}，因此必须选择一段历史`,
    },
    remedy: (say) => ({
      en: `${say.option('destination', `displaced-${dispute.timeline}`)} restores the newest state of the displaced ${host}, and ${say.option('timeline', timeline)} ${say.option('revision', revision)} its last one before that. ${say.option('timeline', newest)} restores the new writer ${rival}.${isSettled ? '' : settling(say).en}`,
      zh: `--destination displaced-${dispute.timeline} 恢复被取代的 ${host} 的最新状态，--timeline ${timeline} --revision ${revision} 恢复它被取代前的状态。--timeline ${newest} 恢复新的写入者 ${rival}。${isSettled ? '' : settling(say).zh}`,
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
