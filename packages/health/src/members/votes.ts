import type { LocalizedText } from '@etcd-ops/texts';
import type { AssessedMember, Assessment, Fact, Votes } from './assessment.ts';

/** Returns the size of a quorum, which is a majority of all voting members, including stopped ones. */
export function votesNeeded(voters: number): number {
  return Math.floor(voters / 2) + 1;
}

/** Returns whether a member responds and, if there is a quorum, is up to date. */
export function isHealthy({ state }: AssessedMember): boolean {
  return state === 'healthy' || state === 'waiting';
}

/** Returns whether a member counts towards the quorum. Being connected to its peers is enough, as in etcd's own membership check. */
export function hasVote(member: AssessedMember): boolean {
  return !member.isLearner && (isHealthy(member) || (member.state === 'unreachable' && member.isConnected === true));
}

/** Counts the voters, and how many more may fail before the quorum is lost. A member whose data has diverged does not count as healthy. */
export function countVotes(members: readonly AssessedMember[], quorum: Fact['value']): Votes {
  const voters = members.filter(({ isLearner }) => !isLearner);
  const needed = votesNeeded(voters.length);
  const spare = voters.filter(hasVote).length - needed;
  return {
    voters: voters.length,
    healthy: voters.filter((member) => isHealthy(member) && member.sound.value !== 'no').length,
    unknown: voters.filter(({ state }) => state === 'unreachable').length,
    needed,
    // A consistent read outranks the count: with a quorum the result is never negative, and without a confirmed one it always is.
    mayFail: quorum === 'yes' ? Math.max(0, spare) : Math.min(-1, spare),
  };
}

/** Returns a sentence: `3 voting members, 2 healthy; a quorum is 2: one more failure stops all writes.` */
export function describeVotes({
  votes,
  quorum,
  members: all,
}: Pick<Assessment, 'votes' | 'quorum' | 'members'>): LocalizedText {
  const { voters, healthy, unknown, needed } = votes;
  const { en, zh } = consequence(votes, quorum);
  if (voters === 0) return { en: `The members are not known: ${en}`, zh: `成员未知：${zh}` };
  const members = voters === 1 ? '1 voting member' : `${voters} voting members`;
  // A member whose data differs can still vote.
  const differing = all.filter((member) => hasVote(member) && isHealthy(member) && member.sound.value === 'no').length;
  return {
    en: `${members}, ${healthy} healthy${differing === 0 ? '' : `, ${differing} with different data`}${unknown === 0 ? '' : `, ${unknown} not reachable from here`}; a quorum is ${needed}: ${en}`,
    zh: `${voters} 个投票成员，${healthy} 个健康${differing === 0 ? '' : `，${differing} 个数据不一致`}${unknown === 0 ? '' : `，${unknown} 个无法从本机访问`}；法定人数为 ${needed}：${zh}`,
  };
}

function consequence({ voters, healthy, needed, mayFail, unknown }: Votes, { value }: Fact): LocalizedText {
  if (value === 'no') return { en: 'the cluster accepts no writes.', zh: '集群无法写入。' };
  if (value === 'unknown') {
    return { en: 'it is not known whether there is a quorum.', zh: '无法确定是否达到法定人数。' };
  }
  // Members that differ or cannot be reached from here are not counted as healthy, but may still vote.
  const voting = needed + mayFail;
  if (mayFail > 0 && voting > healthy) {
    return {
      en: `${voting} members still vote, so ${mayFail} more may fail.`,
      zh: `仍有 ${voting} 个成员参与投票，因此还可容忍 ${mayFail} 个成员故障。`,
    };
  }
  if (mayFail > 0) return { en: `${mayFail} more may fail.`, zh: `还可容忍 ${mayFail} 个成员故障。` };
  if (unknown > 0 || voters === 0) {
    return { en: 'a consistent read has confirmed the quorum.', zh: '一致性读已确认达到法定人数。' };
  }
  return { en: 'one more failure stops all writes.', zh: '再有一个成员故障就无法写入。' };
}
