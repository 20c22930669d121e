import { EtcdOpsError } from '../../base/errors.ts';
import type { LocalizedText } from '../../base/localized-text.ts';

/** One member of the restored cluster: its name and the peer URLs it advertises. */
export interface MemberSpec {
  name: string;
  /** The peer URLs, sorted, and normalised as Go prints them. */
  peerUrls: string[];
}

const NAME_BYTES_MAX = 1024;
const MEMBERS_MAX = 1000;
/** Captures the scheme and `host:port`. The host is a name, an IPv4 address, or an IPv6 address in brackets with an optional `%25zone`. */
const HTTP_URL = /^(https?):\/\/((?:[A-Za-z0-9._~-]+|\[[0-9A-Fa-f:.]+(?:%25[A-Za-z0-9._~-]+)?\]):[0-9]+)$/i;
/** Captures the scheme and the address of a URL such as `unix://localhost:2380` or `unix:///run/etcd.sock`. */
const UNIX_URL = /^(unixs?):\/\/([A-Za-z0-9._~-]*(?::[0-9]+)?(?:\/[A-Za-z0-9._~/:@!$'()*+;=-]*)?)$/i;

/**
 * Parses `m1=http://a:2380,m2=http://b:2380` with the same meaning as etcd's `--initial-cluster`: a repeated name gives a member several
 * URLs, empty parts are skipped, URLs are sorted, and none may occur twice. Members keep the order of their first occurrence. Unlike etcd,
 * it rejects URLs that no peer can dial: those without a host or port, and those with a user or query.
 * @throws EtcdOpsError USAGE naming the invalid part.
 */
export function parseInitialCluster(text: string): MemberSpec[] {
  const urlsByName = new Map<string, string[]>();
  for (const part of text.split(',')) {
    if (part === '') continue;
    const equals = part.indexOf('=');
    if (equals < 0) {
      throw usageError({
        en: `'${part}' has no peer URL; write it as name=http://host:2380`,
        zh: `'${part}' 没有 peer URL；请写成 name=http://host:2380`,
      });
    }
    const name = part.slice(0, equals);
    const urls = urlsByName.get(name) ?? [];
    urls.push(part.slice(equals + 1));
    urlsByName.set(name, urls);
  }
  return checkMemberSpecs([...urlsByName].map(([name, peerUrls]) => ({ name, peerUrls })));
}

/** Formats members in the syntax of etcd's `--initial-cluster`. */
export function formatInitialCluster(members: readonly { name: string; peerUrls: readonly string[] }[]): string {
  return members.flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`)).join(',');
}

/** Checks and normalises members given as objects; parseInitialCluster uses it as well. */
export function checkMemberSpecs(specs: readonly MemberSpec[]): MemberSpec[] {
  if (specs.length === 0) throw usageError({ en: 'it lists no members', zh: '没有列出任何成员' });
  if (specs.length > MEMBERS_MAX) {
    throw usageError({
      en: `it lists ${specs.length} members, and the limit is ${MEMBERS_MAX}`,
      zh: `列出了 ${specs.length} 个成员，上限是 ${MEMBERS_MAX} 个`,
    });
  }
  const names = new Set<string>();
  const seenUrls = new Set<string>();
  return specs.map((spec) => {
    checkName(spec.name);
    if (names.has(spec.name)) {
      throw usageError({ en: `the member '${spec.name}' is listed twice`, zh: `成员 '${spec.name}' 出现了两次` });
    }
    names.add(spec.name);
    if (spec.peerUrls.length === 0) {
      throw usageError({ en: `the member '${spec.name}' has no peer URL`, zh: `成员 '${spec.name}' 没有 peer URL` });
    }
    const peerUrls = spec.peerUrls.map((url) => normalisePeerUrl(spec.name, url)).sort(compareUtf8);
    for (const url of peerUrls) {
      if (seenUrls.has(url)) {
        throw usageError({ en: `the peer URL ${url} is listed twice`, zh: `peer URL ${url} 出现了两次` });
      }
      seenUrls.add(url);
    }
    return { name: spec.name, peerUrls };
  });
}

function checkName(name: string): void {
  if (name === '') throw usageError({ en: 'a member has an empty name', zh: '有成员的名称为空' });
  if (!name.isWellFormed() || Buffer.byteLength(name) > NAME_BYTES_MAX) {
    throw usageError({
      en: `a member's name must be at most ${NAME_BYTES_MAX} bytes of UTF-8`,
      zh: `成员名称须为 UTF-8，且不超过 ${NAME_BYTES_MAX} 字节`,
    });
  }
  // oxlint-disable-next-line no-control-regex -- Go releases escape control characters differently, and no real name contains them.
  if (/[\u0000-\u001f\u007f]/.test(name)) {
    throw usageError({
      en: `the member name ${JSON.stringify(name)} contains a control character`,
      zh: `成员名称 ${JSON.stringify(name)} 含有控制字符`,
    });
  }
  if (name.includes(',') || name.includes('=')) {
    throw usageError({
      en: `the member name '${name}' must not contain ',' or '='`,
      zh: `成员名称 '${name}' 不能含有 ',' 或 '='`,
    });
  }
}

function normalisePeerUrl(name: string, text: string): string {
  const url = text.trim();
  const match = HTTP_URL.exec(url) ?? UNIX_URL.exec(url);
  // Go lower-cases the scheme and keeps the host unchanged.
  if (match !== null && match[2] !== '') return `${match[1]!.toLowerCase()}://${match[2]!}`;
  // The URL is invalid. The remaining checks only choose the most helpful message.
  const subject = { en: `the peer URL '${url}' of '${name}'`, zh: `'${name}' 的 peer URL '${url}'` };
  if (!/^(https?|unixs?):\/\//i.test(url)) {
    throw usageError({
      en: `${subject.en} must begin with http://, https://, unix:// or unixs://`,
      zh: `${subject.zh} 必须以 http://、https://、unix:// 或 unixs:// 开头`,
    });
  }
  if (/^https?:\/\/[^/?#]+\//i.test(url)) {
    throw usageError({ en: `${subject.en} must not have a path`, zh: `${subject.zh} 不能带路径` });
  }
  if (/[@?#]/.test(url)) {
    throw usageError({
      en: `${subject.en} must not have a user, query or fragment`,
      zh: `${subject.zh} 不能带用户名、查询参数或片段`,
    });
  }
  throw usageError({
    en: `${subject.en} must have the form http://host:port`,
    zh: `${subject.zh} 必须写成 http://host:port`,
  });
}

function compareUtf8(left: string, right: string): number {
  return Buffer.compare(Buffer.from(left), Buffer.from(right));
}

function usageError(rule: LocalizedText): EtcdOpsError {
  return new EtcdOpsError('USAGE', {
    message: { en: `Initial cluster: ${rule.en}`, zh: `初始集群（--initial-cluster）有误：${rule.zh}` },
    remedy: {
      en: 'List all members as name=peer-URL, separated by commas. Use the same list on every member.',
      zh: '请把每个成员写成 name=peer-URL，用逗号分隔；所有成员使用相同的内容。',
    },
  });
}
