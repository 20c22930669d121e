import type { MemberInfo } from '@etcd-ops/etcd-client';
import { formatCount, type LocalizedText } from '@etcd-ops/texts';
import type { Advice, WayOut } from './assessment.ts';
import { memberName, type Side } from './member-facts.ts';
import { isAmong } from './member-urls.ts';

/** Describes a split brain in one sentence. */
export function describeSplit(sides: readonly Side[]): LocalizedText {
  const names = sides.map(({ members }) => members.map(memberName).join('+'));
  const isOneId = new Set(sides.map(({ clusterId }) => clusterId)).size === 1;
  const count = sides.length === 2 ? 'two' : String(sides.length);
  return {
    en: `etcd has a split brain, with ${count} separate clusters that have ${isOneId ? 'the same ID' : 'different IDs'}: ${names.join(' and ')}`,
    zh: `etcd 发生脑裂，成员已分裂为 ${sides.length} 个 ID ${isOneId ? '相同' : '不同'}的集群：${names.join(' 和 ')}`,
  };
}

/** Returns one sentence that reports the split brain, followed by one sentence about each side. */
export function splitSentences(sides: readonly Side[]): LocalizedText[] {
  const { en, zh } = describeSplit(sides);
  return [{ en: `${en}.`, zh: `${zh}。` }, ...sides.map(outlineOf).map(describeSide)];
}

/**
 * Returns the advice for a split brain. It does not recommend which of the separate clusters to keep. Neither a majority of members nor a
 * higher revision shows which cluster has the writes that matter.
 */
export function splitAdvice(sides: readonly Side[]): Advice {
  const sentences = splitSentences(sides);
  return {
    problem: 'split',
    members: sides.flatMap(({ members }) => members.map(memberName)),
    message: { en: sentences.map(({ en }) => en).join(' '), zh: sentences.map(({ zh }) => zh).join('') },
    manual: {
      id: 'choose-side',
      text: {
        en: 'You must decide which side to keep. First save the data of the other side, by running `etcdctl snapshot save` against its endpoint.',
        zh: '保留哪一方只能由你决定。请先在另一方的 endpoint 上用 `etcdctl snapshot save` 保存其写入。',
      },
    },
    choices: sides.map((side) => choiceOf(side, sides)),
  };
}

/** A summary of one side of a split brain, with the names of its members. */
export type SideOutline = Pick<Side, 'revision' | 'hasQuorum' | 'writes'> & { members: string[] };

export function outlineOf({ members, revision, hasQuorum, writes }: Side): SideOutline {
  return { members: members.map(memberName), revision, hasQuorum, ...(writes && { writes }) };
}

export function describeSide({ members, revision, hasQuorum, writes }: SideOutline): LocalizedText {
  const name = members.join('+');
  const head = formatCount(revision);
  const state = hasQuorum
    ? { en: `${name} accepts writes, is at revision ${head}`, zh: `${name} 可以写入，revision 为 ${head}` }
    : { en: `${name} has no quorum, is at revision ${head}`, zh: `${name} 不足法定人数，revision 为 ${head}` };
  // Without a third clause, the two clauses are joined by "and".
  if (writes === undefined) return { en: `${state.en.replace(', is', ' and is')}.`, zh: `${state.zh}。` };
  const [since, count] = [formatCount(writes.since), formatCount(writes.revisions)];
  const sinceText = writes.isExact
    ? { en: `since the last shared revision ${since}`, zh: `自最后一个共同的 revision ${since} 以来` }
    : {
        en: `since revision ${since}, the earliest revision that was compared`,
        zh: `自 revision ${since} 以来（更早的未比较）`,
      };
  if (writes.revisions === 0) {
    return {
      en: `${state.en}, and has written nothing ${sinceText.en}.`,
      zh: `${state.zh}，${sinceText.zh}没有写入。`,
    };
  }
  const keys = [...writes.keys, ...(writes.hasMoreKeys ? ['...'] : [])].join(', ');
  return {
    en: `${state.en}, and has written ${count} ${writes.revisions === 1 ? 'revision' : 'revisions'} ${sinceText.en} (${keys}).`,
    zh: `${state.zh}，${sinceText.zh}写入了 ${count} 个 revision（${keys}）。`,
  };
}

/** Returns the steps for keeping one side: the members to stop, and the command that rebuilds the cluster from the kept side. */
function choiceOf(kept: Side, sides: readonly Side[]): NonNullable<WayOut['choices']>[number] {
  const others = sides.filter((side) => side !== kept).flatMap(({ members }) => members);
  const [name, stop] = [kept.members.map(memberName).join('+'), others.map(memberName)];
  return {
    stop,
    lead: {
      en: `To keep ${name}, stop etcd on ${stop.join(', ')}, and run`,
      zh: `若保留 ${name}，请停止 ${stop.join('、')} 上的 etcd，然后执行`,
    },
    words: kept.hasQuorum ? rejoinWords(others, kept.listed) : ['recover', 'quorum'],
  };
}

/** Returns the command that rejoins members to a cluster. If a member is not in the member list, the command includes its URLs. */
export function rejoinWords(members: readonly MemberInfo[], listed: readonly MemberInfo[]): string[] {
  const listedEntry = ({ peerUrls }: MemberInfo): MemberInfo | undefined =>
    listed.find((one) => one.peerUrls.some((url) => isAmong(url, peerUrls)));
  const wordOf = (member: MemberInfo & { word?: string }): string => member.word ?? memberName(member);
  const unlisted = members.filter((member) => listedEntry(member) === undefined);
  const flag = (name: string, field: 'peerUrls' | 'clientUrls'): string[] => {
    const urls = unlisted.flatMap((member) => member[field].map((url) => `${memberName(member)}=${url}`));
    return urls.length === 0 ? [] : [name, urls.join(',')];
  };
  return [
    'recover',
    'member',
    ...members.map((member) => wordOf(listedEntry(member) ?? member)),
    ...flag('--peer-urls', 'peerUrls'),
    ...flag('--client-urls', 'clientUrls'),
  ];
}
