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
 * Refuses to restore "the newest state" after an open loss. For example, a supervisor restarts an etcd that has lost its disk. The empty
 * etcd is then backed up as a separate timeline. Neither timeline is a safe default. The new timeline is missing the old data, and the old
 * timeline is missing everything that was written after the restart.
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
      en: `The newest backup of ${inventory.cluster} was taken AFTER A DATA LOSS, so you must choose which timeline to restore: the history from before the loss, or the history after it`,
      zh: `${inventory.cluster} 最新的备份是数据丢失之后的状态，因此必须选择时间线`,
    },
    remedy: (say) => ({
      en: `${choices(say)
        .map(({ en }) => en)
        .join(
          ' ',
        )} ${say.option('timeline', now.timeline)} restores only the data that was written after the data loss.`,
      zh: `${choices(say)
        .map(({ zh }) => zh)
        .join('')}--timeline ${now.timeline} 只恢复此后写入的内容。`,
    }),
    facts: { timeline: before.timeline, revision: before.revision, newest: now.timeline },
  });
}

/**
 * Refuses to restore "the newest state" if two hosts have backed up diverged histories to this repository. One of the hosts may be a clone
 * of the other, and only the user knows which etcd is the real one.
 */
function refuseOpenDispute(inventory: Inventory): void {
  const dispute = findDispute(inventory);
  if (dispute === undefined) return;
  const { host, rival, isSettled } = dispute;
  const { timeline, revision } = dispute.before;
  const [forHost, forRival] = [disputePin('rival', dispute.timeline), disputePin('host', dispute.timeline)];
  const settling = (say: Surface): LocalizedText => ({
    en: ` To resolve the conflict, run ${say.command('unpin', forHost)} if ${host} has the real cluster, or ${say.command('unpin', forRival)} if ${rival} has it.`,
    zh: `要解决此冲突：若 ${host} 上才是真正的集群，请运行 ${say.command('unpin', forHost)}，否则运行 ${say.command('unpin', forRival)}。`,
  });
  const newest = inventory.timelines.findLast(({ fulls }) => fulls.length > 0)?.timeline ?? timeline;
  throw new EtcdOpsError('LOSS_OPEN', {
    message: {
      en: `The hosts ${host} and ${rival} have backed up diverged histories under the name ${inventory.cluster}, so you must choose which one to restore`,
      zh: `主机 ${host} 与 ${rival} 以同一名称 ${inventory.cluster} 备份了已分叉的历史，因此必须选择要恢复哪一个`,
    },
    remedy: (say) => ({
      en: `${say.option('destination', `displaced-${dispute.timeline}`)} restores the newest state of ${host}, which is fenced (blocked from writing to the main backups). ${say.option('timeline', timeline)} ${say.option('revision', revision)} restores the last state of ${host} before it was fenced. ${say.option('timeline', newest)} restores the state of ${rival}, which is now active.${isSettled ? '' : settling(say).en}`,
      zh: `--destination displaced-${dispute.timeline} 恢复已被隔离的 ${host} 的最新状态，--timeline ${timeline} --revision ${revision} 恢复它被隔离前的最后状态。--timeline ${newest} 恢复当前活动的 ${rival} 的状态。${isSettled ? '' : settling(say).zh}`,
    }),
    cause: new Error('One of the two hosts is a clone, and the newest backup may come from the clone.'),
    facts: { timeline, revision, newest, rival, whyZh: '其中一台主机是克隆出来的，最新的备份可能来自克隆主机。' },
  });
}

function describeChoice({ before: { timeline, revision, time } }: LostState, say: Surface): LocalizedText {
  const [count, at] = [formatCount(revision), formatTime(time)];
  return {
    en: `${say.option('timeline', timeline)} restores the state before the loss (revision ${count}, from ${at}).`,
    zh: `--timeline ${timeline} 恢复数据丢失之前的状态，即 ${at} 的 revision ${count}。`,
  };
}
