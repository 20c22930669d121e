import { EtcdOpsError } from '@etcd-ops/core';
import type { LocalizedText } from '@etcd-ops/messages';
import { plainEndpoint } from './advertised-endpoints.ts';
import { findMember, requireMember } from './find-member.ts';
import { isHealthy, memberName, votersOf, type ClusterFacts, type MemberFacts } from './member-facts.ts';
import { describeQuorum, quorumOf, weighChange, type Voters } from './quorum.ts';

export type Change =
  | { kind: 'add'; name: string; peerUrls: readonly string[] }
  | { kind: 'promote' | 'remove'; member: string }
  | { kind: 'update'; member: string; peerUrls: readonly string[] }
  | { kind: 'move-leader'; member?: string | undefined };

export type ChangeStep =
  | { kind: 'add-learner'; name: string; peerUrls: readonly string[] }
  | { kind: 'promote' | 'remove'; member: MemberFacts }
  | { kind: 'update'; member: MemberFacts; peerUrls: readonly string[] }
  | { kind: 'move-leader'; from: MemberFacts; to: MemberFacts };

export interface ChangePlan {
  /** Empty when nothing is left to do. After an interruption, only the remaining steps. */
  steps: ChangeStep[];
  /** Effect of the change on the quorum. */
  why: LocalizedText;
}

const IF_REMOVED = ' If an interrupted call has removed it already, nothing is left to do.';

/**
 * Plans a change of members from the current state of the cluster.
 * @param sound IDs of the only members that may lead after a removal, because others hold damaged data.
 * @throws EtcdOpsError MEMBER_CHANGE_REFUSED with the vote count when it would cost the quorum; USAGE for an unknown member.
 */
export function planChange({ members }: ClusterFacts, change: Change, sound?: readonly bigint[]): ChangePlan {
  const before = votersOf(members);
  if (quorumOf(before).mayFail < 0) {
    const { en, zh } = describeQuorum(before);
    throw refused({ en: `No member can be changed without a quorum: ${en.replace(/\.$/, '')}`, zh });
  }
  switch (change.kind) {
    case 'add':
      return planAdd(members, before, change);
    case 'promote':
      return planPromote(requireMember(members, change.member), before);
    case 'remove':
      return planRemove(members, requireMember(members, change.member, IF_REMOVED), sound);
    case 'update':
      return planUpdate(members, requireMember(members, change.member), change.peerUrls);
    case 'move-leader':
      return planMoveLeader(members, change.member);
  }
}

function planAdd(
  members: readonly MemberFacts[],
  before: Voters,
  { name, peerUrls }: { name: string; peerUrls: readonly string[] },
): ChangePlan {
  const why = {
    en: `${name} joins as a learner: it has no vote yet, so the quorum stays ${quorumOf(before).needed} of ${before.voters}`,
    zh: `${name} 以 learner 身份加入：尚无投票权，法定人数仍为 ${quorumOf(before).needed}/${before.voters}`,
  };
  const same = members.find((member) => hasUrls(member, peerUrls));
  // Added by an earlier call; perhaps not started yet.
  if (same !== undefined && (same.name === name || same.name === '')) return { steps: [], why };
  const taken =
    same ??
    members.find((member) => member.name === name) ??
    peerUrls.map((url) => findMember(members, url)).find(Boolean);
  if (taken !== undefined) {
    const url = taken.peerUrls.join(', ');
    throw refused({
      en: `${memberName(taken)} is already a member, at ${url}: remove a lost member first, and set a new address with update`,
      zh: `${memberName(taken)} 已是成员（${url}）：请先移除丢失的成员；更改地址请用 update`,
    });
  }
  return { steps: [{ kind: 'add-learner', name, peerUrls }], why };
}

function planPromote(member: MemberFacts, before: Voters): ChangePlan {
  const name = memberName(member);
  if (!member.isLearner) return done(`${name} is a voting member`, `${name} 已是投票成员`);
  if (member.name === '') {
    throw refused({ en: `${name} has not been started yet`, zh: `${name} 尚未启动` }, 'Start its etcd first.');
  }
  const after = { voters: before.voters + 1, healthy: before.healthy + 1 };
  return safely([{ kind: 'promote', member }], before, after, { en: `promoting ${name}`, zh: `提升 ${name} ` });
}

function planRemove(members: readonly MemberFacts[], member: MemberFacts, sound?: readonly bigint[]): ChangePlan {
  const before = votersOf(members);
  const name = memberName(member);
  if (member.isLearner) {
    return {
      steps: [{ kind: 'remove', member }],
      why: { en: `${name} is a learner: it has no vote`, zh: `${name} 是 learner，没有投票权` },
    };
  }
  if (before.voters === 1) throw refused({ en: `${name} is the last voting member`, zh: `${name} 是最后一个投票成员` });
  const after = {
    voters: before.voters - 1,
    healthy: before.healthy - (isHealthy(member, members) ? 1 : 0),
  };
  const steps: ChangeStep[] = [{ kind: 'remove', member }];
  const mustYield = ({ id, status }: MemberFacts): boolean =>
    status?.isLeader === true && (id === member.id || sound?.includes(id) === false);
  const leader = members.find(mustYield);
  const heir = leader && heirOf(members, leader, sound);
  // Moving the leadership first avoids an election, during which the cluster takes no writes. A new member copies the leader's data.
  if (leader !== undefined && heir !== undefined) steps.unshift({ kind: 'move-leader', from: leader, to: heir });
  return safely(steps, before, after, { en: `removing ${name}`, zh: `移除 ${name} ` });
}

/** A wrong URL disconnects the member, so the others must have a quorum without it. */
function planUpdate(members: readonly MemberFacts[], member: MemberFacts, peerUrls: readonly string[]): ChangePlan {
  const name = memberName(member);
  if (hasUrls(member, peerUrls)) return done(`${name} has this address`, `${name} 已使用该地址`);
  const other = members.find((one) => one !== member && one.peerUrls.some((url) => peerUrls.includes(url)));
  if (other !== undefined) {
    const owner = memberName(other);
    throw refused({ en: `${owner} has one of these peer URLs`, zh: `其中的 peer URL 属于 ${owner}` });
  }
  const before = votersOf(members);
  const isLost = !member.isLearner && isHealthy(member, members);
  const after = { voters: before.voters, healthy: before.healthy - (isLost ? 1 : 0) };
  const what = { en: `${name} away until it listens at its new address`, zh: `${name} 在新地址监听之前离线` };
  return safely([{ kind: 'update', member, peerUrls }], before, after, what);
}

function planMoveLeader(members: readonly MemberFacts[], word: string | undefined): ChangePlan {
  const from = members.find(({ status }) => status?.isLeader === true);
  if (from === undefined) {
    throw refused(
      { en: 'The leader does not answer here', zh: '无法访问 leader' },
      'Name its endpoint with --endpoints.',
    );
  }
  const to = word === undefined ? heirOf(members, from) : requireMember(members, word);
  if (to === from) return done(`${memberName(from)} leads`, `${memberName(from)} 已是 leader`);
  if (to === undefined || to.isLearner || !isHealthy(to, members)) {
    const name = to === undefined ? '' : memberName(to);
    throw refused(
      to === undefined
        ? { en: 'No other voting member is healthy enough to lead', zh: '没有其他健康的投票成员可接任 leader' }
        : {
            en: `${name} cannot lead: it takes a healthy voting member`,
            zh: `${name} 不能接任 leader：需要健康的投票成员`,
          },
    );
  }
  const [old, heir] = [memberName(from), memberName(to)];
  const why = {
    en: `${heir} takes over from ${old}; the votes stay as they are`,
    zh: `${heir} 接替 ${old}；投票成员不变`,
  };
  return { steps: [{ kind: 'move-leader', from, to }], why };
}

/** Returns the healthy voting member, of the sound ones if these are known, that has applied the most entries. */
function heirOf(
  members: readonly MemberFacts[],
  leader: MemberFacts,
  sound?: readonly bigint[],
): MemberFacts | undefined {
  return members
    .filter((member) => member !== leader && !member.isLearner && isHealthy(member, members))
    .filter(({ id }) => sound?.includes(id) !== false)
    .toSorted((left, right) =>
      Number((right.status?.raftAppliedIndex ?? 0n) - (left.status?.raftAppliedIndex ?? 0n)),
    )[0];
}

function hasUrls(member: MemberFacts, urls: readonly string[]): boolean {
  const sorted = (list: readonly string[]): string => list.map(plainEndpoint).toSorted().join(',');
  return sorted(member.peerUrls) === sorted(urls);
}

function safely(steps: ChangeStep[], before: Voters, after: Voters, what: LocalizedText): ChangePlan {
  const { isSafe, said } = weighChange(before, after, what);
  if (!isSafe) throw refused(said);
  return { steps, why: said };
}

function done(en: string, zh: string): ChangePlan {
  return { steps: [], why: { en, zh } };
}

function refused({ en, zh }: LocalizedText, remedy?: string): EtcdOpsError {
  return new EtcdOpsError('MEMBER_CHANGE_REFUSED', {
    message: `${en}: refused`,
    facts: { reasonZh: zh },
    ...(remedy === undefined ? {} : { remedy }),
  });
}
