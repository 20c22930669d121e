import { EtcdOpsError, type MemberSpec } from '@etcd-ops/core';

/** One entry of `--ssh`. */
export interface NamedHost {
  member: string | undefined;
  destination: string;
}

/**
 * These match an SSH destination: `ssh://admin@cp1:2222`, and `admin@cp1` or a bare IPv6 address. Shell metacharacters are not allowed in
 * the user or host, because ssh may pass both to the shell that runs a ProxyCommand.
 */
const URI = /^(ssh:\/\/(?:\w[\w.@-]*@)?)(\w[\w.-]*|\[[\da-f:.]+\])(:\d+)?$/i;
const PLAIN = /^(\w[\w.@-]*@|)(\w[\w.-]*|[\da-f]*:[\da-f]*:[\da-f:.]*)$/i;

/** Parses an entry of `--ssh`, such as `admin@cp1:2222` or `m2=admin@cp2`. */
export function parseNamedHost(word: string): NamedHost {
  const equalsAt = word.lastIndexOf('=');
  const typed = word.slice(equalsAt + 1).trim();
  // ssh accepts a port only in a URI, so `admin@cp1:2222` gets the prefix `ssh://`.
  const destination = [typed, `ssh://${typed}`].find((one) => partsOf(one) !== null);
  // A leading `=` means an empty member name, which is invalid.
  if (destination !== undefined && equalsAt !== 0) {
    return { member: equalsAt < 0 ? undefined : word.slice(0, equalsAt).trim(), destination };
  }
  throw new EtcdOpsError('USAGE', {
    message: { en: 'An entry of --ssh is not a valid host', zh: '--ssh 中有一项不是有效的主机' },
    remedy: {
      en: 'Write admin@cp1, admin@cp1:2222, or m2=admin@cp2 to include the member name. Put ssh options, and user names that contain a backslash, in ~/.ssh/config.',
      zh: '请写 admin@cp1、admin@cp1:2222，或带上成员名 m2=admin@cp2。ssh 的选项以及带反斜杠的用户名请写入 ~/.ssh/config。',
    },
  });
}

export function hostOfDestination(destination: string): string {
  return withoutBrackets(partsOf(destination)?.[2] ?? '');
}

/** Returns whether two destinations have the same user and port, or both specify neither. */
export function hasSameLogin(left: string, right: string): boolean {
  // Group 1 of `partsOf` contains the user, and group 3 the port.
  return [1, 3].every((part) => partsOf(left)?.[part] === partsOf(right)?.[part]);
}

export function hostOfUrl(url: string): string {
  return withoutBrackets(URL.parse(url)?.hostname ?? '');
}

/**
 * Returns the SSH destinations to try for a member that is not listed in `--ssh`. They combine the hostnames in the member's peer URLs with
 * the user and port of `first`, the first entry of `--ssh`. If the host in that entry is a member name, as in `admin@m1`, hosts are
 * probably named after their members. This member's name is then the first hostname to try.
 */
export function destinationsOf({ name, peerUrls }: MemberSpec, first: { destination: string; name: string }): string[] {
  const [, userPart = '', host, port = ''] = partsOf(first.destination) ?? [];
  const hosts = [...(host === first.name || peerUrls.length === 0 ? [name] : []), ...peerUrls.map(hostOfUrl)];
  // In a URI, an IPv6 address needs brackets.
  return [...new Set(hosts)]
    .map((one) => `${userPart}${userPart.startsWith('ssh:') && one.includes(':') ? `[${one}]` : one}${port}`)
    .filter((one) => partsOf(one) !== null);
}

/** Splits a destination into three groups: everything before the host (`ssh://user@`), the host, and `:port`. */
function partsOf(destination: string): RegExpExecArray | null {
  return URI.exec(destination) ?? PLAIN.exec(destination);
}

function withoutBrackets(host: string): string {
  return host.replaceAll(/[[\]]/g, '');
}
