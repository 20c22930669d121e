import type { DeletionAlarm } from '@etcd-ops/bus';
import { type LostState, renderOn, type Remedy, type Surface } from '@etcd-ops/core';
import { accidentId } from '@etcd-ops/undo/deletions';
import { keepCommands } from '@etcd-ops/kubernetes/objects';
import {
  deletionInWords,
  formatCount,
  formatNumberOf,
  formatTime,
  inEachLanguage,
  shellLine,
  type LocalizedText,
} from '@etcd-ops/texts';
import { withDetailsOf } from '@etcd-ops/texts/failures';
import type { AlarmPin } from '../backups/alarm-pins.ts';
import { problemKind, type ProblemTexts } from './problem-kind.ts';

/**
 * An alarm about a suspicious deletion. `pin` names the pin on the revision before the deletion. If the alarm was read from the repository,
 * it has few fields besides `id` and `pin`.
 */
export type DeletionFacts = Partial<DeletionAlarm> & Pick<AlarmPin, 'subject'>;

/** The cluster's state before a data loss. It is available only to a process that has read the repository. */
interface Before {
  before?: Pick<LostState['before'], 'revision' | 'timeline'>;
  /** The time of the full snapshot that revealed the loss. */
  foundAt?: string;
  pin?: string;
  /** True if the loss did not start a new timeline. The state before the loss is then not pinned. */
  isSameTimeline?: boolean;
  /** Whether the loss is unresolved, which means that etcd restarted without the data that it had before the loss. */
  isOpen?: boolean;
}

/** The command that is stored in an alarm starts with the program name, and ends with this flag and the cluster name. */
const NAME_FLAG = '--cluster-name';

const SEE_IT: Remedy = (say) => ({
  en: `${say.command('deleted')} shows what was deleted. `,
  zh: `${say.command('deleted')} 可显示被删除的内容。`,
});
const UNDO_IT = { en: 'To undo the deletion:', zh: '找回被删除的内容：' };
const HISTORY_LOST = { en: 'etcd restarted without its previous data.', zh: 'etcd 重新启动后丢失了此前的数据。' };

/** The message and advice for each health problem about lost or deleted keys. A pin stops retention from deleting the earlier state. */
export const DATA_PROBLEMS = {
  'keys-lost': problemKind<{ keys: number; keysBefore: number } & Before>({
    page: 'diverged.md#most-keys-are-gone',
    describe: ({ keys, keysBefore, ...before }) => ({
      message:
        // If at least half of the keys remain, the loss is that of the history.
        before.isOpen === true && 2 * keys >= keysBefore
          ? HISTORY_LOST
          : {
              en: `Most keys are gone: ${formatCount(keys)} of ${formatCount(keysBefore)} remain.`,
              zh: `大部分 key 已消失：${formatCount(keysBefore)} 个中仅剩 ${formatCount(keys)} 个。`,
            },
      ...adviseAfterLoss(before),
    }),
  }),

  'cluster-replaced': problemKind<{ clusterId: string; clusterIdBefore: string } & Before>({
    page: 'diverged.md#a-fork-after-a-restore',
    describe: ({ clusterId, clusterIdBefore, ...before }) => ({
      message: {
        en: `The endpoints now belong to a different cluster: the cluster ID changed from ${clusterIdBefore} to ${clusterId}.`,
        zh: `endpoint 现属于另一个集群：${clusterId}，此前为 ${clusterIdBefore}。`,
      },
      ...adviseAfterLoss(before),
    }),
  }),

  deletion: problemKind<DeletionFacts>({
    page: 'deleted.md#an-alarm-reports-a-deletion',
    describe: (alarm) => {
      const { id = '', what, name = '', keys = 0, command } = alarm;
      // An alarm of the services describes the deletion in `what`. One from the repository has at most a `subject`.
      const description = what === undefined ? alarm.subject : deletionInWords({ ...alarm, what, name, keys });
      const tenant = alarm.registryPrefix === undefined ? '' : ` (${alarm.registryPrefix})`;
      const lookUp = description === undefined ? [SEE_IT] : [];
      const notes = [describeVolumes(alarm), ...describeAlarmState(alarm), describePin(alarm), ...lookUp, UNDO_IT];
      return {
        message:
          description === undefined
            ? { en: `The deletion ${id} may be an accident.`, zh: `删除 ${id} 可能是误操作。` }
            : {
                en: `A deletion may be an accident: ${description.en}${tenant}.`,
                zh: `一次删除可能是误操作：${description.zh}${tenant}。`,
              },
        advice: (say) => inEachLanguage((language) => notes.map((note) => renderOn(note, say)[language]).join('')),
        // The stored command is used without its program name and its cluster name, which `describeProblem` adds again.
        command:
          command?.slice(1, command.includes(NAME_FLAG) ? command.lastIndexOf(NAME_FLAG) : undefined) ??
          (id === '' ? ['deleted'] : ['undelete', '--deletion', accidentId(id)]),
      };
    },
  }),

  'more-deletions': problemKind<{ count: number }>({
    page: 'deleted.md#an-alarm-reports-a-deletion',
    describe: ({ count }) => ({
      message: {
        en: `${formatCount(count)} more deletions in the last 24 hours may be accidents.`,
        zh: `最近一天另有 ${formatCount(count)} 次删除可能是误操作。`,
      },
      advice: { en: 'List them:', zh: '列出这些删除：' },
      command: ['deleted'],
    }),
  }),

  'deletions-unchecked': problemKind<{ reason: string }>({
    page: 'deleted.md#an-alarm-reports-a-deletion',
    describe: ({ reason }) => ({
      message: {
        en: `Recent changes are backed up, but the deletion alarm could not check them: ${reason}.`,
        zh: `${withDetailsOf(reason, '最近的变更已备份，但删除告警未能检查这些变更')}。`,
      },
      advice: { en: 'Look for accidental deletions yourself:', zh: '请自行查看是否有误删除：' },
      command: ['deleted'],
    }),
  }),
};

/** Explains why an alarm is still open, and how to prevent repeated alarms for routine deletions. */
function describeAlarmState({ volumes = [], unreadClaims, missing, series }: DeletionFacts): Remedy[] {
  const namesOf = (state: string): string =>
    volumes.flatMap(({ name, claim, now }) => (now === state ? `${name} (${claim})` : [])).join(', ');
  const [lost, replaced] = [namesOf('lost'), namesOf('replaced')];
  const flag = shellLine(['--alarm-ignore', series?.ignore ?? '']);
  return [
    lost !== '' && { en: `These volumes are gone: ${lost}. `, zh: `这些卷已被删除：${lost}。` },
    unreadClaims !== undefined && {
      en: `It is unknown whether the data of ${formatNumberOf(unreadClaims, 'volume claim')} still exists, because the objects are encrypted; check \`kubectl get pv\` now. `,
      zh: `${formatCount(unreadClaims)} 个 PVC 已加密，无法得知其数据的情况；请立即查看 \`kubectl get pv\`。`,
    },
    replaced !== '' && {
      en: `Volume claims were re-created, but without their data, which is on the old volumes ${replaced}. `,
      zh: `PVC 已被重新创建，不含 ${replaced} 上的数据。`,
    },
    missing !== undefined && {
      en: `Some of the deleted objects exist again, with ${formatNumberOf(missing, 'object')} still missing. `,
      zh: `部分内容已重新出现，但仍有 ${formatCount(missing)} 个对象未恢复。`,
    },
    series !== undefined &&
      ((say: Surface) => ({
        en: `This alarm covers ${formatCount(series.count)} similar deletions, which ${say.command('deleted')} lists. If they are routine, start the daemon with \`${flag}\` (deletionAlarm.ignore in a fleet). `,
        zh: `此告警代表 ${formatCount(series.count)} 次相似的删除，可用 ${say.command('deleted')} 列出。若属例行操作，请用 \`${flag}\` 启动守护进程（多集群部署中为 deletionAlarm.ignore）。`,
      })),
  ].filter((note) => note !== false);
}

/** Warns about the volumes that can still be saved. They have no state in `now` yet. */
function describeVolumes(alarm: DeletionFacts): LocalizedText {
  const volumes = alarm.volumes?.filter(({ now }) => now === undefined) ?? [];
  if (volumes.length === 0) return { en: '', zh: '' };
  const names = volumes.map(({ name, claim }) => `${name} (${claim})`).join(', ');
  const command = keepCommands(volumes).map(shellLine).join('; ');
  return {
    en: `Kubernetes is about to delete these volumes with their data: ${names}. To keep them, run this now: \`${command}\`. `,
    zh: `Kubernetes 即将删除这些卷及其数据：${names}。请立即保住它们：\`${command}\`。`,
  };
}

function describePin({ pin, pinnedUntil }: DeletionFacts): Remedy {
  if (pin === undefined) {
    return {
      en: 'The state before the deletion is not pinned (protected from automatic cleanup). ',
      zh: '删除前的状态未被固定，可能被自动清理。',
    };
  }
  const until = formatTime(pinnedUntil ?? '');
  return (say) => ({
    en: `The state before the deletion is pinned until ${until}. The pin protects that state from automatic cleanup, so that the undelete command below can restore it. If you are sure that the deletion was intended, run ${say.command('unpin', pin)} to remove the pin and clear this alarm. `,
    zh: `删除前的状态已固定至 ${until}，可用下面的 undelete 找回。仅当确属有意删除时，才用 ${say.command('unpin', pin)} 释放该状态并结束此告警。`,
  });
}

function adviseAfterLoss({
  before,
  pin,
  isSameTimeline = false,
  isOpen = false,
}: Before): Omit<ProblemTexts, 'message'> {
  if (before === undefined) {
    const advice = {
      en: 'The earlier backups can still be restored. List them to find the state before the loss:',
      zh: '此前的备份仍可恢复。列出这些备份，以查找数据丢失前的状态：',
    };
    return { advice, command: ['list'] };
  }
  const flags = `--revision ${before.revision} --timeline ${before.timeline}`;
  const restorable = {
    en: `The state from before the loss can be restored with ${flags}.`,
    zh: `数据丢失前的状态可以恢复：${flags}。`,
  };
  const unpinned = isSameTimeline
    ? {
        en: 'The alarm clears when retention deletes the backups of the state before the loss. Pin that state to protect it from deletion.',
        zh: '保留策略删除数据丢失前状态的备份后，告警结束。请固定该状态，以免它被删除。',
      }
    : {
        en: 'The daemon will pin the earlier state (protect it from deletion) when it uploads the next incremental backup.',
        zh: '守护进程上传下一个增量备份时会固定该状态。',
      };
  const describeClearing = (say: Surface): LocalizedText =>
    pin === undefined
      ? unpinned
      : {
          en: `If the loss was intended, remove the pin that protects that state from deletion: ${say.command('unpin', pin)}.`,
          zh: `若这些数据是有意清除的，请解除保护该状态不被删除的固定点：${say.command('unpin', pin)}。`,
        };
  // Do not end the advice with `unpin`, because users may copy the last command without reading. `unpin` lets retention delete the state
  // before the loss, which cannot be undone.
  if (isOpen) {
    const advice: Remedy = (say) => ({
      en: `${restorable.en} ${describeClearing(say).en} Otherwise, restore the earlier state:`,
      zh: `${restorable.zh}${describeClearing(say).zh}否则请恢复该状态：`,
    });
    return { advice, command: ['restore', ...flags.split(' ')] };
  }
  return {
    advice: (say) => ({
      en: `${restorable.en} ${describeClearing(say).en} See what can be restored:`,
      zh: `${restorable.zh}${describeClearing(say).zh}查看可恢复的内容：`,
    }),
    command: ['list'],
  };
}
