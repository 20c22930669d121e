import type { LocalizedText } from '@etcd-ops/messages';

export interface Voters {
  /** Voting members; learners do not count. */
  voters: number;
  /** Voting members that answer and are up to date. */
  healthy: number;
}

export interface Quorum extends Voters {
  /** Votes required for a write. */
  needed: number;
  /** Further members that may fail before writes stop; negative when there is no quorum. */
  mayFail: number;
}

/** A majority of all voting members, including stopped ones. */
export function quorumOf({ voters, healthy }: Voters): Quorum {
  const needed = Math.floor(voters / 2) + 1;
  return { voters, healthy, needed, mayFail: healthy - needed };
}

/** Returns a sentence: `3 voting members, 2 healthy; a quorum is 2: one more failure stops all writes.` */
export function describeQuorum(voters: Voters): LocalizedText {
  const { healthy, needed, mayFail } = quorumOf(voters);
  const count = voters.voters;
  const members = count === 1 ? '1 voting member' : `${count} voting members`;
  return {
    en: `${members}, ${healthy} healthy; a quorum is ${needed}: ${consequence(mayFail).en}`,
    zh: `${count} 个投票成员，${healthy} 个健康；法定人数为 ${needed}：${consequence(mayFail).zh}`,
  };
}

function consequence(mayFail: number): LocalizedText {
  if (mayFail < 0) return { en: 'the cluster takes no writes.', zh: '集群无法写入。' };
  if (mayFail === 0) return { en: 'one more failure stops all writes.', zh: '再有一个成员故障就无法写入。' };
  return { en: `${mayFail} more may fail.`, zh: `还可以再故障 ${mayFail} 个。` };
}

/** Describes the votes after a change: `3 members, 2 healthy: removing m2 leaves 1 of 2, which is no quorum`. */
export function weighChange(
  before: Voters,
  after: Voters,
  what: LocalizedText,
): { isSafe: boolean; said: LocalizedText } {
  const { mayFail } = quorumOf(after);
  const result = {
    en:
      mayFail < 0 ? 'which is no quorum' : mayFail === 0 ? 'a quorum without a spare member' : `so ${mayFail} may fail`,
    zh: mayFail < 0 ? '不足法定人数' : mayFail === 0 ? '达到法定人数，但没有余量' : `还可再故障 ${mayFail} 个`,
  };
  return {
    isSafe: mayFail >= 0,
    said: {
      en: `${before.voters} voting members, ${before.healthy} healthy: ${what.en} leaves ${after.healthy} of ${after.voters}, ${result.en}`,
      zh: `${before.voters} 个投票成员，${before.healthy} 个健康：${what.zh}后为 ${after.healthy}/${after.voters}，${result.zh}`,
    },
  };
}
