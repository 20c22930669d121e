import { resolve } from 'node:path';
import {
  checkMemberSpecs,
  EtcdOpsError,
  parseInitialCluster,
  type MemberSpec,
  type RestoreMember,
} from '@etcd-ops/core';
import { fileName } from '../start-files/member-file-name.ts';

/** etcd's documentation advises against more than seven members: they make a cluster slower, not safer. */
const ALL_MEMBERS_MAX = 7;
const NAME_PLACE = '{name}';

export interface MemberOptions {
  /** Default as in etcdctl: `<name>.etcd`. */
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
    throw usage(
      '--initial-advertise-peer-urls belongs to one member, but --all-members restores all of them',
      'Omit it.',
    );
  }
  if (initialCluster.length > ALL_MEMBERS_MAX) {
    throw usage(
      `--initial-cluster names ${initialCluster.length} members, and --all-members makes at most ${ALL_MEMBERS_MAX}`,
      'Restore the members one by one with --name.',
    );
  }
  const members = initialCluster.map((spec) => memberAt(spec, options, { several: true }));
  refuseShared(members);
  return { initialCluster, token, members };
}

function refuseShared(members: MemberPlan['members']): void {
  for (const [index, { dataDir, member }] of members.entries()) {
    const other = members.slice(0, index).find((one) => one.dataDir === dataDir);
    if (other === undefined) continue;
    throw usage(
      `The members ${other.member} and ${member} would share the directory ${dataDir}`,
      'Restore them one by one, each with --name and its own --data-dir.',
    );
  }
}

function memberAt(
  spec: MemberSpec,
  { dataDir = `${NAME_PLACE}.etcd`, walDir }: MemberOptions,
  { several }: { several: boolean },
): MemberPlan['members'][number] {
  const place = (path: string): string => resolve(placeFor(path, spec.name, several));
  return {
    spec,
    member: spec.name,
    dataDir: place(dataDir),
    ...(walDir === undefined ? {} : { walDir: place(walDir) }),
  };
}

/** Returns the directory of a member: {name} in the path is replaced; without it, several members get the path with their names behind. */
export function placeFor(path: string, name: string, several: boolean): string {
  const file = fileName(name);
  if (path.includes(NAME_PLACE)) return path.replaceAll(NAME_PLACE, file);
  return several ? `${path.replace(/\/+$/, '')}-${file}` : path;
}

/** Applies etcdctl's rule: the URLs that a member advertises must be those of its name in the initial cluster. */
function ownMember(initialCluster: readonly MemberSpec[], options: MemberOptions): MemberSpec {
  const own = initialCluster.find((member) => member.name === options.name);
  if (own === undefined) {
    const names = initialCluster.map(({ name }) => name).join(', ');
    throw usage(
      `The member '${options.name}' is not in --initial-cluster, which names ${names}`,
      'Give --name and --initial-cluster that fit together: --name m1 --initial-cluster m1=http://10.0.0.1:2380',
    );
  }
  if (options.initialAdvertisePeerUrls === undefined) return own;
  const [advertised] = checkMemberSpecs([{ name: own.name, peerUrls: options.initialAdvertisePeerUrls }]);
  if (own.peerUrls.join() === advertised!.peerUrls.join()) return own;
  throw usage(
    `--initial-cluster names ${own.peerUrls.join(' ')} for ${own.name}, but --initial-advertise-peer-urls says ${advertised!.peerUrls.join(' ')}`,
    'Give the same URLs in both.',
  );
}

function usage(message: string, remedy: string): EtcdOpsError {
  return new EtcdOpsError('USAGE', { message, remedy });
}
