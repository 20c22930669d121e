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

/** The steps that make one member a voting member again, with the same data as the majority. */
export interface Rejoin {
  name: string;
  peerUrls: readonly string[];
  /** The member's client URLs. The default is port 2379 on the host of the peer URL. */
  clientUrls: readonly string[] | undefined;
  /** The member's entry in the member list. Undefined once the member has been removed. */
  member: AssessedMember | undefined;
  /** The remaining steps. Empty if the member is healthy. */
  steps: MemberStep[];
  why: LocalizedText;
}

export interface MemberSteps {
  /** The members that the user asked to replace, in the order in which they join. */
  rejoins: Rejoin[];
  /** Other lost voting members, which must be removed before etcd allows a member to be added. */
  alsoRemoved: Rejoin[];
  /** Lists the steps of all members, without duplicates. */
  steps: MemberStep[];
  why: LocalizedText;
}

type Wanted = Pick<SettledMemberRequest, 'members' | 'peerUrls' | 'clientUrls'> & {
  stopped?: readonly string[];
  /** The members that are recorded in the backups, including those that have since been removed. */
  recorded?: readonly RecordedMember[];
};

const ALL_STEPS: MemberStep[] = ['backup', 'remove', 'add', 'start', 'promote'];
const IF_REMOVED = {
  en: 'If an interrupted run has already removed the member, specify its address: --peer-urls https://10.0.0.3:2380.',
  zh: '若上次中断的执行已将其移除，请给出其地址：--peer-urls https://10.0.0.3:2380。',
};

/**
 * Plans `etcd-ops recover member`: a lost or damaged member is removed, added as a learner, started empty, and promoted. The steps that an
 * interrupted run has already done are inferred from the cluster's state, and skipped. A member is `sound` if it has the same data as the
 * majority, and its `word` is the name or id by which commands refer to it. This function has no side effects.
 * @throws EtcdOpsError NOTHING_TO_DO; MEMBER_CHANGE_REFUSED if required information is unknown, or the other members have no quorum; USAGE.
 */
export function planMembers(cluster: Assessment, wanted: Wanted): MemberSteps {
  requireChangeable(cluster);
  if (
    wanted.members.length > 1 &&
    [wanted.peerUrls, wanted.clientUrls].flat().some((url) => url?.includes('=') === false)
  ) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: 'When several members are replaced, each URL must begin with the name of its member',
        zh: '有多个成员时，每个 URL 都需要带上成员名称',
      },
      remedy: {
        en: 'Write the URLs as m4=https://10.0.0.4:2380,m5=https://10.0.0.5:2380.',
        zh: '请写成 m4=https://10.0.0.4:2380,m5=https://10.0.0.5:2380。',
      },
    });
  }
  const perWord = wanted.members.map((word) => planRejoin(cluster, word, wanted));
  // Several words may name the same member.
  const all = [...new Map(perWord.map((one) => [one.member?.id ?? one.name, one])).values()];
  // etcd accepts one learner at a time, so a member that is already a learner goes first.
  const rejoins = all
    .filter(({ steps }) => steps.length > 0)
    .toSorted((left, right) => Number(right.member?.isLearner ?? 0) - Number(left.member?.isLearner ?? 0));
  const isCorrupt = cluster.alarms.some(({ kind }) => kind === 'CORRUPT');
  if (rejoins.length === 0) return planAlarm(cluster, all, isCorrupt);
  const addsMember = rejoins.some(({ steps }) => steps.includes('add'));
  // Run these checks before any change. Otherwise the lost member would be removed, and adding its replacement would then fail.
  const learner = cluster.members.find((one) => one.isLearner && !rejoins.some(({ member }) => member === one));
  if (addsMember && learner !== undefined) throw learnerLimitError(learner, cluster);
  // `actualPeerUrls` is set for a member that runs at another address than the listed one. Replacing it corrects that address.
  if (addsMember && rejoins.every(({ member }) => member?.actualPeerUrls === undefined)) {
    requireReachablePeers(
      cluster,
      rejoins.flatMap(({ peerUrls }) => peerUrls),
    );
  }
  // The plan is discarded. The call throws if no possible leader is known to have the majority's data.
  if (rejoins.some(({ steps }) => steps.includes('start'))) planMajorityLeader(cluster);
  const removed = rejoins.flatMap(({ member, steps }) => (steps.includes('remove') ? [member!] : []));
  const otherLost = addsMember ? othersToRemove(cluster, removed, wanted) : [];
  const needed = new Set<MemberStep>([
    ...rejoins.flatMap(({ steps }) => steps),
    ...(otherLost.length > 0 ? ALL_STEPS : []),
    ...(isCorrupt ? (['disarm'] as const) : []),
  ]);
  const otherNames = otherLost.map(({ word }) => word);
  const reasons = [
    ...rejoins.map(({ why }) => why),
    ...(otherLost.length === 0
      ? []
      : [
          {
            en: `${otherNames.join(', ')} must be removed too, because etcd would otherwise refuse to add a member`,
            zh: `${otherNames.join('、')} 也已丢失，etcd 因此不允许添加成员，须一并移除`,
          },
        ]),
    ...([...removed, ...otherLost].some(({ isLearner }) => !isLearner)
      ? [weighRemoval(cluster, [...removed, ...otherLost])]
      : []),
  ];
  return {
    rejoins,
    alsoRemoved: otherLost.map((member) => ({
      ...addressOf(cluster, member),
      steps: ALL_STEPS,
      why: lost(member.word),
    })),
    steps: MEMBER_STEPS.filter((step) => needed.has(step)),
    why: joinTexts(reasons),
  };
}

function lost(name: string): LocalizedText {
  return { en: `${name} is lost`, zh: `${name} 已丢失` };
}

/** Returns the name and URLs with which a listed member rejoins. */
function addressOf({ members }: Assessment, member: AssessedMember): Omit<Rejoin, 'steps' | 'why'> {
  // `word` is the member's id if another member has the same name. A repeated command then still selects the right member.
  return {
    name: member.word,
    peerUrls: member.peerUrls,
    clientUrls: keptClientUrls(member.replaces ?? member, members),
    member,
  };
}

/**
 * Returns the client URLs that are on the member's own host. Other URLs may belong to a load balancer, and the member could not listen on
 * them.
 */
export function keptClientUrls(member: RecordedMember, all: readonly RecordedMember[]): string[] | undefined {
  const hostOf = (url: string): string | undefined => (dialsOwnHost(url) ? 'localhost' : URL.parse(url)?.hostname);
  const own = ownClientUrls(member, all).filter((url) => member.peerUrls.map(hostOf).includes(hostOf(url)));
  return own.length === 0 ? undefined : own;
}

/** Finds the member that `word` refers to, and plans the steps that remain for it. */
function planRejoin(cluster: Assessment, word: string, wanted: Wanted): Rejoin {
  const { members } = cluster;
  const isRemoved = (one: RecordedMember): boolean =>
    one.name === word && !members.some((member) => member.name === word || sharesPeerUrl(member, one));
  // The peer URLs come from --peer-urls, or else from the backups' record of a member that an interrupted run has removed.
  const removed = urlsOf(word, wanted.peerUrls) === undefined ? wanted.recorded?.findLast(isRemoved) : undefined;
  const knownPeerUrls = removed?.peerUrls ?? urlsOf(word, wanted.peerUrls);
  // A member has no name before its first start. It is then found by its URLs, or as the only unstarted learner.
  const unstarted = members.filter(({ state, isLearner }) => state === 'unstarted' && isLearner);
  const member =
    findMember(members, word) ??
    (knownPeerUrls === undefined
      ? unstarted.find(() => unstarted.length === 1 && wanted.members[0] === word)
      : knownPeerUrls.map((url) => findMember(members, url)).find(Boolean));
  if (member === undefined) {
    if (knownPeerUrls === undefined) throw unknownMember(members, word, IF_REMOVED);
    const why = { en: `${word} is not in the cluster`, zh: `集群中没有 ${word}` };
    const clientUrls = urlsOf(word, wanted.clientUrls) ?? (removed && keptClientUrls(removed, members));
    return { name: word, peerUrls: knownPeerUrls, clientUrls, member, steps: ['add', 'start', 'promote'], why };
  }
  const listed = addressOf(cluster, member);
  // A member without a name gets `word` as its name, unless `word` is a URL or an id.
  const name = member.name === '' && !word.includes('://') && word !== member.id.toString(16) ? word : listed.name;
  const peerUrls = knownPeerUrls ?? listed.peerUrls;
  // The member rejoins at a different address.
  const isMoved = !peerUrls.some((url) => findMember([member], url) !== undefined);
  const clientUrls = urlsOf(word, wanted.clientUrls) ?? (isMoved ? undefined : listed.clientUrls);
  return { name, peerUrls, clientUrls, member, ...remainingSteps(cluster, member, { name, isMoved, wanted }) };
}

function remainingSteps(
  cluster: Assessment,
  member: AssessedMember,
  { name, isMoved, wanted }: { name: string; isMoved: boolean; wanted: Wanted },
): Pick<Rejoin, 'steps' | 'why'> {
  const { state, isLearner, sound, failure } = member;
  // A learner has no vote, so its removal needs no backup.
  const replacementSteps = isLearner ? ALL_STEPS.slice(1) : ALL_STEPS;
  if (state === 'unstarted') {
    const at = member.peerUrls.join(', ');
    const why = {
      en: `${name} was added at ${at}, and has not been started`,
      zh: `${name} 已添加（${at}），但尚未启动`,
    };
    return { steps: isMoved ? replacementSteps : isLearner ? ['start', 'promote'] : ['start'], why };
  }
  if (sound.value === 'no') {
    return {
      steps: replacementSteps,
      why: { en: `the data of ${name} differs from the majority`, zh: `${name} 的数据与多数成员不同` },
    };
  }
  if (state === 'lost' || isDeclaredStopped(member, wanted)) return { steps: replacementSteps, why: lost(name) };
  if (isLearner) return { steps: ['promote'], why: { en: `${name} is a learner`, zh: `${name} 是 learner` } };
  if (state === 'unreachable') throw isAccessFailure(failure) ? failure : notKnownLost(member);
  if (state !== 'healthy') {
    return {
      steps: replacementSteps,
      why: { en: `${name} cannot serve linearizable reads`, zh: `${name} 无法完成一致性读` },
    };
  }
  // The member is healthy. It is left alone only if its data is not in question.
  if (cluster.equal.value === 'no' && cluster.majority.length === 0) {
    const message = {
      en: 'The members have different data, and no majority of them has the same data',
      zh: '各成员的数据不一致，且没有多数成员相同',
    };
    throw refused(message, wayOutOf(cluster, 'members-differ'));
  }
  if (sound.value === 'unknown' && cluster.facts.isHashed) {
    if (isAccessFailure(member.hashFailure)) throw member.hashFailure;
    const message = {
      en: `${name} responds, but it is not known whether its data is intact (${cluster.equal.reason.en})`,
      zh: `${name} 有响应，但无法确定其数据是否完好（${cluster.equal.reason.zh}）`,
    };
    throw refused(message, { manual: GIVE_ENDPOINTS });
  }
  return { steps: [], why: { en: `${name} is healthy`, zh: `${name} 是健康的` } };
}

/** Returns whether the user has confirmed that this member is stopped, and neither the member nor its peers indicate that it runs. */
function isDeclaredStopped(member: AssessedMember, { stopped = [] }: Wanted): boolean {
  const isNamed = stopped.some((word) => findMember([member], word) !== undefined);
  return isNamed && member.state === 'unreachable' && member.status === undefined && member.isConnected !== true;
}

function notKnownLost({ word, isConnected }: AssessedMember): EtcdOpsError {
  if (isConnected === true) {
    const message = {
      en: `${word} is unreachable from this machine, but it is running: the other members are connected to it`,
      zh: `无法从本机访问 ${word}，但它仍在运行：其他成员与其保持连接`,
    };
    return refused(message, { manual: GIVE_ENDPOINTS });
  }
  const message = {
    en: `${word} is unreachable from this machine, and it is not known whether it is running`,
    zh: `无法从本机访问 ${word}，也无法确定它是否在运行`,
  };
  const check = manual('check-hosts', {
    en: `Check the member's host. If it is off, run the same command with --stopped ${word}.`,
    zh: `请查看其主机。若已停机，请加上 --stopped ${word} 重新执行同一命令。`,
  });
  return refused(message, { manual: check });
}

/** Returns the other lost voting members, if etcd would refuse to add a learner while they are in the member list. */
function othersToRemove(cluster: Assessment, removed: readonly AssessedMember[], wanted: Wanted): AssessedMember[] {
  const remaining = cluster.members.filter((member) => !member.isLearner && !removed.includes(member));
  // Newer versions of etcd add a member if the connected voters would still be a quorum with one more voter.
  const isEnough = remaining.filter(hasVote).length >= votesNeeded(remaining.length + 1);
  if (hasFix(cluster, ADDS_WITH_QUORUM) && isEnough) return [];
  const knownLost = remaining.filter(
    (member) => disconnectedVoters(cluster).includes(member) || isDeclaredStopped(member, wanted),
  );
  const uncertain = remaining.find(
    (member) => member.state === 'unreachable' && !hasVote(member) && !knownLost.includes(member),
  );
  if (uncertain !== undefined) throw isAccessFailure(uncertain.failure) ? uncertain.failure : notKnownLost(uncertain);
  return knownLost;
}

/** Plans the recovery when all requested members are already healthy. The only possible step is then to disarm a CORRUPT alarm. */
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
      en: 'the only voting member has a CORRUPT alarm, and only the backups can show whether its data is intact',
      zh: '唯一的投票成员存在 CORRUPT 告警，只有备份能表明其数据是否完好',
    };
    return { rejoins, alsoRemoved: [], steps: ['compare', 'disarm'], why };
  }
  if (equal.value !== 'yes') throw stillCorrupt(cluster);
  const why = {
    en: `${en}, and all members have the same data; only the CORRUPT alarm remains`,
    zh: `${zh}，各成员的数据一致；仅剩 CORRUPT 告警`,
  };
  return { rejoins, alsoRemoved: [], steps: ['disarm'], why };
}

export function stillCorrupt(cluster: Assessment): EtcdOpsError {
  const { en, zh } = cluster.equal.reason;
  const next = cluster.advice.find(({ problem }) => problem !== 'corrupt-alarm' && problem.startsWith('member'));
  return new AdvisedError('PROOF_FAILED', {
    message: {
      en: `It could not be verified that the members have the same data (${en}), so the CORRUPT alarm stays active, and etcd rejects writes`,
      zh: `无法确认各成员的数据一致（${zh}），因此 CORRUPT 告警保留，etcd 仍拒绝写入`,
    },
    wayOut: next ?? { manual: GIVE_ENDPOINTS },
  });
}
