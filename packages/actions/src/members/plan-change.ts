import { type EtcdOpsError, renderOn } from '@etcd-ops/core';
import { dialsOwnHost } from '@etcd-ops/core/addresses';
import type { LocalizedText } from '@etcd-ops/texts';
import {
  AdvisedError,
  diagnoseLearner,
  GIVE_ENDPOINTS,
  hasVote,
  isAccessFailure,
  isAmong,
  isHealthy,
  manual,
  memberName,
  plainEndpoint,
  requireQuorum,
  runCommand,
  votesNeeded,
  wayOutOf,
  type AssessedMember,
  type Assessment,
  type WayOut,
} from '@etcd-ops/health/members';
import { findMember, requireMember } from './find-member.ts';
import type { Change } from './members-request.ts';

export type ChangeStep =
  | { kind: 'add-learner'; name: string; peerUrls: readonly string[]; asVoter?: boolean }
  | { kind: 'promote' | 'remove'; member: AssessedMember }
  | { kind: 'update'; member: AssessedMember; peerUrls: readonly string[] }
  | { kind: 'move-leader'; from: AssessedMember; to: AssessedMember };

export interface ChangeSteps {
  /** The steps that remain. Steps that an interrupted run has completed are omitted, so the list may be empty. */
  steps: ChangeStep[];
  /** Effect of the change on the quorum. */
  why: LocalizedText;
}

/** Maps a minor version of etcd 3 to its first patch release with a fix: `{ 5: 30 }` means 3.5.30. Later minor versions have it, too. */
type Fix = Readonly<Record<number, number>>;
/** Without this fix, etcd adds a member only while all voters are connected (`mayAddMember` in server/etcdserver/server.go). */
export const ADDS_WITH_QUORUM: Fix = { 5: 30, 6: 11 };
/** Without this fix, etcd lists a learner as a voter after its peer URLs were changed (`UpdateRaftAttributes` in membership/cluster.go). */
const UPDATES_LEARNERS: Fix = { 5: 31, 6: 12 };

/** Returns whether all members that answer run a version of etcd that has this bug fix. */
export function hasFix({ members }: Assessment, fix: Fix): boolean {
  return members.every(({ status }) => {
    if (status === undefined) return true;
    const [, minor = 0, patch = 0] = status.version.split(/[.-]/, 3).map(Number);
    const fixedPatch = fix[minor];
    // A minor version without an entry has the fix only if it is newer than all entries.
    return fixedPatch === undefined ? Object.keys(fix).every((line) => Number(line) < minor) : patch >= fixedPatch;
  });
}

const DEFAULT_PEER_URL = 'http://localhost:2380';

const IF_REMOVED = {
  en: 'If an interrupted command has already removed the member, nothing is left to do.',
  zh: '若上次中断的执行已将其移除，则无需再做什么。',
};

/** Throws unless the membership can be changed, which needs a confirmed quorum and a known member list. */
export function requireChangeable(cluster: Assessment): void {
  requireQuorum(cluster, 'MEMBER_CHANGE_REFUSED', { en: 'No member can be changed', zh: '无法变更成员' });
}

/**
 * Plans a membership change from the assessment of the cluster, without side effects.
 * @throws EtcdOpsError MEMBER_CHANGE_REFUSED, with the vote count, if the quorum would be lost; USAGE for an unknown member.
 */
export function planChange(cluster: Assessment, change: Change): ChangeSteps {
  requireChangeable(cluster);
  const { members } = cluster;
  switch (change.kind) {
    case 'add':
      return planAdd(cluster, change);
    case 'promote':
      return planPromote(cluster, requireMember(members, change.member, unstartedHint(members)));
    case 'remove':
      return planRemove(cluster, requireMember(members, change.member, IF_REMOVED));
    case 'update':
      return planUpdate(cluster, requireMember(members, change.member), change.peerUrls);
    case 'move-leader':
      return planMoveLeader(cluster, change.member);
  }
}

function planAdd(cluster: Assessment, { name, peerUrls }: { name: string; peerUrls: readonly string[] }): ChangeSteps {
  const { members, votes } = cluster;
  const why = {
    en: `${name} joins as a learner: it has no vote yet, so the quorum stays ${votes.needed} of ${votes.voters}`,
    zh: `${name} 以 learner 身份加入：尚无投票权，投票成员仍为 ${votes.voters} 个，法定人数仍为 ${votes.needed}`,
  };
  const atSameUrls = members.find((member) => hasUrls(member, peerUrls));
  // An earlier call has already added this member, which may not have started yet.
  if (atSameUrls !== undefined && (atSameUrls.name === name || atSameUrls.name === '')) return { steps: [], why };
  const taken =
    atSameUrls ??
    members.find((member) => member.name === name) ??
    peerUrls.map((url) => findMember(members, url)).find(Boolean);
  if (taken !== undefined) {
    const url = taken.peerUrls.join(', ');
    const message = {
      en: `${memberName(taken)} is already a member, at ${url}. To replace a lost member, remove it first. To change the address of a member, use the command members update`,
      zh: `${memberName(taken)} 已是成员（${url}）：若要更换丢失的成员，请先将其移除；若要更改成员的地址，请用 members update`,
    };
    throw refused(message, wayOutOf(cluster, 'member-lost'));
  }
  requireReachablePeers(cluster, peerUrls);
  return { steps: [...planMajorityLeader(cluster), { kind: 'add-learner', name, peerUrls }], why };
}

/** Throws MEMBER_CHANGE_REFUSED while a listed peer URL is wrong, because a new member connects to the others at those URLs. */
export function requireReachablePeers(cluster: Assessment, peerUrls: readonly string[]): void {
  const wrong = cluster.advice.find(({ problem }) => problem === 'member-address');
  if (wrong !== undefined) {
    // `slice` removes the final full stop.
    throw refused({ en: wrong.message.en.slice(0, -1), zh: wrong.message.zh.slice(0, -1) }, wrong);
  }
  const [only, ...others] = cluster.members;
  // Refuse if the only member is listed at etcd's default peer URL on localhost, and the new member is on another host. Other loopback URLs
  // are accepted, because users choose them on purpose to run several members on one host.
  if (others.length === 0 && isAmong(DEFAULT_PEER_URL, only!.peerUrls) && !peerUrls.some(dialsOwnHost)) {
    throw notListening(only!);
  }
}

/** Returns the error for a member whose listed peer URL is wrong, if the correct URL is not known. */
export function notListening({ word, peerUrls }: AssessedMember): EtcdOpsError {
  const [at, update] = [peerUrls.join(', '), `members update ${word} --peer-urls`];
  const step = manual('fix-network', {
    en: `Look up the member's listen-peer-urls, and set that address with \`${update} <url>\`.`,
    zh: `请查明它监听 peer 的地址（listen-peer-urls），并用 \`${update} <url>\` 记录该地址。`,
  });
  return refused(
    {
      en: `The cluster lists ${word} at ${at}, where a new member cannot reach it`,
      zh: `集群记录的 ${word} 地址是 ${at}，新成员无法通过它连接`,
    },
    { manual: step },
  );
}

/** Builds the error for a member that cannot be added because the cluster already has a learner. */
export function learnerLimitError(learner: AssessedMember, cluster: Assessment): EtcdOpsError {
  const { word, peerUrls } = learner;
  return refused(
    {
      en: `etcd accepts only one learner at a time, and ${word} at ${peerUrls.join(', ')} is already a learner`,
      zh: `etcd 一次只接受一个 learner，而 ${word}（${peerUrls.join('、')}）已是 learner`,
    },
    diagnoseLearner(learner, cluster),
  );
}

function unstartedHint(members: readonly AssessedMember[]): LocalizedText | undefined {
  const at = members.find(({ state }) => state === 'unstarted')?.peerUrls.join(', ');
  if (at === undefined) return undefined;
  return {
    en: `The member at ${at} has no name until it has joined, so check that its etcd is running, and read its log.`,
    zh: `${at} 上的成员加入后才有名称，请确认那里的 etcd 在运行，并查看其日志。`,
  };
}

/**
 * Plans a leader transfer if the leader may not have the majority's data, because a new member copies the leader. If the hash comparison is
 * turned off, the leadership is moved only if the leader's data is already known to differ.
 * @throws EtcdOpsError MEMBER_CHANGE_REFUSED when no possible leader is known to have the majority's data.
 */
export function planMajorityLeader(cluster: Assessment): ChangeStep[] {
  const { facts, equal, majority, members, votes } = cluster;
  if (votes.voters === 1 || (!facts.isHashed && equal.value !== 'no')) return [];
  // `equal` says whether all members have the same data. A member is `sound` if it has the majority's data.
  const soundMembers = facts.isHashed ? majority.filter((member) => member.sound.value === 'yes') : majority;
  const from = leaderOf(cluster);
  if (from !== undefined && soundMembers.includes(from)) return [];
  const to = chooseNextLeader(soundMembers, from);
  if (from?.status !== undefined && to !== undefined) return [{ kind: 'move-leader', from, to }];
  const denied = members.map(({ hashFailure }) => hashFailure).find(isAccessFailure);
  if (denied !== undefined) throw denied;
  const message = {
    en: `A new member copies the leader's data, which is not known to be intact (${equal.reason.en})`,
    zh: `新成员会复制 leader 的数据，而无法确定其数据完好（${equal.reason.zh}）`,
  };
  // The error suggests skipping the hash comparison only if the members' data is not already known to differ.
  if (equal.value !== 'no') throw refused(message, UNCOMPARED);
  throw refused(message, majority.length === 0 ? wayOutOf(cluster, 'members-differ') : { manual: GIVE_ENDPOINTS });
}

export const UNCOMPARED: WayOut = {
  manual: manual('give-endpoints', {
    en: `${renderOn(GIVE_ENDPOINTS.text).en} To continue without comparing the data, add --hash never.`,
    zh: `${renderOn(GIVE_ENDPOINTS.text).zh}若要不做比较而继续，请加上 --hash never。`,
  }),
};

export function leaderOf({ members }: Assessment): AssessedMember | undefined {
  const id = members.find(({ state, isLearner }) => state === 'healthy' && !isLearner)?.status?.leaderId;
  return members.find((member) => member.id === id);
}

function planPromote(cluster: Assessment, member: AssessedMember): ChangeSteps {
  const name = memberName(member);
  if (!member.isLearner) return noSteps({ en: `${name} is a voting member`, zh: `${name} 已是投票成员` });
  if (member.name === '') {
    const start = manual('start-members', {
      en: 'Start etcd on the host of that member first.',
      zh: '请先启动其 etcd。',
    });
    throw refused({ en: `${name} has not been started yet`, zh: `${name} 尚未启动` }, { manual: start });
  }
  const why = requireQuorumAfter(cluster, { voters: 1, healthy: 1 }, { en: `promoting ${name}`, zh: `提升 ${name} ` });
  return { steps: [{ kind: 'promote', member }], why };
}

function planRemove(cluster: Assessment, member: AssessedMember): ChangeSteps {
  const name = memberName(member);
  const steps: ChangeStep[] = [{ kind: 'remove', member }];
  if (member.isLearner) {
    return { steps, why: { en: `${name} is a learner: it has no vote`, zh: `${name} 是 learner，没有投票权` } };
  }
  if (cluster.votes.voters === 1) {
    throw refused({
      en: `${name} is the last voting member, so it cannot be removed`,
      zh: `${name} 是最后一个投票成员，因此不能移除`,
    });
  }
  const why = weighRemoval(cluster, [member]);
  const nextLeader = member.status?.isLeader === true ? chooseNextLeader(cluster.members, member) : undefined;
  // Moving the leadership first avoids an election, during which the cluster takes no writes.
  return {
    steps: nextLeader === undefined ? steps : [{ kind: 'move-leader', from: member, to: nextLeader }, ...steps],
    why,
  };
}

/**
 * Describes the votes that remain after these members are removed. Throws MEMBER_CHANGE_REFUSED if the other members would have no quorum.
 */
export function weighRemoval(cluster: Assessment, members: readonly AssessedMember[]): LocalizedText {
  const names = members.map(memberName);
  const voters = members.filter(({ isLearner }) => !isLearner);
  const what = { en: `removing ${names.join(', ')}`, zh: `移除 ${names.join('、')} ` };
  return requireQuorumAfter(cluster, { voters: -voters.length, healthy: -voters.filter(hasVote).length }, what);
}

/** Plans a change of peer URLs. A wrong URL disconnects the member, so the others must have a quorum without it. */
function planUpdate(cluster: Assessment, member: AssessedMember, peerUrls: readonly string[]): ChangeSteps {
  const name = memberName(member);
  if (hasUrls(member, peerUrls)) return noSteps({ en: `${name} already has this address`, zh: `${name} 已使用该地址` });
  const other = cluster.members.find((one) => one !== member && one.peerUrls.some((url) => peerUrls.includes(url)));
  if (other !== undefined) {
    const owner = memberName(other);
    throw refused({ en: `${owner} already uses one of the given peer URLs`, zh: `其中的 peer URL 属于 ${owner}` });
  }
  if (member.isLearner && !hasFix(cluster, UPDATES_LEARNERS)) return planMoveLearner(cluster, member, peerUrls);
  // The change is safe for a single voter, which needs no peer for its quorum, and for a member that already runs at the new address.
  if (
    (cluster.votes.voters === 1 && !member.isLearner) ||
    peerUrls.some((url) => isAmong(url, member.actualPeerUrls ?? []))
  ) {
    const why = { en: `${name} keeps its vote while its address changes`, zh: `更改地址期间 ${name} 保留投票权` };
    return { steps: [{ kind: 'update', member, peerUrls }], why };
  }
  const what = { en: `disconnecting ${name} until it listens at its new address`, zh: `${name} 在新地址监听之前离线` };
  const why = requireQuorumAfter(cluster, { voters: 0, healthy: hasVote(member) ? -1 : 0 }, what);
  return { steps: [{ kind: 'update', member, peerUrls }], why };
}

function planMoveLearner(cluster: Assessment, member: AssessedMember, peerUrls: readonly string[]): ChangeSteps {
  const name = memberName(member);
  const lost = disconnectedVoters(cluster);
  if (lost.length > 0 && !hasFix(cluster, ADDS_WITH_QUORUM)) throw notAddable(lost);
  return {
    steps: [...planMajorityLeader(cluster), { kind: 'remove', member }, { kind: 'add-learner', name, peerUrls }],
    why: {
      en: `The learner ${name} is removed and added again, because this version of etcd would list it as a voter if its address were changed in place`,
      zh: `将移除并重新添加 ${name}：此版本的 etcd 会把更改了地址的 learner 列为投票成员`,
    },
  };
}

/** Returns the voters that are known to be disconnected from the cluster. */
export function disconnectedVoters({ members }: Assessment): AssessedMember[] {
  return members.filter(({ isLearner, state }) => !isLearner && ['lost', 'cut-off', 'unstarted'].includes(state));
}

export function notAddable(lost: readonly AssessedMember[], cause?: unknown): EtcdOpsError {
  const words = lost.map(({ word }) => word);
  return new AdvisedError('MEMBER_CHANGE_REFUSED', {
    message: {
      en: `etcd cannot add a member while it is not connected to ${words.join(', ')}`,
      zh: `与 ${words.join('、')} 的连接中断期间，etcd 不允许添加成员`,
    },
    wayOut: {
      command: runCommand(['recover', 'member', ...words], {
        en: 'Start the disconnected member, or replace it',
        zh: '请启动它，或更换它',
      }),
    },
    cause,
  });
}

function planMoveLeader(cluster: Assessment, word: string | undefined): ChangeSteps {
  const { members } = cluster;
  const from = leaderOf(cluster);
  if (from?.status === undefined) {
    throw refused({ en: 'The leader cannot be reached from here', zh: '无法访问 leader' }, { manual: GIVE_ENDPOINTS });
  }
  const to = word === undefined ? chooseNextLeader(members, from) : requireMember(members, word);
  if (to === from) {
    return noSteps({ en: `${memberName(from)} is already the leader`, zh: `${memberName(from)} 已是 leader` });
  }
  if (to === undefined) {
    throw refused({
      en: 'No other voting member is healthy enough to become the leader',
      zh: '没有其他健康的投票成员可接任 leader',
    });
  }
  const [oldName, nextName] = [memberName(from), memberName(to)];
  if (!hasVote(to) || to.sound.value === 'no') {
    throw refused({
      en: `${nextName} cannot become the leader, because it is not a healthy voting member`,
      zh: `${nextName} 不能接任 leader：需要健康的投票成员`,
    });
  }
  const why = {
    en: `${nextName} replaces ${oldName} as the leader; the voting members do not change`,
    zh: `${nextName} 接替 ${oldName}；投票成员不变`,
  };
  return { steps: [{ kind: 'move-leader', from, to }], why };
}

/** Returns the healthy voting member that has applied the most entries, and whose data is not known to differ. */
export function chooseNextLeader(
  members: readonly AssessedMember[],
  leader: AssessedMember | undefined,
): AssessedMember | undefined {
  return members
    .filter(
      (member) => member.id !== leader?.id && !member.isLearner && isHealthy(member) && member.sound.value !== 'no',
    )
    .toSorted((left, right) => Number(right.status!.raftAppliedIndex - left.status!.raftAppliedIndex))[0];
}

function hasUrls(member: AssessedMember, urls: readonly string[]): boolean {
  const sorted = (list: readonly string[]): string => list.map(plainEndpoint).toSorted().join(',');
  return sorted(member.peerUrls) === sorted(urls);
}

/**
 * Describes the votes after a change: `3 voting members, 2 healthy: removing m3 leaves 2 of 2, a quorum without a spare member`.
 * @throws EtcdOpsError MEMBER_CHANGE_REFUSED when no quorum is known to remain.
 */
function requireQuorumAfter(
  cluster: Assessment,
  change: { voters: number; healthy: number },
  what: LocalizedText,
): LocalizedText {
  const { members, votes } = cluster;
  const healthyBefore = members.filter(hasVote).length;
  const [voters, healthy] = [votes.voters + change.voters, healthyBefore + change.healthy];
  const spare = healthy - votesNeeded(voters);
  const result = {
    en: spare < 0 ? 'which is not a quorum' : spare === 0 ? 'a quorum without a spare member' : `so ${spare} may fail`,
    zh: spare < 0 ? '不足法定人数' : spare === 0 ? '达到法定人数，但没有余量' : `还可容忍 ${spare} 个成员故障`,
  };
  // A voter that is unreachable only from here may still be healthy, so the count is then a lower bound.
  const isCountExact = !members.some(
    (member) => !member.isLearner && member.state === 'unreachable' && !hasVote(member),
  );
  const description = {
    en: `${votes.voters} voting members, ${healthyBefore} ${isCountExact ? '' : 'known to be '}healthy: ${what.en} leaves ${healthy} of ${voters}, ${result.en}`,
    zh: `${votes.voters} 个投票成员，${isCountExact ? '' : '已知 '}${healthyBefore} 个健康：${what.zh}后，${voters} 个投票成员中有 ${healthy} 个健康，${result.zh}`,
  };
  if (spare >= 0) return description;
  throw refused(
    description,
    wayOutOf(cluster, 'access', 'member-lost', 'member-cut-off', 'member-behind', 'member-unreachable'),
  );
}

function noSteps(text: LocalizedText): ChangeSteps {
  return { steps: [], why: text };
}

export function refused({ en, zh }: LocalizedText, wayOut: WayOut = {}): EtcdOpsError {
  return new AdvisedError('MEMBER_CHANGE_REFUSED', {
    message: { en: `${en}: refused`, zh: `成员变更被拒绝：${zh}` },
    wayOut,
  });
}
