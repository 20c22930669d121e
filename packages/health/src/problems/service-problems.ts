import type { Failure, StandingFailure } from '@etcd-ops/bus';
import type { Surface } from '@etcd-ops/core';
import { formatCount, formatNumberOf, formatSpan, type LocalizedText } from '@etcd-ops/texts';
import { generalTexts } from '@etcd-ops/texts/failures';
import { describeCause, problemKind, type ProblemTexts } from './problem-kind.ts';
import { WRITER_PROBLEMS } from './writer-problems.ts';

const STALLED_PAGE = 'monitoring.md#backups-stand-still';
const CAPTURE_PAGE = 'monitoring.md#capture-falls-behind';

/** The consequence of each service being down. */
const CONSEQUENCES: Readonly<Record<string, LocalizedText>> = {
  scheduler: { en: 'no scheduled task is started', zh: '不执行任何计划任务' },
  watcher: { en: 'no change is captured', zh: '不捕获任何变更' },
  uploader: { en: 'no full snapshots or deltas are uploaded', zh: '不上传全量备份与增量备份' },
  'garbage-collector': {
    en: 'old backups are not deleted, and no copies are made to other stores',
    zh: '旧备份不会清理，也不会复制到其他存储',
  },
  restorer: { en: 'restores, test restores and merges of deltas do not run', zh: '不执行恢复、恢复测试与增量备份合并' },
  maintainer: {
    en: 'nothing is defragmented, and no data hashes are collected from the members',
    zh: '不做碎片整理，也不收集成员的哈希',
  },
};

/** The name of each kind of task, worded as the subject of a sentence. */
const TASKS: Readonly<Record<string, LocalizedText>> = {
  full: { en: 'The full snapshot', zh: '全量备份' },
  delta: { en: 'Uploading a delta', zh: '增量备份' },
  gc: { en: 'Removing old backups', zh: '清理旧备份' },
  defrag: { en: 'The defragmentation', zh: '碎片整理' },
  verify: { en: 'The test restore', zh: '恢复测试' },
  merge: { en: 'Merging deltas', zh: '合并增量备份' },
  witness: { en: 'Collecting the hashes of the members', zh: '收集成员哈希' },
  copy: { en: 'The copy to a secondary store', zh: '复制到其他存储' },
  restore: { en: 'The restore', zh: '恢复' },
  'host files': { en: 'Backing up the host files', zh: '备份主机文件' },
};

export type FailedTask = Failure & Pick<StandingFailure, 'of'> & Partial<Pick<StandingFailure, 'at' | 'attempts'>>;

const CHECK_LEAD = { en: 'To test etcd and the store:', zh: '检查 etcd 与存储：' };
const DETAILS = { en: 'See the last tasks and failures:', zh: '查看最近的任务与错误：' };
const QUEUED = {
  en: `The changes are queued in NATS. The store may be slow, or there may be too few uploaders; check the logs of the uploader and the scheduler. ${DETAILS.en}`,
  zh: `这些变更正在 NATS 中排队。可能是存储缓慢或 uploader 不足，详见 uploader 与 scheduler 的日志。${DETAILS.zh}`,
};

/** The advice for a problem without a known cause. The services cannot report a full NATS disk, because NATS then refuses writes. */
const NATS_DISK_ADVICE = {
  en: 'In a fleet, if the disk of the NATS server was full, free up disk space and restart nats-server.',
  zh: '若多集群部署的 NATS 磁盘曾写满，请释放空间并重启 nats-server。',
};

function withNatsDiskAdvice({ en, zh }: LocalizedText): LocalizedText {
  return { en: `${NATS_DISK_ADVICE.en} ${en}`, zh: `${NATS_DISK_ADVICE.zh}${zh}` };
}

const SERVICES_SILENT = {
  en: 'The backup services do not respond, so new changes may not be backed up',
  zh: '服务没有响应，新的变更可能没有备份',
};
const REMOVED: ProblemTexts = {
  message: {
    en: 'The cluster was removed from the daemon of this host, so new changes are not backed up.',
    zh: '该集群已从本机的守护进程中移除，新的变更不会被备份。',
  },
  advice: {
    en: 'To continue the backups, restart the daemon with this cluster in its settings. Then check the status:',
    zh: '要继续备份，请确认设置中有该集群并重启守护进程，然后再次查询：',
  },
  command: ['status'],
};
const STANDING_BY: ProblemTexts = {
  message: {
    en: 'The daemon on this host is a standby, and no active daemon has reported recently, so new changes may not be backed up.',
    zh: '本机的守护进程是备用守护进程，且没有活动守护进程续期租约，新的变更可能没有备份。',
  },
  advice: {
    en: 'The standby becomes active automatically, but only while the backup store accepts writes and etcd responds.',
    zh: '备用守护进程会自动成为活动守护进程，前提是存储可以写入且 etcd 有响应。',
  },
  lead: CHECK_LEAD,
  command: ['check'],
};
const FLEET_SILENT: ProblemTexts = {
  message: { en: `${SERVICES_SILENT.en}.`, zh: `${SERVICES_SILENT.zh}。` },
  advice: withNatsDiskAdvice({
    en: 'Otherwise, make sure that NATS and a restorer service are running.',
    zh: '否则请确认 NATS 与 restorer 正在运行。',
  }),
  lead: CHECK_LEAD,
  command: ['check'],
};
const STARTS_ITSELF: Omit<ProblemTexts, 'message'> = {
  advice: {
    en: 'The daemon runs this service internally, so the daemon may be starting or stopping. If the problem persists, read its log and restart it. Then check the status:',
    zh: '守护进程会自行启动各项服务，因此它可能正在启动或停止。若问题持续，请查看其日志并重启它。再次查询：',
  },
  command: ['status'],
};
const STARTING: ProblemTexts = {
  message: {
    en: 'No daemon is active, so new changes are not backed up. The daemon on this host is starting or stopping.',
    zh: '没有活动守护进程，新的变更没有备份。本机的守护进程正在启动或停止。',
  },
  advice: {
    en: 'If the problem persists for a minute, read the log of the daemon. Check the status again:',
    zh: '若一分钟后问题仍在，请查看守护进程的日志。再次查询：',
  },
  command: ['status'],
};
const SUSPENDED: ProblemTexts = {
  message: {
    en: 'The backups of this cluster are suspended, so new changes are not backed up.',
    zh: '此集群的备份已暂停，新的变更不会被备份。',
  },
  advice: {
    en: 'To continue them, set `suspend: false` in the EtcdBackup. Then check the status:',
    zh: '要继续备份，请在 EtcdBackup 中设置 `suspend: false`，然后再次查询：',
  },
  command: ['status'],
};

/** A missing daemon does not show that etcd is lost, so this is only the alternative. */
function ifLost(say: Surface): LocalizedText {
  const [recover, restore] = [say.command('recover', 'quorum'), say.command('restore')];
  return {
    en: `If the etcd hosts are lost, ${recover} rebuilds the cluster, and ${restore} restores a single data directory. Both need only the backups.`,
    zh: `若 etcd 的主机已丢失，${recover} 可重建集群，${restore} 可恢复单个数据目录，两者都只需要备份。`,
  };
}

const NO_DAEMON: ProblemTexts = {
  message: {
    en: 'No daemon responds on this host, so new changes may not be backed up.',
    zh: '本机没有守护进程响应，新的变更可能没有备份。',
  },
  advice: (say) => ({
    en: `Start \`etcd-ops snapshot\` or its service again on the backup host. ${ifLost(say).en}`,
    zh: `请在执行备份的主机上重新启动 \`etcd-ops snapshot\` 或其服务。${ifLost(say).zh}`,
  }),
  lead: { en: 'To compare the backups with etcd:', zh: '将备份与 etcd 比较：' },
  command: ['check'],
};

const UNATTENDED: ProblemTexts = {
  ...NO_DAEMON,
  message: {
    en: 'No daemon is writing to this store, so new changes may not be backed up.',
    zh: '没有守护进程在写入该存储，新的变更可能没有备份。',
  },
};
/** The texts of `no-daemon` for each value of its fact `state`. */
const NO_DAEMON_STATES = {
  removed: REMOVED,
  'standing-by': STANDING_BY,
  starting: STARTING,
  'fleet-silent': FLEET_SILENT,
  unattended: UNATTENDED,
  suspended: SUSPENDED,
};

/** What a repository's lease shows about the daemon that was active last. */
interface LastDaemon {
  host: string;
  state: 'cut-off' | 'ended' | 'expired';
}

function describeLastDaemon({ host, state }: LastDaemon): ProblemTexts {
  const { en, zh } = {
    'cut-off': { en: 'cannot reach etcd, so new changes may not be', zh: '无法连接 etcd，新的变更可能没有' },
    ended: {
      en: 'has stopped, and no other daemon is active, so new changes are not',
      zh: '已停止，且没有其他活动守护进程，新的变更没有',
    },
    expired: {
      en: 'has not renewed its lease, and no other daemon is active, so new changes may not be',
      zh: '没有续期租约，且没有其他活动守护进程，新的变更可能没有',
    },
  }[state];
  const step =
    state === 'ended'
      ? {
          en: `Start \`etcd-ops snapshot\` or its service on ${host}.`,
          zh: `请在 ${host} 上启动 \`etcd-ops snapshot\` 或其服务。`,
        }
      : {
          en: `Run \`etcd-ops status\` on ${host} to see the cause.`,
          zh: `请在 ${host} 上运行 \`etcd-ops status\` 查看原因。`,
        };
  return {
    ...NO_DAEMON,
    message: { en: `The daemon on ${host} ${en} backed up.`, zh: `${host} 上的守护进程${zh}备份。` },
    advice: (say) => ({ en: `${step.en} ${ifLost(say).en}`, zh: `${step.zh}${ifLost(say).zh}` }),
  };
}

/** Describes that this machine has no access to the daemon or to NATS, which shows nothing about the services. */
function describeUnreached(failure: Failure): ProblemTexts {
  const { cause, remedy } = describeCause(failure);
  return {
    message: {
      en: `The backup services cannot be queried from here, so it is unknown whether they are running: ${cause.en}.`,
      zh: `无法从本机查询备份服务，因此不确定它们是否在运行：${cause.zh}。`,
    },
    advice: remedy,
    lead: { en: 'Then check the status:', zh: '然后再次查询：' },
    command: ['status'],
  };
}

/** Describes a problem whose cause a service has reported. `subject` is a clause without a full stop. */
function withCause(subject: LocalizedText, failure: Failure): ProblemTexts {
  const { cause, remedy } = describeCause(failure);
  return {
    message: { en: `${subject.en}: ${cause.en}.`, zh: `${subject.zh}：${cause.zh}。` },
    advice: remedy,
    lead: CHECK_LEAD,
    command: ['check'],
  };
}

function describeFailedTask({ failure }: { failure: FailedTask }): ProblemTexts {
  // `of` is the kind of task, and for a copy also its destination after a dot or a space. The kind `host files` is not split.
  const [kind = '', destination] = failure.of.split(/[. ](?!files)/);
  const { en, zh } = TASKS[kind] ?? { en: `The task ${kind}`, zh: `${kind} 任务` };
  const name = destination === undefined ? '' : ` (${destination})`;
  return withCause({ en: `${en}${name} failed`, zh: `${zh}${name}失败` }, failure);
}

/** The problems of the daemon, or of the services of a fleet. */
export const SERVICE_PROBLEMS = {
  /** The facts choose the text: why NATS is `unreached` from here, the `last` active daemon, a special `state`, or a `failure`. */
  'no-daemon': problemKind<{
    failure?: Failure;
    state?: keyof typeof NO_DAEMON_STATES;
    last?: LastDaemon;
    unreached?: Failure;
  }>({
    page: STALLED_PAGE,
    describe: ({ failure, state, last, unreached }) => {
      if (unreached !== undefined) return describeUnreached(unreached);
      if (last !== undefined) return describeLastDaemon(last);
      if (state !== undefined) return NO_DAEMON_STATES[state];
      return failure === undefined ? NO_DAEMON : withCause(SERVICES_SILENT, failure);
    },
  }),

  /** `releasedBy` is the host whose daemon has just released the lease. Without it, the problem is about this host's daemon. */
  'daemon-changing': problemKind<{ releasedBy?: string }>({
    page: STALLED_PAGE,
    describe: ({ releasedBy: host }) => ({
      message:
        host === undefined
          ? { en: 'The daemon on this host is starting or stopping.', zh: '本机的守护进程正在启动或停止。' }
          : {
              en: `The daemon on ${host} has just stopped, and the backups are paused until it restarts or a standby becomes active.`,
              zh: `${host} 上的守护进程刚刚停止，备份暂停，直到它重启或备用守护进程接替。`,
            },
      advice: {
        en: 'This normally takes less than a minute. Then check the status again:',
        zh: '这通常不超过一分钟，之后请再次查询：',
      },
      command: ['status'],
    }),
  }),

  ...WRITER_PROBLEMS,

  /**
   * A machine cannot do its work. The error is in the field `reason`, because an error in `failure` would be treated as a fault of etcd or
   * the store. Neither is at fault here: the same work succeeds on another machine.
   */
  'machine-unable': problemKind<{ host: string; services: string[]; reason?: Failure }>({
    page: 'compose-fleet.md#a-second-machine',
    describe: ({ host, services, reason }) => {
      const cause = reason && describeCause(reason).cause;
      return {
        message: {
          en: `The machine ${host} cannot run its backup tasks (${services.join(', ')}), so another machine runs them.${cause ? ` ${cause.en}.` : ''}`,
          zh: `机器 ${host} 无法执行其任务（${services.join('、')}），这些任务由另一台机器完成。${cause ? `${cause.zh}。` : ''}`,
        },
        advice: {
          en: `Copy the current certificates, passwords and keys to ${host}. That machine then resumes its tasks automatically. Check the status again after a minute:`,
          zh: `请把当前的证书、密码和密钥复制到 ${host}，之后它会自行恢复工作。一分钟后再次查询：`,
        },
        command: ['status'],
      };
    },
  }),

  /** `storeFlags` has the flags that connect to the backup store. It is empty if no running restorer service knows the store's address. */
  'nats-empty': problemKind<{ storeFlags: string[] }>({
    page: 'fleet.md#nats-is-lost',
    describe: ({ storeFlags }) => {
      const store =
        storeFlags.length === 0
          ? { en: ' (specify it with --bucket)', zh: '（用 --bucket 指定）' }
          : { en: '', zh: '' };
      return {
        message: {
          en: 'NATS has no data of this fleet (the clusters that etcd-ops backs up), so new changes are not backed up.',
          zh: 'NATS 中没有该多集群部署的数据，因此新的变更没有备份。',
        },
        // The advice mentions disk space, because a NATS server that starts on a full disk cannot load its streams, and so looks empty.
        advice: withNatsDiskAdvice({
          en: `The existing backups can be restored without NATS. Run \`etcd-ops apply\` with the fleet's file again. Without that file, rebuild the fleet from its store${store.en}; add --replicas 3 for three NATS nodes:`,
          zh: `已保存的备份不依赖 NATS。请用集群配置文件重新执行 \`etcd-ops apply\`。若没有该文件，可从存储${store.zh}重建；三节点 NATS 请加上 --replicas 3：`,
        }),
        command: ['fleet', 'rebuild', ...storeFlags],
      };
    },
  }),

  'service-missing': problemKind<{ service: string; isOfDaemon?: true }>({
    page: STALLED_PAGE,
    describe: ({ service, isOfDaemon }) => {
      const { en, zh } = CONSEQUENCES[service] ?? { en: 'its work is not done', zh: '其工作无人执行' };
      return {
        message: { en: `No ${service} service is running, so ${en}.`, zh: `没有运行中的 ${service}，因此${zh}。` },
        ...(isOfDaemon
          ? STARTS_ITSELF
          : { advice: { en: 'Start the service:', zh: '请启动该服务：' }, command: ['service', service] }),
      };
    },
  }),

  'nats-degraded': problemKind<{ node: string; isDown: boolean }>({
    page: 'fleet.md#three-nats-nodes',
    describe: ({ node, isDown }) => ({
      message: {
        en: `The NATS node ${node} ${isDown ? 'is down' : 'is lagging'}, so losing another node may stop all backups.`,
        zh: `NATS 节点 ${node} ${isDown ? '已宕机' : '持续落后'}，再损失一个节点就可能使所有备份停止。`,
      },
      advice: {
        en: 'Read the log of nats-server on that node, and restart it. Do not stop any other node until this warning clears. To check:',
        zh: '请查看该节点 nats-server 的日志并重启它。此警告消失之前，不要停止其他节点。查看状态：',
      },
      command: ['status'],
    }),
  }),

  'services-unknown': problemKind<{ services: string[]; unreached?: Failure }>({
    page: STALLED_PAGE,
    describe: ({ services, unreached }) =>
      unreached !== undefined
        ? describeUnreached(unreached)
        : {
            message: {
              en: `It is unknown whether these services are running: ${services.join(', ')}.`,
              zh: `无法确定以下服务是否在运行：${services.join('、')}。`,
            },
            advice: {
              en: 'Check that all NATS nodes are up and that JetStream has a leader. If NATS has lost its data, run `etcd-ops apply`. Then check the status:',
              zh: '请确认所有 NATS 节点都在运行且 JetStream 有 leader。若 NATS 的数据已丢失，请执行 `etcd-ops apply`。然后重新查询：',
            },
            command: ['status'],
          },
  }),

  'repository-gone': problemKind<{ destination?: string }>({
    page: 'monitoring.md#the-backups-are-gone',
    describe: ({ destination }) => {
      const restorable =
        destination === undefined
          ? { en: 'nothing', zh: '无法' }
          : { en: `only the copy in ${destination}`, zh: `只能从副本 ${destination} ` };
      const { remedy } = generalTexts('REPOSITORY_GONE');
      return {
        message: {
          en: `The backups have disappeared from their directory, so ${restorable.en} can be restored and no new backups are saved.`,
          zh: `备份已从其目录中消失，因此${restorable.zh}恢复，也不会保存新的备份。`,
        },
        advice: remedy,
        lead: CHECK_LEAD,
        command: ['check'],
      };
    },
  }),

  'not-captured': problemKind<{ failure?: FailedTask }>({
    page: CAPTURE_PAGE,
    describe: ({ failure }) =>
      failure === undefined
        ? {
            message: {
              en: 'No watcher service is capturing the changes of this cluster.',
              zh: '没有 watcher 捕获该集群的变更。',
            },
            advice: withNatsDiskAdvice({
              en: 'If a watcher service is running, it starts capturing within seconds. To see which services are running:',
              zh: '只要有 watcher 在运行，几秒内就会接手。查看哪些服务在运行：',
            }),
            command: ['status'],
          }
        : withCause({ en: 'Changes are not captured', zh: '变更未被捕获' }, failure),
  }),

  /** `limitMs` is set if the user specified the limit. `isQueued` is set if the changes are known to reach NATS. */
  'not-stored': problemKind<{ failure?: FailedTask; limitMs?: number; isQueued?: boolean }>({
    page: STALLED_PAGE,
    describe: ({ failure, limitMs, isQueued = false }) => {
      const late =
        limitMs === undefined
          ? { en: 'The upload of changes to the store is overdue', zh: '变更已长时间未上传到存储' }
          : {
              en: `The newest uploaded change is older than ${formatSpan(limitMs, 'en')}, or its age is unknown`,
              zh: `最新上传的变更已超过 ${formatSpan(limitMs, 'zh')}，或时间未知`,
            };
      if (failure !== undefined) return withCause(late, failure);
      return {
        message: { en: `${late.en}.`, zh: `${late.zh}。` },
        advice: isQueued ? QUEUED : withNatsDiskAdvice(DETAILS),
        command: ['status', '--verbose'],
      };
    },
  }),

  'backup-fails': problemKind<{ failure: FailedTask }>({
    page: STALLED_PAGE,
    describe: describeFailedTask,
  }),

  'no-answer': problemKind({
    page: CAPTURE_PAGE,
    describe: () => ({
      message: {
        en: 'The watcher (the service that captures changes) has stopped reporting, so the current state of this cluster is unknown.',
        zh: '该集群的 watcher 没有报告，其当前状态未知。',
      },
      advice: NATS_DISK_ADVICE,
      lead: CHECK_LEAD,
      command: ['check'],
    }),
  }),

  'task-fails': problemKind<{ failure: FailedTask }>({
    page: STALLED_PAGE,
    describe: describeFailedTask,
  }),

  'mirror-differs': problemKind<{ mirror: string; keys: number }>({
    page: 'mirror.md#are-both-sides-equal',
    describe: ({ mirror, keys }) => ({
      message: {
        en: `The mirror ${mirror} differed from its source in ${formatNumberOf(keys, 'key')}.`,
        zh: `镜像 ${mirror} 有 ${formatCount(keys)} 个 key 与源集群不一致。`,
      },
      advice: {
        en: 'To list the keys, run `etcd-ops mirror status` with the flags of that mirror. To see the target cluster and the lag of the mirror:',
        zh: '带上该镜像的参数执行 `etcd-ops mirror status` 可列出这些 key。查看其目标与延迟：',
      },
      command: ['status', '--verbose'],
    }),
  }),

  'first-backup': problemKind({
    page: STALLED_PAGE,
    describe: () => ({
      message: { en: 'The first full snapshot has not been uploaded yet.', zh: '首个全量备份尚未上传。' },
      advice: {
        en: 'The upload takes seconds to minutes. Wait, and then check the status again:',
        zh: '上传需要几秒到几分钟，之后请重新查询：',
      },
      command: ['status'],
    }),
  }),
};
