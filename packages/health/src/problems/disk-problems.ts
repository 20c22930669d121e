import { formatBytes, type LocalizedText } from '@etcd-ops/texts';
import { problemKind, type ProblemTexts } from './problem-kind.ts';

const PAGE = 'disk-space.md#room-on-the-disk';

interface DiskFacts {
  host: string;
  path: string;
  freeBytes: number;
}

interface SetAsideFacts extends Omit<DiskFacts, 'freeBytes'> {
  /** True if the directory holds captured changes that were not found in the backups. False if it holds unusable NATS data. */
  isBacklog?: boolean;
  /** True if the backups are known to have other changes at the same revisions. */
  differs?: boolean;
  /** The other directories that were set aside on this host. */
  others?: string[];
}

function describeSetAsideStore({ host, path }: SetAsideFacts): ProblemTexts {
  return {
    message: {
      en: `The data of the daemon's built-in NATS server on ${host} was unusable, and was moved to ${path}.`,
      zh: `主机 ${host} 上守护进程内置的 NATS 的数据无法使用，已移至 ${path}。`,
    },
    advice: (say) => ({
      en: `The daemon catches up from etcd automatically. If no revisions are missing from the backups afterwards, delete the moved directory. Otherwise, ${say.command('inspect', path)} lists the changes that can still be read.`,
      zh: `守护进程会自动从 etcd 追赶。若备份没有新的缺口，请删除该目录；否则可用 ${say.command('inspect', path)} 列出其中仍可读取的变更。`,
    }),
    lead: { en: 'To check for gaps:', zh: '查找缺口：' },
    command: ['check'],
    page: 'faults.md#a-damaged-state-directory',
  };
}

function describeDifferingBacklog({ host, path }: SetAsideFacts): ProblemTexts {
  return {
    message: {
      en: `Changes captured on ${host} are not in the backups, which have different changes at the same revisions, so they were moved to ${path}.`,
      zh: `主机 ${host} 捕获的变更不在备份中：备份在相同的 revision 上是另外的变更，因此它们已移至 ${path}。`,
    },
    advice: {
      en: `etcd was probably restored without these changes, so that directory may hold their only copy. Write those that you still need to etcd, and then delete the directory. To list the keys and values, run on ${host}:`,
      zh: `etcd 很可能在恢复时丢失了这些变更，该目录可能是它们的唯一副本。请把仍然需要的内容写回 etcd，然后删除该目录。要列出其中的 key 和 value，请在 ${host} 上运行：`,
    },
    command: ['inspect', path],
  };
}

function describeUncomparedBacklog({ host, path }: SetAsideFacts): ProblemTexts {
  return {
    message: {
      en: `It is unknown whether the backups contain the last changes captured on ${host}, so these changes are kept in ${path}.`,
      zh: `无法确定备份是否包含主机 ${host} 最后捕获的变更，因此这些变更保留在 ${path} 中。`,
    },
    advice: {
      en: `If etcd has not been restored since then, or still has these changes, delete the directory once no revisions are missing from the backups. Otherwise, it may hold their only copy. To list the keys and values, run on ${host}:`,
      zh: `若 etcd 此后未被恢复过，或仍有这些变更，请在确认备份没有新的缺口后删除该目录；否则该目录可能是它们的唯一副本。要列出其中的 key 和 value，请在 ${host} 上运行：`,
    },
    command: ['inspect', path],
  };
}

/** Problems with the disks that hold a daemon's state directory or etcd's data. They can be detected only on the affected host. */
export const DISK_PROBLEMS = {
  'changes-dropped': problemKind<Omit<DiskFacts, 'freeBytes'> & { bytes: number }>({
    page: PAGE,
    describe: ({ host, path, bytes }) => ({
      message: {
        en: `The disk that contains ${path} on ${host} was almost too full for etcd, so ${formatBytes(bytes)} of changes that were not yet uploaded had to be discarded.`,
        zh: `主机 ${host} 上 ${path} 所在的磁盘即将不够 etcd 使用，因此丢弃了 ${formatBytes(bytes)} 待上传的变更。`,
      },
      advice: {
        en: 'The discarded changes are captured again, unless etcd has compacted them. Free up space on that disk.',
        zh: '若 etcd 尚未压缩这些变更，它们会被重新捕获。请腾出空间。',
      },
      lead: { en: 'Then test the store:', zh: '然后检查存储：' },
      command: ['check'],
    }),
  }),

  'nats-set-aside': problemKind<SetAsideFacts>({
    page: 'faults.md#changes-that-are-set-aside',
    describe: (facts) => {
      const describeBacklog = facts.differs === true ? describeDifferingBacklog : describeUncomparedBacklog;
      const texts = facts.isBacklog === true ? describeBacklog(facts) : describeSetAsideStore(facts);
      if (facts.others === undefined) return texts;
      const { en, zh } = texts.message;
      const message = {
        en: `${en} More data was set aside in ${facts.others.join(', ')}.`,
        zh: `${zh}另有数据被移至 ${facts.others.join('、')}。`,
      };
      return { ...texts, message };
    },
  }),

  /** `path` is the default state directory of version 0.11, and `target` is the current default. */
  'state-not-moved': problemKind<{ host: string; path: string; target: string; reason: LocalizedText }>({
    page: 'storage.md#the-state-directory',
    describe: ({ host, path, target, reason }) => ({
      message: {
        en: `The state directory ${path} on ${host}, which has etcd's values in plain text, was not moved to ${target}: ${reason.en}.`,
        zh: `主机 ${host} 上的状态目录 ${path} 以明文保存着 etcd 的值，但未能移到 ${target}：${reason.zh}。`,
      },
      advice: {
        en: 'Backups continue. Fix the cause, and restart the daemon. Except for the systemd service, you can also set XDG_STATE_HOME to a writable directory on a local disk or volume. Then check the status:',
        zh: '备份仍在继续。请排除该原因，再重启守护进程。除 systemd 服务外，也可以把 XDG_STATE_HOME 设为本地磁盘或卷上的可写目录。然后重新查询：',
      },
      command: ['status'],
    }),
  }),

  'disk-full': problemKind<DiskFacts>({
    page: PAGE,
    describe: ({ host, path, freeBytes }) => ({
      message: {
        en: `The disk that contains ${path} on ${host} is full, with ${formatBytes(freeBytes)} free.`,
        zh: `主机 ${host} 上 ${path} 所在的磁盘已满，仅剩 ${formatBytes(freeBytes)}。`,
      },
      advice: {
        en: 'Free up disk space first, because neither backups nor etcd can work on a full disk. If etcd has stopped, start it again before you try a recovery. Then check the status:',
        zh: '请先腾出空间，因为备份和 etcd 都无法在写满的磁盘上工作。若 etcd 已停止，请先重新启动它，再考虑恢复。然后重新查询：',
      },
      command: ['status'],
    }),
  }),

  /** `evictionPercent` is set if the kubelet's eviction threshold is higher than the reserved disk space. */
  'disk-low': problemKind<DiskFacts & { neededBytes: number; evictionPercent?: number }>({
    page: PAGE,
    describe: ({ host, path, freeBytes, neededBytes, evictionPercent }) => {
      const [free, needed] = [formatBytes(freeBytes), formatBytes(neededBytes)];
      const percent = Number(evictionPercent?.toPrecision(3));
      const kept =
        evictionPercent === undefined
          ? { en: 'the disk space reserved for etcd', zh: '为 etcd 预留的空间' }
          : {
              en: `the ${percent} % of the disk that must stay free so that the kubelet evicts no pods`,
              zh: ` ${percent}% 的空间（低于此值时 kubelet 会驱逐 Pod）`,
            };
      return {
        message: {
          en: `The disk that contains ${path} on ${host} has ${free} free, but backups and test restores need ${needed}, including ${kept.en}.`,
          zh: `主机 ${host} 上 ${path} 所在的磁盘剩余 ${free}，而备份和恢复测试需要 ${needed}，其中包括${kept.zh}。`,
        },
        advice: {
          en: 'Free up disk space, or give the daemon a --state-dir on another disk. Then check the status:',
          zh: '请腾出空间，或用 --state-dir 为守护进程指定其他磁盘上的目录。然后重新查询：',
        },
        command: ['status'],
      };
    },
  }),

  'etcd-disk-low': problemKind<DiskFacts & { member: string; neededBytes: number }>({
    page: PAGE,
    describe: ({ host, member, path, freeBytes, neededBytes }) => ({
      message: {
        en: `The disk that contains ${path} on ${host} has ${formatBytes(freeBytes)} free, but the member ${member} needs ${formatBytes(neededBytes)} for its write-ahead log or a defragmentation.`,
        zh: `主机 ${host} 上 ${path} 所在的磁盘剩余 ${formatBytes(freeBytes)}，而成员 ${member} 的日志或碎片整理需要 ${formatBytes(neededBytes)}。`,
      },
      advice: {
        en: 'Free up disk space or enlarge the volume, because etcd stops when its disk is full. Then check the status:',
        zh: '请腾出空间或扩容该卷，因为磁盘写满时 etcd 会停止。然后重新查询：',
      },
      command: ['status'],
    }),
  }),
};
