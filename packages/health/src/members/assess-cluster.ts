import { memberWords } from '@etcd-ops/etcd-client';
import type { LocalizedText } from '@etcd-ops/texts';
import { failureLineZh } from '@etcd-ops/texts/failures';
import { adviceFor } from './advice.ts';
import type { AssessedMember, Assessment, Fact, MemberState } from './assessment.ts';
import { hashRange } from './hash-members.ts';
import { isAccessFailure, revisionsDiffer, type ClusterFacts, type MemberFacts } from './member-facts.ts';
import { describeSplit } from './split-advice.ts';
import { countVotes } from './votes.ts';

interface Comparison {
  /** Whether at least two members are known to hold different data. */
  isDifferent: boolean;
  /** The members whose HashKV is shared by a majority. That majority must be one of all voters, including those that did not respond. */
  sound: MemberFacts[];
  /** The members that agree with a majority of all voters, by hash or else by revision. It is empty if there is no such majority. */
  majority: MemberFacts[];
  /** The members whose data differs from the majority's. */
  diverged: MemberFacts[];
}

/** The fraction of the quota at which a database is almost full. Below it, a disarmed NOSPACE alarm is not raised again soon. */
export const QUOTA_SHARE_HIGH = 0.8;
/** How many raft entries a healthy follower may lag behind under write load. etcd refuses proposals above this lag. */
export const LAG_ENTRIES_MAX = 5_000;

type UndatedFact = Omit<Fact, 'atMs'>;

/**
 * Assesses an etcd cluster from its members' responses, without side effects. Each verdict is yes, no or unknown, with a reason. `listed`
 * says that the member list is known, `equal` that the members hold the same data, and `room` that they are well below their quota.
 * `facts.sides` is set only in a split brain, and holds the separate clusters.
 */
export function assessCluster(facts: ClusterFacts): Assessment {
  const withTime = (judged: UndatedFact): Fact => ({ ...judged, atMs: facts.atMs });
  const isNameUnused = (name: string): boolean => !facts.members.some((member) => member.name === name);
  // A member that has not started has no name. It is shown under the name of the member that it replaces, if that name is free.
  const wordOf = memberWords(
    facts.members.map(({ id, name, replaces }) => ({
      id,
      name: replaces && isNameUnused(replaces.name) ? replaces.name : name,
    })),
  );
  const quorum = judgeQuorum(facts);
  const { sides } = facts;
  // In a split brain, the members' data is not compared, because the larger group of members is not necessarily the right one.
  const comparison = compareMembers(sides === undefined ? facts.members : []);
  // Members are queried at slightly different times, so a follower may appear to be ahead of the leader.
  const newestRaftIndex = (member: MemberFacts): number => {
    const peers = sides?.find((side) => side.members.includes(member))?.members ?? facts.members;
    return Math.max(0, ...peers.map(({ status }) => Number(status?.raftIndex ?? 0)));
  };
  // With a quorum, most members must be running. If their peer ports still refuse connections from this host, a firewall is the cause.
  const voters = facts.members.filter(({ isLearner }) => !isLearner);
  const isFirewalled =
    quorum.value === 'yes' && sides === undefined && voters.filter(isStopped).length * 2 >= voters.length;
  const members = facts.members.map((member): AssessedMember => {
    const { id, status, quotaBytes } = member;
    const lag =
      status === undefined ? undefined : Math.max(0, newestRaftIndex(member) - Number(status.raftAppliedIndex));
    // Member id 0 means all members: etcd's periodic corruption check has found a difference, but not which member is damaged.
    const alarms = facts.alarms.filter(({ memberId }) => memberId === id || memberId === 0n).map(({ kind }) => kind);
    return {
      ...member,
      word: wordOf(id),
      state: stateOf(isFirewalled ? { ...member, peer: 'silent' } : member, quorum.value === 'yes', lag),
      sound: withTime(judgeData(member, comparison, facts)),
      alarms: [...new Set(alarms)],
      ...(lag === undefined ? {} : { lag }),
      // A negative quota means that there is no limit.
      ...(status === undefined || !quotaBytes ? {} : { quotaShare: Math.max(0, status.dbBytes / quotaBytes) }),
    };
  });
  const assessed = {
    facts,
    members,
    votes: countVotes(members, quorum.value),
    majority: members.filter(({ id }) => comparison.majority.some((member) => member.id === id)),
    alarms: facts.alarms.map(({ kind, memberId }) => (memberId === 0n ? { kind } : { kind, member: wordOf(memberId) })),
    listed: withTime(judgeList(facts)),
    quorum: withTime(quorum),
    leader: withTime(judgeLeader(facts, quorum)),
    equal: withTime(judgeEqual(members, comparison, facts)),
    room: withTime(judgeQuota(members, facts)),
    writable: withTime(judgeWrites(facts, quorum)),
    ...(sides && splitVerdict(withTime({ value: 'no', reason: describeSplit(sides) }))),
  };
  return { ...assessed, advice: adviceFor(assessed) };
}

const yes = (reason: LocalizedText): UndatedFact => ({ value: 'yes', reason });
const no = (reason: LocalizedText): UndatedFact => ({ value: 'no', reason });
const unknown = (reason: LocalizedText): UndatedFact => ({ value: 'unknown', reason });
const NOT_LISTED = unknown({ en: 'the members are not known', zh: '成员列表未知' });

/** Overrides the cluster-wide verdicts during a split brain, because each of the separate clusters may look healthy on its own. */
function splitVerdict(split: Fact): Pick<Assessment, 'listed' | 'leader' | 'equal' | 'writable'> {
  return { listed: split, leader: split, equal: split, writable: { ...split, value: 'unknown' } };
}

function judgeList({ listFailure }: ClusterFacts): UndatedFact {
  if (listFailure === undefined) return yes({ en: 'a member has returned the member list', zh: '已从成员处获得列表' });
  return unknown({ en: listFailure.message, zh: `无法获得成员列表：${failureLineZh(listFailure)}` });
}

/**
 * Decides whether the cluster has a quorum. A member that reports no leader does not show that the quorum is lost, because the unreachable
 * members may have a quorum among themselves.
 */
function judgeQuorum({ endpoints, members }: ClusterFacts): UndatedFact {
  const served = [...endpoints, ...members].find(({ readRevision }) => readRevision !== undefined);
  if (served !== undefined) {
    return yes({ en: `${served.endpoint} served a consistent read`, zh: `${served.endpoint} 完成了一致性读` });
  }
  const accessFailure = [...endpoints, ...members].map(({ failure }) => failure).find(isAccessFailure);
  const voters = members.filter(({ isLearner }) => !isLearner);
  // A voter may be part of a quorum if it has a leader, or is silent without being known to be stopped.
  const mayBeInQuorum = voters.filter((member) =>
    member.status === undefined ? !isStopped(member) : member.status.leaderId !== 0n,
  );
  if (voters.length > 0 && mayBeInQuorum.length * 2 <= voters.length) {
    const outOfQuorum = voters.length - mayBeInQuorum.length;
    return no({
      en: `${outOfQuorum} of ${voters.length} voting members are stopped or have no leader`,
      zh: `${voters.length} 个投票成员中有 ${outOfQuorum} 个已停止或没有 leader`,
    });
  }
  if (accessFailure !== undefined) {
    return unknown({ en: accessFailure.message, zh: `访问被拒绝（${accessFailure.message}）` });
  }
  const wordOf = memberWords(members);
  const words = mayBeInQuorum.map(({ id }) => wordOf(id));
  return words.length === 0
    ? unknown({ en: 'no endpoint served a consistent read', zh: '没有 endpoint 完成一致性读' })
    : unknown({
        en: `no member served a consistent read here, but ${words.join(', ')} may have a quorum`,
        zh: `本机未能通过任何成员完成一致性读，但 ${words.join('、')} 可能仍构成法定人数`,
      });
}

/** A member counts as stopped if its host refuses connections to the peer port and its client port has not answered. */
function isStopped({ status, peer, failure }: MemberFacts): boolean {
  return status === undefined && peer === 'refuses' && (failure === undefined || failure.code === 'ETCD_UNREACHABLE');
}

/** Returns one of `MEMBER_STATES` for a member. */
function stateOf(member: MemberFacts, hasQuorum: boolean, lag = 0): MemberState {
  const { name, status, failure, isConnected, isLearner } = member;
  if (status === undefined) {
    if (name === '') return 'unstarted';
    if (member.otherClusterId !== undefined) return 'lost';
    // A silent member is lost if its peers are not connected to it. If that is unknown, it is lost only if its host refuses connections.
    return (isConnected ?? !isStopped(member)) ? 'unreachable' : 'lost';
  }
  if (isAccessFailure(failure)) return 'unreachable';
  if (!hasQuorum) return 'waiting';
  if (member.readRevision !== undefined) return 'healthy';
  if (status.leaderId === 0n) return 'cut-off';
  // A learner serves no linearizable reads, so it is judged by its lag.
  return isLearner && failure === undefined && lag <= LAG_ENTRIES_MAX ? 'healthy' : 'behind';
}

function judgeLeader({ endpoints, members }: ClusterFacts, quorum: UndatedFact): UndatedFact {
  if (quorum.value !== 'yes') return quorum;
  const id = [...members, ...endpoints].find(
    ({ readRevision, status }) => readRevision !== undefined && status?.leaderId,
  )?.status?.leaderId;
  const word = id === undefined ? undefined : memberWords(members)(id);
  return word === undefined ? quorum : yes({ en: `${word} is the leader`, zh: `${word} 是 leader` });
}

/** Decides whether one member has the same data as the majority. */
function judgeData(member: MemberFacts, { sound, majority, diverged }: Comparison, facts: ClusterFacts): UndatedFact {
  if (facts.sides !== undefined) return unknown({ en: 'the cluster has a split brain', zh: '集群发生脑裂' });
  if (diverged.includes(member)) {
    const other = majority.find((one) => revisionsDiffer(member, one));
    if (other === undefined) {
      return no({ en: 'its HashKV differs from that of the majority', zh: '其 HashKV 与多数成员不同' });
    }
    const [own, theirs] = [member.readRevision, other.readRevision];
    return no({
      en: `at the same raft index, it is at revision ${own} while the majority is at ${theirs}`,
      zh: `在同一 raft index 上，其 revision 为 ${own}，多数成员为 ${theirs}`,
    });
  }
  if (sound.includes(member)) return yes({ en: 'its HashKV matches the majority', zh: '其 HashKV 与多数成员相同' });
  const { hash, hashFailure } = member;
  if (hashFailure?.code === 'ETCD_AUTH') {
    return unknown({ en: 'HashKV needs an etcd user with the role root', zh: 'HashKV 需要具有 root 角色的 etcd 用户' });
  }
  if (hashFailure !== undefined) {
    return unknown({ en: `HashKV failed: ${hashFailure.message}`, zh: `HashKV 失败（${hashFailure.message}）` });
  }
  if (!facts.isHashed) return unknown({ en: 'HashKV was not requested', zh: '未请求 HashKV' });
  if (hash === undefined) return unknown({ en: 'it cannot be reached from here', zh: '无法从本机访问' });
  return sound.length === 0
    ? unknown({ en: 'no majority of the members has the same HashKV', zh: '没有多数成员具有相同的 HashKV' })
    : unknown({
        en: 'it is compacted to a different revision than the majority',
        zh: '其压缩到的 revision 与多数成员不同',
      });
}

function judgeEqual(members: readonly AssessedMember[], { isDifferent }: Comparison, facts: ClusterFacts): UndatedFact {
  if (members.length === 0) return NOT_LISTED;
  const explain = (some: readonly AssessedMember[]): LocalizedText => ({
    en: some.map(({ word, sound }) => `${word}: ${sound.reason.en}`).join('; '),
    zh: some.map(({ word, sound }) => `${word}：${sound.reason.zh}`).join('；'),
  });
  if (isDifferent) {
    const diverged = members.filter(({ sound }) => sound.value === 'no');
    return diverged.length > 0
      ? no(explain(diverged))
      : no({
          en: 'there is no majority with the same data to show which member is damaged',
          zh: '没有多数成员能表明哪一个已损坏',
        });
  }
  const voters = members.filter(({ isLearner }) => !isLearner);
  const undecided = voters.filter(({ sound }) => sound.value !== 'yes');
  if (undecided.length === 0) {
    const { revision } = voters[0]!.hash!;
    return voters.length === 1
      ? yes({ en: 'there is only one voting member', zh: '只有一个投票成员' })
      : yes({
          en: `all members have the same HashKV at revision ${revision}`,
          zh: `各成员在 revision ${revision} 的 HashKV 相同`,
        });
  }
  const unhashed = undecided.filter(({ hash }) => hash === undefined);
  // Give one reason if it applies to all voters. Otherwise name the members, preferably those without a hash.
  const haveOneReason =
    new Set(undecided.map(({ sound }) => sound.reason.en)).size === 1 && undecided.length === voters.length;
  if (haveOneReason || !facts.isHashed) return { value: 'unknown', reason: undecided[0]!.sound.reason };
  return unknown(explain(unhashed.length > 0 ? unhashed : undecided));
}

function judgeQuota(members: readonly AssessedMember[], { alarms }: ClusterFacts): UndatedFact {
  if (alarms.some(({ kind }) => kind === 'NOSPACE')) return no({ en: 'NOSPACE is raised', zh: '存在 NOSPACE 告警' });
  // A member without a known share is sorted last.
  const [fullest] = members.toSorted((left, right) => (right.quotaShare ?? -1) - (left.quotaShare ?? -1));
  if (fullest === undefined) return NOT_LISTED;
  const percent = Math.floor((fullest.quotaShare ?? 0) * 100);
  const fills = {
    en: `${fullest.word} fills ${percent} % of its quota`,
    zh: `${fullest.word} 已用配额的 ${percent} %`,
  };
  if ((fullest.quotaShare ?? 0) >= QUOTA_SHARE_HIGH) return no(fills);
  const undecided = members.filter(({ quotaShare, state }) => quotaShare === undefined && state !== 'unstarted');
  if (undecided.length === 0) return yes(fills);
  const words = undecided.map(({ word }) => word);
  return unknown({
    en: `the database size or quota of ${words.join(', ')} is not known`,
    zh: `${words.join('、')} 的大小或配额未知`,
  });
}

function judgeWrites({ alarms, failure }: ClusterFacts, quorum: UndatedFact): UndatedFact {
  const [alarm] = alarms;
  if (quorum.value !== 'yes') return quorum;
  if (alarm !== undefined) return no({ en: `${alarm.kind} is raised`, zh: `存在 ${alarm.kind} 告警` });
  if (failure !== undefined) return unknown({ en: 'the alarms are not known', zh: '告警未知' });
  return yes({ en: 'there is a quorum, and no alarm', zh: '达到法定人数，且没有告警' });
}

/** Compares the data of the members by their revisions and hashes, without side effects. */
function compareMembers(members: readonly MemberFacts[]): Comparison {
  const countVoters = (group: readonly MemberFacts[]): number => group.filter(({ isLearner }) => !isLearner).length;
  const isMajority = (group: readonly MemberFacts[]): boolean => countVoters(group) * 2 > countVoters(members);
  const isDifferent = members.some((one) => members.some((other) => differ(one, other)));
  // Compare the revisions before the hashes. A member that has lost its newest revisions still has correct hashes for the older revisions.
  const outvoted = members.filter((one) => isMajority(members.filter((other) => revisionsDiffer(one, other))));
  const others = members.filter((member) => !outvoted.includes(member));
  const isInAgreement = (group: readonly MemberFacts[]): boolean =>
    isMajority(group) && !group.some((one) => group.some((other) => differ(one, other)));
  // The majority is the group with the same hash. Without one, it is the members whose revisions were compared, if they agree.
  const hashed = others.filter(({ hash }) => hash !== undefined);
  const sound = [...Map.groupBy(hashed, ({ hash }) => `${hashRange(hash!)} ${hash!.hash}`).values()].find(
    isInAgreement,
  );
  const byRevision = others.filter(({ laterRevision }) => laterRevision !== undefined);
  const majority = sound ?? (isInAgreement(byRevision) ? byRevision : []);
  const diverged = members.filter((one) => majority.some((other) => differ(one, other)));
  return { isDifferent, sound: sound ?? [], majority, diverged };
}

/** Returns whether two members are known to hold different data. Hashes count only if they cover the same range. */
function differ(one: MemberFacts, other: MemberFacts): boolean {
  if (revisionsDiffer(one, other)) return true;
  const [left, right] = [one.hash, other.hash];
  return left !== undefined && right !== undefined && hashRange(left) === hashRange(right) && left.hash !== right.hash;
}
