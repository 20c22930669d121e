import type { Failure } from '@etcd-ops/bus';
import { diagnoseAddress, diagnoseJoin, WITH_SSH, type AddressFacts, type JoinFacts } from '../members/advice.ts';
import { describeSide, type SideOutline } from '../members/split-advice.ts';
import { formatCount, oneLine, type LocalizedText } from '@etcd-ops/texts';
import { loopbackAdvice } from './loopback-advice.ts';
import { describeCause, problemKind, type ProblemKind, type ProblemTexts } from './problem-kind.ts';
import { describeRecovery, type RecoveryFacts } from './recovery-problems.ts';

interface Voters {
  voters: number;
  answering: number;
  /** The names of the members that do not respond. */
  members: string[];
}

const QUORUM_PAGE = 'quorum-lost.md';
const MEMBER_PAGE = 'member-lost.md';
const SPACE_PAGE = 'database-full.md';
const STALLED_PAGE = 'monitoring.md#backups-stand-still';
const MEMBERS_PAGE = 'maintenance.md#health-of-all-members-members';

function joinNames(members: readonly string[]): LocalizedText {
  return { en: members.join(', '), zh: members.join('、') };
}

function countAnswers({ answering, voters }: Voters): LocalizedText {
  // With authentication, etcd lists its members only after a login, which needs a quorum.
  if (voters === 0) return { en: 'its members cannot be listed', zh: '无法获取其成员列表' };
  return {
    en: `${answering} of ${voters} ${voters === 1 ? 'member' : 'members'} ${answering === 1 ? 'answers' : 'answer'}`,
    zh: `${voters} 个成员中有 ${answering} 个响应`,
  };
}

function diagnosisTexts({ message, command: { lead, words } }: ReturnType<typeof diagnoseJoin>): ProblemTexts {
  return { message, advice: { en: `${lead.en}:`, zh: `${lead.zh}：` }, command: words };
}

/** The advice for when all members report their status but none serves a read. Only a successful read confirms a quorum. */
const ALL_ANSWER = {
  advice: {
    en: 'All members respond, but none has served a read. If etcd now requires authentication, give the daemon --etcd-username and --etcd-password-file. To see the cause:',
    zh: '所有成员都有响应，但都未能完成读取。若 etcd 现在要求认证，请为守护进程给出 --etcd-username 和 --etcd-password-file。查看原因：',
  },
  command: ['members'],
};

const CHECK_ADDRESS = {
  en: 'No backup of this cluster is known, so the address may be wrong. Check the endpoints in its settings, the network, and whether etcd is running.',
  zh: '未发现该集群的任何备份，地址可能有误。请检查其设置中的 endpoint、网络以及 etcd 是否在运行。',
};
const TEST_CONNECTION = { en: 'To test the connection:', zh: '测试连接：' };

const ALERTED = {
  en: 'A daemon has reported an etcd outage, and the members cannot be reached from this host.',
  zh: '守护进程报告了 etcd 故障，而本机无法访问各成员。',
};
const ALERTED_RECOVERY: ProblemTexts = {
  message: {
    en: 'A daemon has reported that an unfinished recovery has stopped etcd.',
    zh: '守护进程报告：一次未完成的恢复停止了 etcd。',
  },
  advice: { en: `Show the remaining steps of the recovery ${WITH_SSH.en}:`, zh: `查看恢复的剩余步骤${WITH_SSH.zh}：` },
  command: ['recover', 'cluster', '--resume', '--plan'],
};

/** Names the addresses and their errors early, because the overview of a fleet shows only the beginning of a message. */
function describeSilence(reason: Failure | undefined): LocalizedText {
  // Keep only what is in the parentheses, without the name of the call.
  // The etcd client wraps the errors of the endpoints as in `etcd: no endpoint can be used (Status at ADDRESS: ERROR; ...)`.
  const details = oneLine(reason?.message ?? '')
    .replace(/^etcd: [^(]*\((.*?)\)?$/, '$1')
    .replaceAll(/(?<=^|; )\w+ at /g, '');
  return {
    en: `No etcd endpoint responds${details && ` (${details})`}, so changes are not being backed up.`,
    zh: `${reason === undefined ? 'etcd 的 endpoint 均无响应' : describeCause(reason).cause.zh}，因此无法备份变更。`,
  };
}

/** Defines a problem that means that etcd is down. If an unfinished recovery caused the outage, the advice is to continue it. */
function outageKind<Facts = object>(kind: ProblemKind<Facts>): ProblemKind<Facts & { recovery?: RecoveryFacts }> {
  return { ...kind, describe: (facts) => (facts.recovery ? describeRecovery(facts.recovery) : kind.describe(facts)) };
}

/** The problems of the running cluster, in the order in which they can be solved. */
export const ETCD_PROBLEMS = {
  /** A split brain. Each entry of `sides` lists the member names of one of the separate clusters. */
  split: problemKind<{ sides: string[][]; states?: SideOutline[] }>({
    page: 'members-split.md',
    describe: ({ sides, states = [] }) => {
      const names = sides.map((members) => members.join('+'));
      const sideTexts = states.map(describeSide);
      return {
        message: {
          en: `etcd has a split brain, with ${sides.length} separate clusters: ${names.join(' and ')}.${sideTexts.map(({ en }) => ` ${en}`).join('')}`,
          zh: `etcd 发生脑裂，成员已分裂为 ${sides.length} 个集群：${names.join(' 和 ')}。${sideTexts.map(({ zh }) => zh).join('')}`,
        },
        advice: {
          en: 'You must decide which side to keep. To see what each side has written, and the command for each choice:',
          zh: '保留哪一方只能由你决定。查看各方写入了什么，以及每种选择对应的命令：',
        },
        command: ['members'],
      };
    },
  }),

  'no-quorum': outageKind<Voters>({
    page: QUORUM_PAGE,
    describe: (facts) => {
      const down = joinNames(facts.members);
      const firstStep =
        facts.members.length === 0
          ? { en: 'Check the network and the certificates between the members.', zh: '请检查成员之间的网络与证书。' }
          : { en: `Start etcd on the host of ${down.en}.`, zh: `请在 ${down.zh} 的主机上启动 etcd。` };
      return {
        message: {
          en: `etcd has no quorum and accepts no writes: ${countAnswers(facts).en}.`,
          zh: `etcd 不足法定人数，无法写入：${countAnswers(facts).zh}。`,
        },
        advice: {
          en: `${firstStep.en} If a majority is permanently lost, rebuild the cluster from the surviving members or the backups, whichever has the newest data ${WITH_SSH.en}:`,
          zh: `${firstStep.zh}若多数成员已无法恢复，请用幸存成员与备份中最新的数据重建集群${WITH_SSH.zh}：`,
        },
        command: ['recover', 'quorum'],
      };
    },
  }),

  /** The error is not called `failure`, because a problem with a `failure` counts as a consequence of an outage. */
  'etcd-unreachable': outageKind<{ reason?: Failure; isNeverReached?: true }>({
    page: QUORUM_PAGE,
    describe: ({ reason, isNeverReached }) => {
      const message = describeSilence(reason);
      if (isNeverReached) {
        const advice = loopbackAdvice([String(reason?.facts?.['endpoint'])]) ?? CHECK_ADDRESS;
        return { message, advice, lead: TEST_CONNECTION, command: ['check'], page: STALLED_PAGE };
      }
      return {
        message,
        advice: {
          en: `Check the endpoints, the network and whether etcd is running. If the members are permanently lost, rebuild the cluster ${WITH_SSH.en}:`,
          zh: `请检查 endpoint、网络以及 etcd 是否在运行。若成员已无法恢复，请重建集群${WITH_SSH.zh}：`,
        },
        command: ['recover', 'quorum'],
      };
    },
  }),

  'majority-elsewhere': problemKind<{ members: string[] }>({
    page: MEMBER_PAGE,
    describe: ({ members }) => ({
      message: {
        en: `The configured endpoints no longer lead to the cluster, and its members ${joinNames(members).en} are still running but cannot be queried from this host.`,
        zh: `endpoint 已无法通向集群，但 ${joinNames(members).zh} 仍在运行，只是无法从本机访问。`,
      },
      advice: {
        en: `Do not rebuild the cluster. To see the repair steps, run this on the host of ${members[0]}:`,
        zh: `请勿重建集群。请在 ${members[0]} 的主机上查询修复方法：`,
      },
      command: ['members'],
    }),
  }),

  /** If `alerted` is set, the only evidence is a daemon's alert, and no member was queried. */
  'quorum-unknown': outageKind<Voters & { alerted?: { isOfRecovery: boolean } }>({
    page: QUORUM_PAGE,
    describe: (facts) =>
      facts.alerted?.isOfRecovery === true
        ? ALERTED_RECOVERY
        : {
            message: facts.alerted
              ? ALERTED
              : {
                  en: `It is unknown whether etcd has a quorum: ${countAnswers(facts).en}.`,
                  zh: `无法确定 etcd 是否达到法定人数：${countAnswers(facts).zh}。`,
                },
            advice: {
              en: `Check the hosts that do not respond. If a majority is permanently lost, rebuild the cluster with the following command, which refuses to run while there is a quorum ${WITH_SSH.en}:`,
              zh: `请检查没有响应的主机。若多数成员已无法恢复，以下命令可重建集群；仍有法定人数时它会拒绝执行${WITH_SSH.zh}：`,
            },
            command: ['recover', 'quorum'],
            // If every voter responds, other advice replaces the above.
            ...(facts.voters > 0 && facts.answering === facts.voters && ALL_ANSWER),
          },
  }),

  /** `members` lists the members whose data differs from the majority's. It is empty if they have not been identified. */
  corrupt: problemKind<{ members: string[] }>({
    page: MEMBER_PAGE,
    describe: ({ members }) =>
      members.length === 0
        ? {
            message: { en: 'The members of etcd hold different data.', zh: 'etcd 各成员的数据不一致。' },
            advice: { en: 'Find the damaged member:', zh: '请找出损坏的成员：' },
            command: ['members', '--hash'],
          }
        : {
            message: {
              en: `The data of ${joinNames(members).en} differs from that of the other members.`,
              zh: `${joinNames(members).zh} 的数据与其他成员不一致。`,
            },
            advice: {
              en: 'Do not restore from the member whose data differs. Replace the damaged member:',
              zh: '不要从数据不一致的成员恢复。请更换损坏的成员：',
            },
            command: ['recover', 'member', ...members],
          },
  }),

  'refuses-writes': problemKind({
    page: SPACE_PAGE,
    describe: () => ({
      message: {
        en: 'etcd refuses writes, because its database has reached the quota (NOSPACE).',
        zh: '数据库已达到配额，etcd 拒绝写入（NOSPACE）。',
      },
      advice: { en: 'Free up space in the database, and disarm the alarm:', zh: '请释放数据库空间并解除告警：' },
      command: ['recover', 'space'],
    }),
  }),

  'member-address': problemKind<AddressFacts>({
    page: MEMBERS_PAGE,
    describe: (facts) => diagnosisTexts(diagnoseAddress(facts)),
  }),

  'member-returned': problemKind<{ members: string[] }>({
    page: MEMBER_PAGE,
    describe: ({ members }) => ({
      message: {
        en: `etcd is running again on ${joinNames(members).en}, but outside this cluster, so its clients may read stale data and lose their writes.`,
        zh: `${joinNames(members).zh} 上的 etcd 又在本集群之外运行，客户端可能从那里读到旧数据，写入也可能丢失。`,
      },
      advice: {
        en: `Rejoin the member to this cluster immediately ${WITH_SSH.en}:`,
        zh: `请立即让该成员重新加入本集群${WITH_SSH.zh}：`,
      },
      command: ['recover', 'member', ...members],
    }),
  }),

  'member-joining': problemKind<JoinFacts>({
    page: MEMBER_PAGE,
    describe: (facts) => diagnosisTexts(diagnoseJoin(facts)),
  }),

  /**
   * `members` lists the members that are down. `cutOff` lists those of them that are running but have no connection to the leader.
   * `foreign` lists those at whose address a different cluster runs, and `hanging` those that accept connections but do not respond.
   */
  'member-down': problemKind<Voters & { cutOff: string[]; foreign?: string[]; hanging?: string[] }>({
    page: MEMBER_PAGE,
    describe: ({ members, cutOff, voters, foreign = [], hanging = [] }) => {
      const stopped = members.filter((name) => !cutOff.includes(name));
      const [allNames, stoppedNames] = [joinNames(members), joinNames(stopped)];
      const message = {
        en: `${allNames.en} ${members.length === 1 ? 'is' : 'are'} down, and ${voters - members.length} of ${voters} members keep the quorum.`,
        zh: `${allNames.zh} 已离线，${voters} 个成员中有 ${voters - members.length} 个在维持法定人数。`,
      };
      if (hanging.length > 0) {
        const advice = {
          en: `etcd on ${joinNames(hanging).en} accepts connections, but does not respond. Restart etcd there, and check the members again:`,
          zh: `${joinNames(hanging).zh} 上的 etcd 接受连接，但没有响应。请将其重启，然后重新查询：`,
        };
        return { message, advice, command: ['members'] };
      }
      if (foreign.length > 0) {
        const advice = {
          en: `The etcd on the host of ${joinNames(foreign).en} runs as a different cluster, and serves different data to its clients. Replace the member ${WITH_SSH.en}:`,
          zh: `${joinNames(foreign).zh} 主机上的 etcd 属于另一个集群，其客户端读到的是不同的数据。请更换该成员${WITH_SSH.zh}：`,
        };
        return { message, advice, command: ['recover', 'member', ...stopped] };
      }
      if (stopped.length === 0) {
        const advice = {
          en: `Check the network, the peer URLs and the peer certificates of ${allNames.en}. Then check the members again:`,
          zh: `请检查 ${allNames.zh} 的网络、peer URL 和 peer 证书，然后重新查询：`,
        };
        return { message, advice, command: ['members'] };
      }
      const advice = {
        en: `Start etcd on the host of ${stoppedNames.en}. If its data is lost, replace the member ${WITH_SSH.en}:`,
        zh: `请在 ${stoppedNames.zh} 的主机上启动 etcd。若其数据已丢失，请更换该成员${WITH_SSH.zh}：`,
      };
      return { message, advice, command: ['recover', 'member', ...stopped] };
    },
  }),

  'almost-full': problemKind<{ bytes: number; quotaBytes: number }>({
    page: SPACE_PAGE,
    describe: ({ bytes, quotaBytes }) => {
      const percent = formatCount(Math.floor((bytes / Math.max(1, quotaBytes)) * 100));
      return {
        message: {
          en: `The database fills ${percent} % of its quota, and at 100 % etcd refuses writes.`,
          zh: `数据库已用配额的 ${percent} %，达到 100 % 时 etcd 将拒绝写入。`,
        },
        advice: { en: 'Free up space in the database:', zh: '请释放数据库空间：' },
        command: ['recover', 'space'],
      };
    },
  }),

  'near-default-quota': problemKind<{ percent: number }>({
    page: SPACE_PAGE,
    describe: ({ percent }) => ({
      message: {
        en: `etcd does not report its quota, and the database fills ${percent} % of the default quota of 2 GiB.`,
        zh: `etcd 未报告其配额，数据库已达到默认配额 2 GiB 的 ${percent} %。`,
      },
      advice: {
        en: 'Unless etcd runs with a larger --quota-backend-bytes, it will soon refuse writes. Free up space in the database:',
        zh: '除非 etcd 设置了更大的 --quota-backend-bytes，否则它很快会拒绝写入。请释放空间：',
      },
      command: ['recover', 'space'],
    }),
  }),

  'member-removed': problemKind<{ members: string[] }>({
    page: MEMBERS_PAGE,
    describe: ({ members }) => ({
      message: {
        en: `etcd is still running on ${joinNames(members).en} although that member was removed from the cluster, so its clients may read stale data.`,
        zh: `${joinNames(members).zh} 已从集群中移除，但仍在运行，客户端可能从那里读到旧数据。`,
      },
      advice: {
        en: 'Stop etcd on that host. To see the command that rejoins the member:',
        zh: '请停止那里的 etcd。查看让其重新加入的命令：',
      },
      command: ['members'],
    }),
  }),

  'member-behind': problemKind<{ members: string[] }>({
    page: MEMBERS_PAGE,
    describe: ({ members }) => ({
      message: {
        en: `${joinNames(members).en} ${members.length === 1 ? 'lags' : 'lag'} behind the leader.`,
        zh: `${joinNames(members).zh} 落后于 leader。`,
      },
      advice: {
        en: 'If the lag persists, check the disk and the load on that host. To see the size of the lag:',
        zh: '若持续如此，请检查其磁盘和负载。查看落后多少：',
      },
      command: ['members'],
    }),
  }),
};
