import { EtcdOpsError, openLosses, type Inventory, type LostState } from '@etcd-ops/core';
import { formatCount, formatTime, type LocalizedText } from '@etcd-ops/texts';

/**
 * Refuses to restore "the newest state" after a data loss that is not resolved yet (an open loss). For example, a supervisor restarts an
 * etcd that has lost its disk, and the empty etcd is backed up as a new timeline. Neither timeline is a safe default: the new one lacks the
 * old data, and the old one lacks all that was written since.
 * @throws EtcdOpsError LOSS_OPEN
 */
export function refuseOpenLoss(inventory: Inventory): void {
  const losses = openLosses(inventory);
  if (losses.length === 0) return;
  const { before, now } = losses[0]!;
  const choices = losses.map(describeChoice);
  throw new EtcdOpsError('LOSS_OPEN', {
    message: {
      en: `The newest backup of ${inventory.cluster} is the state AFTER A LOSS, so a timeline must be chosen`,
      zh: `${inventory.cluster} 最新的备份是数据丢失之后的状态，因此必须选择时间线`,
    },
    remedy: {
      en: `${choices.map(({ en }) => en).join(' ')} --timeline ${now.timeline} restores only what was written since.`,
      zh: `${choices.map(({ zh }) => zh).join('')}--timeline ${now.timeline} 只恢复此后写入的内容。`,
    },
    facts: { timeline: before.timeline, revision: before.revision, newest: now.timeline },
  });
}

function describeChoice({ before: { timeline, revision, time } }: LostState): LocalizedText {
  const [count, at] = [formatCount(revision), formatTime(time)];
  return {
    en: `--timeline ${timeline} restores the lost state, revision ${count} of ${at}.`,
    zh: `--timeline ${timeline} 恢复丢失的状态，即 ${at} 的 revision ${count}。`,
  };
}
