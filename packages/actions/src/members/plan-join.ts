import { EtcdOpsError, formatInitialCluster, parseInitialCluster, type MemberSpec } from '@etcd-ops/core';
import { memberWords } from '@etcd-ops/etcd-client';
import type { Assessment } from '@etcd-ops/health/members';
import type { LearnedSettings } from '../start-files/learn-settings.ts';
import { fileName } from '../start-files/member-file-name.ts';
import type { MemberStart } from '../start-files/member-start.ts';
import { planStart } from '../start-files/start-plan.ts';
import type { JoinOptions } from './members-request.ts';

export const DATA_DIR = '/var/lib/etcd';

/** Parses the new member like an entry of --initial-cluster, with the same rules for names and URLs. */
export function newMember(name: string, peerUrls: readonly string[]): MemberSpec {
  try {
    return parseInitialCluster(formatInitialCluster([{ name, peerUrls }]))[0]!;
  } catch (error) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `${name} cannot be added at ${peerUrls.join(', ')}`,
        zh: `无法在 ${peerUrls.join(', ')} 添加 ${name}`,
      },
      cause: error,
      remedy: {
        en: 'Give a valid member name and peer URL, for example: members add m4 --peer-urls https://10.0.0.4:2380.',
        zh: '请写成：members add m4 --peer-urls https://10.0.0.4:2380。',
      },
    });
  }
}

/** Picks the URLs of one member from a list of `URL` or `name=URL`; undefined when it has none for that member. */
export function urlsOf(name: string, urls: readonly string[] = []): string[] | undefined {
  const own = urls.flatMap((entry) => {
    const at = entry.indexOf('=');
    return at < 0 ? [entry] : entry.slice(0, at) === name ? [entry.slice(at + 1)] : [];
  });
  return own.length === 0 ? undefined : own;
}

/** Returns how to start etcd on the host of a new member: with an empty data directory, joining the existing cluster. */
export function planJoin(
  { members }: Pick<Assessment, 'members'>,
  spec: MemberSpec,
  options: JoinOptions,
  learned?: LearnedSettings,
): MemberStart {
  const others = members.filter(({ peerUrls }) => !peerUrls.some((url) => spec.peerUrls.includes(url)));
  // A joining member compares only the peer URLs with the cluster's member list, but requires the names to be distinct.
  const wordOf = memberWords([...others, { id: 0n, name: spec.name }]);
  const named = others.map(({ id, peerUrls }): MemberSpec => ({ name: wordOf(id), peerUrls }));
  const own = urlsOf(spec.name, options.clientUrls) ?? spec.peerUrls.map((url) => url.replace(/:\d+\/?$/, ':2379'));
  // Leave out the client URLs of the other members. A join does not need them, and they may be duplicates, because etcd advertises
  // http://localhost:2379 by default.
  const clientUrls = [...named, { name: spec.name, peerUrls: own }];
  const [start] = planStart(
    {
      initialCluster: [...named, spec],
      // etcd ignores the token when a member joins, and takes the cluster id from the other members.
      token: 'etcd-cluster',
      members: [{ spec, dataDir: options.startDataDir?.replaceAll('{name}', fileName(spec.name)) ?? DATA_DIR }],
      etcdVersion: members.find(({ status }) => status !== undefined)?.status?.version ?? '3.5',
      state: 'existing',
      learned,
      assumed: {
        dataDir: options.startDataDir === undefined,
        clientUrls: urlsOf(spec.name, options.clientUrls) === undefined,
      },
    },
    {
      clientUrls: formatInitialCluster(clientUrls),
      owner: options.owner,
      memberConfig: options.memberConfig,
    },
  );
  return start!;
}
