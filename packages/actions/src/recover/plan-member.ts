import { EtcdOpsError, joinTexts, type RecordedMember } from '@etcd-ops/core';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import type { LocalizedText } from '@etcd-ops/texts';
import {
  AdvisedError,
  GIVE_ENDPOINTS,
  hasVote,
  isAccessFailure,
  manual,
  MEMBER_PROBLEMS,
  ownClientUrls,
  sharesPeerUrl,
  votesNeeded,
  wayOutOf,
  type AssessedMember,
  type Assessment,
} from '@etcd-ops/health/members';
import { findMember, unknownMember } from '../members/find-member.ts';
import {
  ADDS_WITH_QUORUM,
  disconnectedVoters,
  hasFix,
  learnerLimitError,
  requireChangeable,
  requireReachablePeers,
  planMajorityLeader,
  refused,
  weighRemoval,
} from '../members/plan-change.ts';
import { urlsOf } from '../members/plan-join.ts';
import type { SettledMemberRequest } from './recover-request.ts';
import { MEMBER_STEPS } from './recover-result.ts';

export type MemberStep = (typeof MEMBER_STEPS)[number];

/** The steps that make one member a voter with the majority's data again. */
export interface Rejoin {
  name: string;
  peerUrls: readonly string[];
  /** The default is port 2379 on the host of the peer URL. */
  clientUrls: readonly string[] | undefined;
  /** Its entry in the member list; undefined after its removal. */
  member: AssessedMember | undefined;
  /** Empty when it is healthy. */
  steps: MemberStep[];
  why: LocalizedText;
}

export interface MemberSteps {
  /** The members that were asked for, in the order in which they join. */
  rejoins: Rejoin[];
  /** Other lost voters, which etcd wants removed before it adds a member. */
  alsoRemoved: Rejoin[];
  /** Lists the steps of all members, without duplicates. */
  steps: MemberStep[];
  why: LocalizedText;
}

type Wanted = Pick<SettledMemberRequest, 'members' | 'peerUrls' | 'clientUrls'> & {
  stopped?: readonly string[];
  /** The members that the backups name, also those that were removed since. */
  recorded?: readonly RecordedMember[];
};

const ALL_STEPS: MemberStep[] = ['backup', 'remove', 'add', 'start', 'promote'];
const IF_REMOVED = {
  en: 'If an interrupted call has removed it already, add where it is reached: --peer-urls https://10.0.0.3:2380.',
  zh: '若上次中断的执行已将其移除，请给出其地址：--peer-urls https://10.0.0.3:2380。',
};

/**
 * Plans `etcd-ops recover member`: a lost or damaged member is removed, added as a learner, started empty, and promoted. The steps that an
 * interrupted call has already done are inferred from the cluster's state, and left out. A member is `sound` if it has the majority's data,
 * and its `word` is the name or id by which commands address it. Pure.
 * @throws EtcdOpsError NOTHING_TO_DO; MEMBER_CHANGE_REFUSED when a fact that it needs is unknown, or the others have no quorum; USAGE.
 */
export function planMembers(cluster: Assessment, wanted: Wanted): MemberSteps {
  requireChangeable(cluster);
  if (
    wanted.members.length > 1 &&
    [wanted.peerUrls, wanted.clientUrls].flat().some((url) => url?.includes('=') === false)
  ) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'With several members, each URL needs the name of its member',
        zh: '有多个成员时，每个 URL 都需要带上成员名称',
      },
      remedy: {
        en: 'Write them as m4=https://10.0.0.4:2380,m5=https://10.0.0.5:2380.',
        zh: '请写成 m4=https://10.0.0.4:2380,m5=https://10.0.0.5:2380。',
      },
    });
  }
  const asked = wanted.members.map((word) => planRejoin(cluster, word, wanted));
  const all = [...new Map(asked.map((one) => [one.member?.id ?? one.name, one])).values()];
  // etcd accepts one learner at a time.
  const rejoins = all
    .filter(({ steps }) => steps.length > 0)
    .toSorted((left, right) => Number(right.member?.isLearner ?? 0) - Number(left.member?.isLearner ?? 0));
  const isCorrupt = cluster.alarms.some(({ kind }) => kind === 'CORRUPT');
  if (rejoins.length === 0) return planAlarm(cluster, all, isCorrupt);
  const isAdded = rejoins.some(({ steps }) => steps.includes('add'));
  // Without these checks, the lost member would be removed before its replacement fails.
  const learner = cluster.members.find((one) => one.isLearner && !rejoins.some(({ member }) => member === one));
  if (isAdded && learner !== undefined) throw learnerLimitError(learner, cluster);
  if (isAdded && rejoins.every(({ member }) => member?.actualPeerUrls === undefined)) {
    requireReachablePeers(
      cluster,
      rejoins.flatMap(({ peerUrls }) => peerUrls),
    );
  }
  if (rejoins.some(({ steps }) => steps.includes('start'))) planMajorityLeader(cluster);
  const removed = rejoins.flatMap(({ member, steps }) => (steps.includes('remove') ? [member!] : []));
  const others = isAdded ? othersToRemove(cluster, removed, wanted) : [];
  const needed = new Set<MemberStep>([
    ...rejoins.flatMap(({ steps }) => steps),
    ...(others.length > 0 ? ALL_STEPS : []),
    ...(isCorrupt ? (['disarm'] as const) : []),
  ]);
  const words = others.map(({ word }) => word);
  const reasons = [
    ...rejoins.map(({ why }) => why),
    ...(others.length === 0
      ? []
      : [
          {
            en: `etcd adds no member beside the lost ${words.join(', ')}, which must be removed, too`,
            zh: `${words.join('、')} 也已丢失，etcd 因此不允许添加成员，须一并移除`,
          },
        ]),
    ...([...removed, ...others].some(({ isLearner }) => !isLearner)
      ? [weighRemoval(cluster, [...removed, ...others])]
      : []),
  ];
  return {
    rejoins,
    alsoRemoved: others.map((member) => ({ ...addressOf(cluster, member), steps: ALL_STEPS, why: lost(member.word) })),
    steps: MEMBER_STEPS.filter((step) => needed.has(step)),
    why: joinTexts(reasons),
  };
}

function lost(name: string): LocalizedText {
  return { en: `${name} is lost`, zh: `${name} 已丢失` };
}

function addressOf({ members }: Assessment, member: AssessedMember): Omit<Rejoin, 'steps' | 'why'> {
  // A member that shares its name joins anew with its id as name: with the old one, a repeated call would find another member.
  return {
    name: member.word,
    peerUrls: member.peerUrls,
    clientUrls: keptClientUrls(member.replaces ?? member, members),
    member,
  };
}

/** Returns the client URLs on a member's own host. Others may be those of a balancer, at which it cannot listen. */
export function keptClientUrls(member: RecordedMember, all: readonly RecordedMember[]): string[] | undefined {
  const hostOf = (url: string): string | undefined => (dialsOwnHost(url) ? 'localhost' : URL.parse(url)?.hostname);
  const own = ownClientUrls(member, all).filter((url) => member.peerUrls.map(hostOf).includes(hostOf(url)));
  return own.length === 0 ? undefined : own;
}

function planRejoin(cluster: Assessment, word: string, wanted: Wanted): Rejoin {
  const { members } = cluster;
  const isRemoved = (one: RecordedMember): boolean =>
    one.name === word && !members.some((member) => member.name === word || sharesPeerUrl(member, one));
  const removed = urlsOf(word, wanted.peerUrls) === undefined ? wanted.recorded?.findLast(isRemoved) : undefined;
  const given = removed?.peerUrls ?? urlsOf(word, wanted.peerUrls);
  // A member has no name in the list before its first start.
  const unstarted = members.filter(({ state, isLearner }) => state === 'unstarted' && isLearner);
  const member =
    findMember(members, word) ??
    (given === undefined
      ? unstarted.find(() => unstarted.length === 1 && wanted.members[0] === word)
      : given.map((url) => findMember(members, url)).find(Boolean));
  if (member === undefined) {
    if (given === undefined) throw unknownMember(members, word, IF_REMOVED);
    const why = { en: `${word} is not in the cluster`, zh: `集群中没有 ${word}` };
    const clientUrls = urlsOf(word, wanted.clientUrls) ?? (removed && keptClientUrls(removed, members));
    return { name: word, peerUrls: given, clientUrls, member, steps: ['add', 'start', 'promote'], why };
  }
  const old = addressOf(cluster, member);
  const name = member.name === '' && !word.includes('://') && word !== member.id.toString(16) ? word : old.name;
  const peerUrls = given ?? old.peerUrls;
  const isMoved = !peerUrls.some((url) => findMember([member], url) !== undefined);
  const clientUrls = urlsOf(word, wanted.clientUrls) ?? (isMoved ? undefined : old.clientUrls);
  return { name, peerUrls, clientUrls, member, ...stepsOf(cluster, member, { name, isMoved, wanted }) };
}

function stepsOf(
  cluster: Assessment,
  member: AssessedMember,
  { name, isMoved, wanted }: { name: string; isMoved: boolean; wanted: Wanted },
): Pick<Rejoin, 'steps' | 'why'> {
  const { state, isLearner, sound, failure } = member;
  // A learner has no vote, so its removal needs no backup.
  const anew = isLearner ? ALL_STEPS.slice(1) : ALL_STEPS;
  if (state === 'unstarted') {
    const at = member.peerUrls.join(', ');
    const why = {
      en: `${name} was added at ${at}, and has not been started`,
      zh: `${name} 已添加（${at}），但尚未启动`,
    };
    return { steps: isMoved ? anew : isLearner ? ['start', 'promote'] : ['start'], why };
  }
  if (sound.value === 'no') {
    return {
      steps: anew,
      why: { en: `${name} holds other data than the majority`, zh: `${name} 的数据与多数成员不同` },
    };
  }
  if (state === 'lost' || isDeclaredStopped(member, wanted)) return { steps: anew, why: lost(name) };
  if (isLearner) return { steps: ['promote'], why: { en: `${name} is a learner`, zh: `${name} 是 learner` } };
  if (state === 'unreachable') throw isAccessFailure(failure) ? failure : notKnownLost(member);
  if (state !== 'healthy') {
    return { steps: anew, why: { en: `${name} serves no consistent read`, zh: `${name} 无法完成一致性读` } };
  }
  if (cluster.equal.value === 'no' && cluster.majority.length === 0) {
    const message = {
      en: 'The members hold different data, and no majority of them is equal',
      zh: '各成员的数据不一致，且没有多数成员相同',
    };
    throw refused(message, wayOutOf(cluster, 'members-differ'));
  }
  if (sound.value === 'unknown' && cluster.facts.isHashed) {
    if (isAccessFailure(member.hashFailure)) throw member.hashFailure;
    const message = {
      en: `${name} answers, but it is not known whether its data is sound (${cluster.equal.reason.en})`,
      zh: `${name} 有响应，但无法确定其数据是否完好（${cluster.equal.reason.zh}）`,
    };
    throw refused(message, { manual: GIVE_ENDPOINTS });
  }
  return { steps: [], why: { en: `${name} is healthy`, zh: `${name} 是健康的` } };
}

/** Returns whether the user has declared this member stopped, and neither the member nor its peers show that it runs. */
function isDeclaredStopped(member: AssessedMember, { stopped = [] }: Wanted): boolean {
  const isNamed = stopped.some((word) => findMember([member], word) !== undefined);
  return isNamed && member.state === 'unreachable' && member.status === undefined && member.isConnected !== true;
}

function notKnownLost({ word, isConnected }: AssessedMember): EtcdOpsError {
  if (isConnected === true) {
    const message = {
      en: `${word} cannot be reached from here, but it runs: the other members are connected to it`,
      zh: `无法从本机访问 ${word}，但它仍在运行：其他成员与其保持连接`,
    };
    return refused(message, { manual: GIVE_ENDPOINTS });
  }
  const message = {
    en: `${word} cannot be reached from here, and it is not known whether it runs`,
    zh: `无法从本机访问 ${word}，也无法确定它是否在运行`,
  };
  const check = manual('check-hosts', {
    en: `Look at its host. If it is off, run the same command with --stopped ${word}.`,
    zh: `请查看其主机。若已停机，请加上 --stopped ${word} 重新执行同一命令。`,
  });
  return refused(message, { manual: check });
}

/** Returns the other lost voters if etcd would not add a learner beside them. */
function othersToRemove(cluster: Assessment, removed: readonly AssessedMember[], wanted: Wanted): AssessedMember[] {
  const left = cluster.members.filter((member) => !member.isLearner && !removed.includes(member));
  const isEnough = left.filter(hasVote).length >= votesNeeded(left.length + 1);
  if (hasFix(cluster, ADDS_WITH_QUORUM) && isEnough) return [];
  const known = left.filter(
    (member) => disconnectedVoters(cluster).includes(member) || isDeclaredStopped(member, wanted),
  );
  const open = left.find((member) => member.state === 'unreachable' && !hasVote(member) && !known.includes(member));
  if (open !== undefined) throw isAccessFailure(open.failure) ? open.failure : notKnownLost(open);
  return known;
}

/** Plans for members that are all healthy already, so that only a CORRUPT alarm can be left to disarm. */
function planAlarm(cluster: Assessment, rejoins: Rejoin[], isCorrupt: boolean): MemberSteps {
  const { equal, votes } = cluster;
  const { en, zh } = joinTexts(rejoins.map(({ why }) => why));
  const next = wayOutOf(cluster, ...MEMBER_PROBLEMS);
  if (!isCorrupt) {
    const message = { en: `Nothing to recover: ${en}`, zh: `无需修复：${zh}` };
    throw new AdvisedError('NOTHING_TO_DO', { message, wayOut: next });
  }
  if (votes.voters === 1) {
    const why = {
      en: 'the only voting member has the alarm CORRUPT, and only the backups can show whether its data is sound',
      zh: '唯一的投票成员存在 CORRUPT 告警，只有备份能表明其数据是否完好',
    };
    return { rejoins, alsoRemoved: [], steps: ['compare', 'disarm'], why };
  }
  if (equal.value !== 'yes') throw stillCorrupt(cluster);
  const why = {
    en: `${en}, and all members hold equal data; the alarm CORRUPT is left`,
    zh: `${zh}，各成员的数据一致；仅剩 CORRUPT 告警`,
  };
  return { rejoins, alsoRemoved: [], steps: ['disarm'], why };
}

export function stillCorrupt(cluster: Assessment): EtcdOpsError {
  const { en, zh } = cluster.equal.reason;
  const next = cluster.advice.find(({ problem }) => problem !== 'corrupt-alarm' && problem.startsWith('member'));
  return new AdvisedError('PROOF_FAILED', {
    message: {
      en: `The members could not be shown to hold equal data (${en}), so the alarm CORRUPT stays, and etcd refuses writes`,
      zh: `无法证明各成员的数据一致（${zh}），因此 CORRUPT 告警保留，etcd 仍拒绝写入`,
    },
    wayOut: next ?? { manual: GIVE_ENDPOINTS },
  });
}
