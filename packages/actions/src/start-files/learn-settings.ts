import type { MemberSettings } from '@etcd-ops/core';
import { readMemberFlags, readMemberSettings, type EtcdAccess, type MemberStatus } from '@etcd-ops/etcd-client';
import { ETCD_SETTINGS } from './etcd-settings.ts';

export interface LearnedSettings extends MemberSettings {
  /** The TLS flags that a new member would have if it were set up like the other members. */
  tls?: ReadonlyMap<string, string> | undefined;
}

interface Named {
  name: string;
  peerUrls: readonly string[];
}

/**
 * Reads the settings of the reachable members. If they differ, the settings of the member with the largest quota are used. As soon as one
 * member reaches its quota, the whole cluster stops accepting writes. A new member must therefore not have a smaller quota than the others.
 */
export async function learnSettings(
  members: readonly (Named & { endpoint?: string | undefined; status?: MemberStatus | undefined })[],
  access: Pick<EtcdAccess, 'tls'>,
  joining: Named,
): Promise<LearnedSettings> {
  const asked = members.flatMap(({ endpoint, status }) =>
    endpoint === undefined || status === undefined ? [] : [readMemberSettings(endpoint, access, status)],
  );
  const quotaOf = ({ isQuotaOff, quotaBytes = 0 }: MemberSettings): number =>
    isQuotaOff === true ? Number.MAX_VALUE : quotaBytes;
  const found = (await Promise.all(asked)).toSorted((left, right) => quotaOf(left) - quotaOf(right));
  // `found` ends with the largest quota, so that member's values win.
  const settings = Object.fromEntries(found.flatMap((one) => Object.entries(one.settings ?? {})));
  const running = members.filter(({ status }) => status !== undefined);
  const flags = await Promise.all(
    running.map(async (one) => ({ ...one, flags: await readMemberFlags(one.endpoint!, access.tls) })),
  );
  return { ...found.at(-1), settings, tls: tlsLikeOthers(flags, joining) };
}

/**
 * Returns the TLS flags that all members share. Paths count as equal if they differ only in each member's own name or host. Returns
 * undefined if the flags differ in any other way. It also returns undefined if a path is relative, because the base directory of that path
 * is unknown.
 */
export function tlsLikeOthers(
  members: readonly (Named & { flags: ReadonlyMap<string, string> })[],
  joining: Named,
): Map<string, string> | undefined {
  const tlsNames = (flags: ReadonlyMap<string, string>): string[] =>
    [...flags.keys()].filter((name) => ETCD_SETTINGS.get(name)?.section !== undefined);
  // Use only members that have TLS flags on their command line. If a member is configured by environment variables or a file, its flags do
  // not show its TLS settings.
  const revealing = members.filter(({ flags }) => tlsNames(flags).length > 0);
  const tls = new Map<string, string>();
  for (const name of new Set(revealing.flatMap(({ flags }) => tlsNames(flags)))) {
    // A value that all members share is kept. Any other value is rewritten for the joining member, and all results must then agree.
    const isShared = revealing.length > 1 && new Set(revealing.map(({ flags }) => flags.get(name))).size === 1;
    const [value = '', ...others] = new Set(
      revealing.map((one) => (isShared ? one.flags.get(name) : renamed(one.flags.get(name), one, joining))),
    );
    if (others.length > 0 || /\p{Cc}/u.test(value) || (name.endsWith('-file') && !value.startsWith('/'))) {
      return undefined;
    }
    tls.set(name, value);
  }
  return tls;
}

/** Replaces one member's name and host in a path with another's: `/pki/m1.crt` becomes `/pki/m4.crt`. */
function renamed(value: string | undefined, from: Named, to: Named): string | undefined {
  const hostOf = ({ peerUrls: [url = ''] }: Named): string => URL.parse(url)?.hostname ?? '';
  // The word `etcd` is never replaced. It is a common member name in single-member clusters, but it is also part of nearly every path.
  const words = new Map([
    [hostOf(from), hostOf(to)],
    [from.name, to.name],
  ]);
  const own = [...words.keys()]
    .filter((word) => word !== '' && word !== 'etcd')
    .map((word) => word.replaceAll(/\W/g, '\\$&'));
  if (own.length === 0) return value;
  // Replace whole words only, so that `m1` does not match in `m10`.
  return value?.replaceAll(new RegExp(`(?<![a-zA-Z0-9])(?:${own.join('|')})(?![a-zA-Z0-9])`, 'g'), (word) =>
    words.get(word)!,
  );
}
