import { diagnoseAddress, diagnoseJoin, WITH_SSH, type AddressFacts, type JoinFacts } from '../members/advice.ts';
import { describeSide, type SideOutline } from '../members/split-advice.ts';
import { formatCount, type LocalizedText } from '@etcd-ops/texts';
import { problemKind, type ProblemKind, type ProblemTexts } from './problem-kind.ts';
import { describeRecovery, type RecoveryFacts } from './recovery-problems.ts';

interface Voters {
  voters: number;
  answering: number;
  /** The members that do not answer. */
  members: string[];
}

const QUORUM_PAGE = 'quorum-lost.md';
const MEMBER_PAGE = 'member-lost.md';
const SPACE_PAGE = 'database-full.md';
const MEMBERS_PAGE = 'maintenance.md#health-of-all-members-members';

function listed(members: readonly string[]): LocalizedText {
  return { en: members.join(', '), zh: members.join('、') };
}

function answers({ answering, voters }: Voters): LocalizedText {
  // With authentication, etcd lists its members only after a login, which needs a quorum.
  if (voters === 0) return { en: 'its members cannot be listed', zh: '无法获取其成员列表' };
  return {
    en: `${answering} of ${voters} ${voters === 1 ? 'member' : 'members'} ${answering === 1 ? 'answers' : 'answer'}`,
    zh: `${voters} 个成员中有 ${answering} 个响应`,
  };
}

function asProblem({ message, command: { lead, words } }: ReturnType<typeof diagnoseJoin>): ProblemTexts {
  return { message, advice: { en: `${lead.en}:`, zh: `${lead.zh}：` }, command: words };
}

/** Only a read proves a quorum, and a member that refuses one may still tell its status. */
const ALL_ANSWER = {
  advice: {
    en: 'No member is missing, but none has served a read. If etcd now demands a login, give the daemon --etcd-username and --etcd-password-file. See the cause:',
    zh: '没有成员缺席，但都未能完成读取。若 etcd 现在要求登录，请为守护进程给出 --etcd-username 和 --etcd-password-file。查看原因：',
  },
  command: ['members'],
};

const ALERTED = {
  en: 'A daemon has announced an outage of etcd, and the members cannot be asked from here.',
  zh: '守护进程已通告 etcd 中断，而本机无法查询各成员。',
};
const ALERTED_RECOVERY: ProblemTexts = {
  message: {
    en: 'A daemon has announced that an unfinished recovery has stopped etcd.',
    zh: '守护进程已通告：一次未完成的恢复停止了 etcd。',
  },
  advice: { en: `See how it continues ${WITH_SSH.en}:`, zh: `查看如何继续${WITH_SSH.zh}：` },
  command: ['recover', 'cluster', '--resume', '--plan'],
};

/** Defines a kind of outage. If an unfinished recovery caused it, the advice is to continue that recovery, and not to start another. */
function outageKind<Facts = object>(kind: ProblemKind<Facts>): ProblemKind<Facts & { recovery?: RecoveryFacts }> {
  return { ...kind, describe: (facts) => (facts.recovery ? describeRecovery(facts.recovery) : kind.describe(facts)) };
}

/** The problems of the running cluster, in the order in which they can be solved. */
export const ETCD_PROBLEMS = {
  /** Each side has the names of its members. */
  split: problemKind<{ sides: string[][]; states?: SideOutline[] }>({
    severity: 'critical',
    state: 'corrupt',
    page: 'members-split.md',
    describe: ({ sides, states = [] }) => {
      const names = sides.map((members) => members.join('+'));
      const wrote = states.map(describeSide);
      return {
        message: {
          en: `The members have split into ${sides.length} clusters: ${names.join(' and ')}.${wrote.map(({ en }) => ` ${en}`).join('')}`,
          zh: `成员已分裂为 ${sides.length} 个集群：${names.join(' 和 ')}。${wrote.map(({ zh }) => zh).join('')}`,
        },
        advice: {
          en: 'Only you can decide which side to keep. See what each has written, and the command for each choice:',
          zh: '保留哪一方只能由你决定。查看各方写入了什么，以及每种选择对应的命令：',
        },
        command: ['members'],
      };
    },
  }),

  'no-quorum': outageKind<Voters>({
    severity: 'critical',
    state: 'no-quorum',
    page: QUORUM_PAGE,
    describe: (facts) => {
      const down = listed(facts.members);
      const first =
        facts.members.length === 0
          ? { en: 'Check the network and the certificates between the members.', zh: '请检查成员之间的网络与证书。' }
          : { en: `Start etcd on the host of ${down.en}.`, zh: `请在 ${down.zh} 的主机上启动 etcd。` };
      return {
        message: {
          en: `etcd has no quorum and takes no writes: ${answers(facts).en}.`,
          zh: `etcd 不足法定人数，无法写入：${answers(facts).zh}。`,
        },
        advice: {
          en: `${first.en} If a majority is lost for good, rebuild the cluster from the newest data of the survivors and the backups ${WITH_SSH.en}:`,
          zh: `${first.zh}若多数成员已无法恢复，请用幸存成员与备份中最新的数据重建集群${WITH_SSH.zh}：`,
        },
        command: ['recover', 'quorum'],
      };
    },
  }),

  'etcd-unreachable': outageKind({
    severity: 'critical',
    state: 'not-captured',
    page: QUORUM_PAGE,
    describe: () => ({
      message: {
        en: 'No member of etcd answers, so no change is backed up.',
        zh: 'etcd 没有任何成员响应，因此无法备份变更。',
      },
      advice: {
        en: `Check the endpoints, the network and whether etcd runs. If the members are lost for good, rebuild the cluster ${WITH_SSH.en}:`,
        zh: `请检查 endpoint、网络以及 etcd 是否在运行。若成员已无法恢复，请重建集群${WITH_SSH.zh}：`,
      },
      command: ['recover', 'quorum'],
    }),
  }),

  'majority-elsewhere': problemKind<{ members: string[] }>({
    severity: 'warning',
    state: 'member-down',
    page: MEMBER_PAGE,
    describe: ({ members }) => ({
      message: {
        en: `The endpoints do not lead to the cluster, but ${listed(members).en} still run and cannot be asked from here.`,
        zh: `endpoint 已无法通向集群，但 ${listed(members).zh} 仍在运行，只是无法从本机访问。`,
      },
      advice: {
        en: `Do not rebuild the cluster. Ask for the repair on the host of ${members[0]}:`,
        zh: `请勿重建集群。请在 ${members[0]} 的主机上查询修复方法：`,
      },
      command: ['members'],
    }),
  }),

  /** With `alerted`, only the alert of a daemon is known, and no member was asked. */
  'quorum-unknown': outageKind<Voters & { alerted?: { isOfRecovery: boolean } }>({
    severity: 'warning',
    state: 'quorum-unknown',
    page: QUORUM_PAGE,
    describe: (facts) =>
      facts.alerted?.isOfRecovery === true
        ? ALERTED_RECOVERY
        : {
            message: facts.alerted
              ? ALERTED
              : {
                  en: `It is unknown whether etcd has a quorum: ${answers(facts).en}.`,
                  zh: `无法确定 etcd 是否达到法定人数：${answers(facts).zh}。`,
                },
            advice: {
              en: `Check the hosts that do not answer. If a majority is lost for good, this rebuilds the cluster; it refuses while there is a quorum ${WITH_SSH.en}:`,
              zh: `请检查没有响应的主机。若多数成员已无法恢复，以下命令可重建集群；仍有法定人数时它会拒绝执行${WITH_SSH.zh}：`,
            },
            command: ['recover', 'quorum'],
            ...(facts.voters > 0 && facts.answering === facts.voters && ALL_ANSWER),
          },
  }),

  /** `members` are those that differ from a majority, and it is empty while that is unknown. */
  corrupt: problemKind<{ members: string[] }>({
    severity: 'critical',
    state: 'corrupt',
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
              en: `The data of ${listed(members).en} differs from that of the other members.`,
              zh: `${listed(members).zh} 的数据与其他成员不一致。`,
            },
            advice: { en: 'Restore nothing from there, and replace it:', zh: '不要用它的数据恢复，请更换它：' },
            command: ['recover', 'member', ...members],
          },
  }),

  'refuses-writes': problemKind({
    severity: 'critical',
    state: 'refuses-writes',
    page: SPACE_PAGE,
    describe: () => ({
      message: {
        en: 'etcd refuses writes, because its database has reached the quota (NOSPACE).',
        zh: '数据库已达到配额，etcd 拒绝写入（NOSPACE）。',
      },
      advice: { en: 'Make room, and disarm the alarm:', zh: '请释放空间并解除告警：' },
      command: ['recover', 'space'],
    }),
  }),

  'member-address': problemKind<AddressFacts>({
    severity: 'warning',
    page: MEMBERS_PAGE,
    describe: (facts) => asProblem(diagnoseAddress(facts)),
  }),

  'member-returned': problemKind<{ members: string[] }>({
    severity: 'warning',
    page: MEMBER_PAGE,
    describe: ({ members }) => ({
      message: {
        en: `etcd runs again on ${listed(members).en}, outside of this cluster, so clients can read old data there and lose their writes.`,
        zh: `${listed(members).zh} 上的 etcd 又在本集群之外运行，客户端可能从那里读到旧数据，写入也可能丢失。`,
      },
      advice: { en: `Let it join this cluster at once ${WITH_SSH.en}:`, zh: `请立即让其加入本集群${WITH_SSH.zh}：` },
      command: ['recover', 'member', ...members],
    }),
  }),

  'member-joining': problemKind<JoinFacts>({
    severity: 'warning',
    page: MEMBER_PAGE,
    describe: (facts) => asProblem(diagnoseJoin(facts)),
  }),

  /** `cutOff` are those among `members` that run, and that no leader reaches. At the address of `foreign` ones, another cluster runs. */
  'member-down': problemKind<Voters & { cutOff: string[]; foreign?: string[]; hanging?: string[] }>({
    severity: 'warning',
    state: 'member-down',
    page: MEMBER_PAGE,
    describe: ({ members, cutOff, voters, foreign = [], hanging = [] }) => {
      const stopped = members.filter((name) => !cutOff.includes(name));
      const [all, who] = [listed(members), listed(stopped)];
      const message = {
        en: `${all.en} ${members.length === 1 ? 'is' : 'are'} down, and ${voters - members.length} of ${voters} members keep the quorum.`,
        zh: `${all.zh} 已离线，${voters} 个成员中有 ${voters - members.length} 个在维持法定人数。`,
      };
      if (hanging.length > 0) {
        const advice = {
          en: `etcd on ${listed(hanging).en} accepts connections, and does not answer. Restart it, and ask again:`,
          zh: `${listed(hanging).zh} 上的 etcd 接受连接，但没有响应。请将其重启，然后重新查询：`,
        };
        return { message, advice, command: ['members'] };
      }
      if (foreign.length > 0) {
        const advice = {
          en: `The etcd on the host of ${listed(foreign).en} runs as another cluster, and gives its clients other data. Replace the member ${WITH_SSH.en}:`,
          zh: `${listed(foreign).zh} 主机上的 etcd 属于另一个集群，其客户端读到的是不同的数据。请更换该成员${WITH_SSH.zh}：`,
        };
        return { message, advice, command: ['recover', 'member', ...stopped] };
      }
      if (stopped.length === 0) {
        const advice = {
          en: `Check the network, the peer URLs and the peer certificates of ${all.en}, and ask again:`,
          zh: `请检查 ${all.zh} 的网络、peer URL 和 peer 证书，然后重新查询：`,
        };
        return { message, advice, command: ['members'] };
      }
      const advice = {
        en: `Start etcd on the host of ${who.en}. If the data there is gone, replace the member ${WITH_SSH.en}:`,
        zh: `请在 ${who.zh} 的主机上启动 etcd。若其数据已丢失，请更换该成员${WITH_SSH.zh}：`,
      };
      return { message, advice, command: ['recover', 'member', ...stopped] };
    },
  }),

  'almost-full': problemKind<{ bytes: number; quotaBytes: number }>({
    severity: 'warning',
    state: 'almost-full',
    page: SPACE_PAGE,
    describe: ({ bytes, quotaBytes }) => {
      const percent = formatCount(Math.floor((bytes / Math.max(1, quotaBytes)) * 100));
      return {
        message: {
          en: `The database fills ${percent} % of its quota, and at 100 % etcd refuses writes.`,
          zh: `数据库已用配额的 ${percent} %，达到 100 % 时 etcd 将拒绝写入。`,
        },
        advice: { en: 'Make room:', zh: '请释放空间：' },
        command: ['recover', 'space'],
      };
    },
  }),

  'near-default-quota': problemKind<{ percent: number }>({
    severity: 'warning',
    page: SPACE_PAGE,
    describe: ({ percent }) => ({
      message: {
        en: `etcd does not report its quota, and the database fills ${percent} % of the default of 2 GiB.`,
        zh: `etcd 未报告其配额，数据库已达到默认配额 2 GiB 的 ${percent} %。`,
      },
      advice: {
        en: 'Unless etcd runs with a larger --quota-backend-bytes, it will soon refuse writes. Make room:',
        zh: '除非 etcd 设置了更大的 --quota-backend-bytes，否则它很快会拒绝写入。请释放空间：',
      },
      command: ['recover', 'space'],
    }),
  }),

  'member-removed': problemKind<{ members: string[] }>({
    severity: 'warning',
    page: MEMBERS_PAGE,
    describe: ({ members }) => ({
      message: {
        en: `etcd still runs on ${listed(members).en}, which the cluster has removed, so clients can read old data there.`,
        zh: `${listed(members).zh} 已从集群中移除，但仍在运行，客户端可能从那里读到旧数据。`,
      },
      advice: {
        en: 'Stop etcd there. For the command that lets it join again:',
        zh: '请停止那里的 etcd。查看让其重新加入的命令：',
      },
      command: ['members'],
    }),
  }),

  'member-behind': problemKind<{ members: string[] }>({
    severity: 'warning',
    page: MEMBERS_PAGE,
    describe: ({ members }) => ({
      message: {
        en: `${listed(members).en} ${members.length === 1 ? 'lags' : 'lag'} behind the leader.`,
        zh: `${listed(members).zh} 落后于 leader。`,
      },
      advice: {
        en: 'If that lasts, check the disk and the load there. See how far behind it is:',
        zh: '若持续如此，请检查其磁盘和负载。查看落后多少：',
      },
      command: ['members'],
    }),
  }),
};
