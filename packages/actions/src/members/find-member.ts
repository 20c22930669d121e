import { EtcdOpsError, nearestName, type Surface, type LocalizedText } from '@etcd-ops/core';
import type { MemberInfo } from '@etcd-ops/etcd-client';
import { memberName, plainEndpoint } from '@etcd-ops/health/members';

/**
 * Finds a member by name, id, peer URL or client URL; undefined when there is none. An id may be hexadecimal or decimal, because etcdctl
 * prints decimal ids with `-w json`.
 * @throws EtcdOpsError USAGE if several members have that name or client URL, as with etcd's default `http://localhost:2379`.
 */
export function findMember<Member extends MemberInfo>(members: readonly Member[], word: string): Member | undefined {
  const url = plainEndpoint(word);
  const hex = word.toLowerCase().replace(/^(?:0x)?0*(?=.)/, '');
  const hasUrl = (urls: readonly string[]): boolean => urls.some((one) => plainEndpoint(one) === url);
  const found = [
    members.filter(({ name }) => name === word),
    // A replacement member that has not started yet is known by the name of the member that it replaces.
    members.filter((member) => 'word' in member && member.word === word),
    members.filter(({ id }) => id.toString(16) === hex),
    members.filter(({ id }) => id.toString() === word),
    members.filter(({ peerUrls }) => hasUrl(peerUrls)),
    members.filter(({ clientUrls }) => hasUrl(clientUrls)),
  ].find(({ length }) => length > 0);
  if (found !== undefined && found.length > 1) throw ambiguousName(word, found);
  return found?.[0];
}

function ambiguousName(name: string, members: readonly MemberInfo[]): EtcdOpsError {
  const listed = members.map(({ id, peerUrls }) => `${id.toString(16)} (${peerUrls.join(', ')})`).join(', ');
  return new EtcdOpsError('USAGE', {
    message: {
      en: `${members.length} members are called ${name}: ${listed}`,
      zh: `有 ${members.length} 个成员名为 ${name}：${listed}`,
    },
    remedy: { en: 'Specify the member by its id or peer URL.', zh: '请用 ID 或 peer URL 指定成员。' },
  });
}

/**
 * Finds a member that must exist.
 * @throws EtcdOpsError USAGE, with a list of the members.
 */
export function requireMember<Member extends MemberInfo>(
  members: readonly Member[],
  word: string,
  hint?: { en: string; zh: string },
): Member {
  const found = findMember(members, word);
  if (found === undefined) throw unknownMember(members, word, hint);
  return found;
}

export function unknownMember(members: readonly MemberInfo[], word: string, hint = { en: '', zh: '' }): EtcdOpsError {
  const names = members.map(memberName);
  // Do not suggest a name that differs from the given name only in digits. Otherwise, a user who runs `remove etcd02` twice would be
  // advised to remove etcd01.
  const withoutNumbers = (name: string): string => name.replaceAll(/\d+/g, '0');
  const nearest = nearestName(
    word,
    names.filter((name) => withoutNumbers(name) !== withoutNumbers(word)),
  );
  const mainAdvice = (say: Surface): LocalizedText =>
    nearest === undefined
      ? {
          en: `Specify a member by its name, id or peer URL, as shown by ${say.command('members')}.`,
          zh: `请用 ${say.command('members')} 显示的名称、ID 或 peer URL 指定成员。`,
        }
      : { en: `Did you mean ${nearest}?`, zh: `是否想写 ${nearest}？` };
  return new EtcdOpsError('USAGE', {
    message: {
      en: `There is no member ${word}; the members are ${names.join(', ')}`,
      zh: `没有成员 ${word}；现有成员：${names.join('、')}`,
    },
    remedy: (say) => ({ en: `${mainAdvice(say).en} ${hint.en}`.trimEnd(), zh: `${mainAdvice(say).zh}${hint.zh}` }),
  });
}
