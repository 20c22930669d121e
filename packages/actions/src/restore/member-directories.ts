import { resolve } from 'node:path';
import {
  checkMemberSpecs,
  EtcdOpsError,
  parseInitialCluster,
  type MemberSpec,
  type RestoreMember,
  type RecordedMember,
} from '@etcd-ops/core';
import { fileName } from '../start-files/member-file-name.ts';

/** The maximum number of members for `--all-members`. etcd's documentation advises against more, because they only slow a cluster down. */
const ALL_MEMBERS_MAX = 7;
const NAME_PLACEHOLDER = '{name}';

export interface MemberOptions {
  /** The data directory. The default is `<name>.etcd`, as in etcdctl. */
  dataDir?: string | undefined;
  walDir?: string | undefined;
  name: string;
  initialCluster: string;
  initialClusterToken: string;
  initialAdvertisePeerUrls?: string[] | undefined;
  allMembers?: boolean | undefined;
}

export interface MemberPlan {
  initialCluster: MemberSpec[];
  token: string;
  /** The members whose directories are created here. Paths are absolute. */
  members: (RestoreMember & { spec: MemberSpec })[];
}

/**
 * Determines the members to create, and their directories. With `--all-members`, `{name}` in a path stands for the name of the member; a
 * path without it gets the suffix `-<name>`.
 * @throws EtcdOpsError USAGE
 */
export function planMemberDirectories(options: MemberOptions): MemberPlan {
  const initialCluster = parseInitialCluster(options.initialCluster);
  const token = options.initialClusterToken;
  if (options.allMembers !== true) {
    const spec = ownMember(initialCluster, options);
    return { initialCluster, token, members: [memberAt(spec, options, { several: false })] };
  }
  if (options.initialAdvertisePeerUrls !== undefined) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: '--initial-advertise-peer-urls applies to a single member, but --all-members restores all members',
        zh: '--initial-advertise-peer-urls 只适用于单个成员，而 --all-members 会恢复所有成员',
      },
      remedy: { en: 'Omit --initial-advertise-peer-urls.', zh: '请去掉 --initial-advertise-peer-urls。' },
    });
  }
  if (initialCluster.length > ALL_MEMBERS_MAX) {
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `--initial-cluster lists ${initialCluster.length} members, but --all-members restores at most ${ALL_MEMBERS_MAX}`,
        zh: `--initial-cluster 列出了 ${initialCluster.length} 个成员，而 --all-members 最多恢复 ${ALL_MEMBERS_MAX} 个`,
      },
      remedy: { en: 'Restore the members one by one with --name.', zh: '请用 --name 逐个恢复成员。' },
    });
  }
  const members = initialCluster.map((spec) => memberAt(spec, options, { several: true }));
  refuseShared(members);
  return { initialCluster, token, members };
}

/** Formats members in the syntax of etcd's --initial-cluster. The members are sorted, so the result does not depend on their order. */
export function memberList(members: readonly { name: string; peerUrls: readonly string[] }[]): string {
  return members
    .flatMap(({ name, peerUrls }) => peerUrls.map((url) => `${name}=${url}`))
    .toSorted()
    .join(',');
}

/** Returns the options for restoring the members that are recorded in the backups. */
export function recordedMemberOptions(recorded: readonly RecordedMember[]): {
  initialCluster: string;
  clientUrls?: string;
} {
  const initialCluster = memberList(recorded);
  // The recorded client URLs may be unusable: old backups do not have them, and all members may advertise localhost.
  const urls = recorded.flatMap(({ clientUrls }) => clientUrls);
  const areUsable = recorded.every(({ clientUrls }) => clientUrls.length > 0) && new Set(urls).size === urls.length;
  if (!areUsable) return { initialCluster };
  return {
    initialCluster,
    // `memberList` formats the field `peerUrls`, so the client URLs are passed under that name.
    clientUrls: memberList(recorded.map(({ name, clientUrls }) => ({ name, peerUrls: clientUrls }))),
  };
}

function refuseShared(members: MemberPlan['members']): void {
  for (const [index, { dataDir, member }] of members.entries()) {
    const other = members.slice(0, index).find((one) => one.dataDir === dataDir);
    if (other === undefined) continue;
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `The members ${other.member} and ${member} would share the directory ${dataDir}`,
        zh: `成员 ${other.member} 与 ${member} 会使用同一个目录 ${dataDir}`,
      },
      remedy: {
        en: 'Restore the members one by one, each with --name and its own --data-dir.',
        zh: '请逐个恢复，并分别指定 --name 和各自的 --data-dir。',
      },
    });
  }
}

function memberAt(
  spec: MemberSpec,
  { dataDir = `${NAME_PLACEHOLDER}.etcd`, walDir }: MemberOptions,
  { several }: { several: boolean },
): MemberPlan['members'][number] {
  const resolvePath = (path: string): string => resolve(expandMemberPath(path, spec.name, several));
  return {
    spec,
    member: spec.name,
    dataDir: resolvePath(dataDir),
    ...(walDir === undefined ? {} : { walDir: resolvePath(walDir) }),
  };
}

/** Replaces `{name}` in a path with the member's name. A path without it gets the suffix `-<name>` if there are `several` members. */
export function expandMemberPath(path: string, name: string, several: boolean): string {
  const file = fileName(name);
  if (path.includes(NAME_PLACEHOLDER)) return path.replaceAll(NAME_PLACEHOLDER, file);
  // The trailing slashes are removed before the suffix is added.
  return several ? `${path.replace(/(?<!\/)\/+$/, '')}-${file}` : path;
}

/** Finds this member in the initial cluster. As in etcdctl, its advertised peer URLs must match the URLs listed there for its name. */
function ownMember(initialCluster: readonly MemberSpec[], options: MemberOptions): MemberSpec {
  const own = initialCluster.find((member) => member.name === options.name);
  if (own === undefined) {
    const names = initialCluster.map(({ name }) => name).join(', ');
    throw new EtcdOpsError('USAGE', {
      message: {
        en: `The member '${options.name}' is not in --initial-cluster, which lists ${names}`,
        zh: `--initial-cluster 中没有成员 '${options.name}'，只有 ${names}`,
      },
      remedy: {
        en: 'Make --name match an entry of --initial-cluster, for example: --name m1 --initial-cluster m1=http://10.0.0.1:2380',
        zh: '请让 --name 与 --initial-cluster 一致：--name m1 --initial-cluster m1=http://10.0.0.1:2380',
      },
    });
  }
  if (options.initialAdvertisePeerUrls === undefined) return own;
  const [advertised] = checkMemberSpecs([{ name: own.name, peerUrls: options.initialAdvertisePeerUrls }]);
  if (own.peerUrls.join() === advertised!.peerUrls.join()) return own;
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `--initial-cluster lists ${own.peerUrls.join(' ')} for ${own.name}, but --initial-advertise-peer-urls is ${advertised!.peerUrls.join(' ')}`,
      zh: `--initial-cluster 中 ${own.name} 的地址是 ${own.peerUrls.join(' ')}，而 --initial-advertise-peer-urls 是 ${advertised!.peerUrls.join(' ')}`,
    },
    remedy: { en: 'Use the same URLs in both flags.', zh: '请在两处填写相同的 URL。' },
  });
}
