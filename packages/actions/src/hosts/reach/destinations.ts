import { EtcdOpsError, type MemberSpec } from '@etcd-ops/core';

/** One entry of `--ssh`. */
export interface NamedHost {
  member: string | undefined;
  destination: string;
}

/** ssh may pass the user and the host to the shell of a ProxyCommand, so they have only the characters of names. */
const URI = /^(ssh:\/\/(?:\w[\w.@-]*@)?)(\w[\w.-]*|\[[\da-f:.]+\])(:\d+)?$/i;
const PLAIN = /^(\w[\w.@-]*@|)(\w[\w.-]*|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i;

/**
 * Parses an entry of `--ssh`, such as `admin@cp1:2222` or `m2=admin@cp2`.
 * @throws EtcdOpsError USAGE
 */
export function parseNamedHost(word: string): NamedHost {
  const at = word.lastIndexOf('=');
  const typed = word.slice(at + 1).trim();
  const destination = [typed, `ssh://${typed}`].find((one) => partsOf(one) !== null);
  if (destination !== undefined && at !== 0) {
    return { member: at < 0 ? undefined : word.slice(0, at).trim(), destination };
  }
  throw new EtcdOpsError('USAGE', {
    message: { en: '--ssh has an entry that is not a host', zh: '--ssh 中有一项不是主机' },
    remedy: {
      en: 'Write admin@cp1, admin@cp1:2222, or with the member m2=admin@cp2. Options of ssh, and a user with a backslash, belong in ~/.ssh/config.',
      zh: '请写 admin@cp1、admin@cp1:2222，或带上成员名 m2=admin@cp2。ssh 的选项以及带反斜杠的用户名请写入 ~/.ssh/config。',
    },
  });
}

export function hostOfDestination(destination: string): string {
  return withoutBrackets(partsOf(destination)?.[2] ?? '');
}

/** Whether two destinations name the same user and port, or both name none. */
export function hasSameLogin(left: string, right: string): boolean {
  return [1, 3].every((part) => partsOf(left)?.[part] === partsOf(right)?.[part]);
}

export function hostOfUrl(url: string): string {
  return withoutBrackets(URL.parse(url)?.hostname ?? '');
}

/**
 * Returns the SSH destinations to try for a member that `--ssh` does not name: the hosts of its peer URLs, with the user and port of the
 * `first` named host. If that host was addressed by its member's name, as in `admin@m1`, this member's name is tried first.
 */
export function destinationsOf({ name, peerUrls }: MemberSpec, first: { destination: string; name: string }): string[] {
  const [, before = '', host, port = ''] = partsOf(first.destination) ?? [];
  const hosts = [...(host === first.name || peerUrls.length === 0 ? [name] : []), ...peerUrls.map(hostOfUrl)];
  return [...new Set(hosts)]
    .map((one) => `${before}${before.startsWith('ssh:') && one.includes(':') ? `[${one}]` : one}${port}`)
    .filter((one) => partsOf(one) !== null);
}

/** Splits a destination into three groups: all before the host (`ssh://user@`), the host, and `:port`. */
function partsOf(destination: string): RegExpExecArray | null {
  return URI.exec(destination) ?? PLAIN.exec(destination);
}

function withoutBrackets(host: string): string {
  return host.replaceAll(/[[\]]/g, '');
}
