import { EtcdOpsError } from '@etcd-ops/core';
import { isRelativeTime } from '@etcd-ops/texts/parse';
import { memberList, type MemberPlan } from './member-directories.ts';
import type { PlannedRestore } from './plan-restore.ts';

/** The options that replace the user's in the restore of one member. Each is named like its field in a request. */
export type MemberRestore = {
  revision?: number;
  timeline?: number;
  snapshot?: string;
  bump?: false;
  bumpRevision?: number;
  markCompacted?: true;
  name: string;
  dataDir: string;
  walDir?: string;
  initialCluster: string;
  initialClusterToken: string;
};

/** Formats the whole command that repeats the user's restore with these options, without those that `REPLACED_OPTIONS` lists. */
export type FormatRestore = (restore: MemberRestore) => string;

/** The options that select the state, the size of the bump or the members. */
export const REPLACED_OPTIONS: readonly string[] = [
  ...'revision timeline time snapshot allowOlder beforeDelete beforeDeletePrefix beforeDeleteNamespace'.split(' '),
  ...'safeBump bumpRevision markCompacted name dataDir walDir initialAdvertisePeerUrls'.split(' '),
  ...'bump initialCluster initialClusterToken'.split(' '),
];

type Planned = Pick<PlannedRestore, 'plan' | 'wanted' | 'bumped' | 'input'>;

/**
 * Returns the commands that restore the members that this restore leaves out. They fix the revision and the bump, because new backups may
 * arrive between the restores.
 */
export function otherMemberRestores(
  planned: Planned,
  members: MemberPlan,
  format: FormatRestore,
): { name: string; command: string }[] {
  return members.initialCluster
    .filter(({ name }) => !members.members.some(({ member }) => member === name))
    .map(({ name }) => ({ name, command: format(memberRestore(name, planned, members)) }));
}

/**
 * Refuses a time such as `10m` for only some of the members, because each host would resolve it to another revision.
 * @param typedTime The time as the user typed it.
 * @throws EtcdOpsError USAGE
 */
export function refuseRelativeTime(
  typedTime: string | undefined,
  { planned, members }: { planned: Planned; members: MemberPlan },
  format: FormatRestore,
): void {
  if (typedTime === undefined || members.members.length >= members.initialCluster.length) return;
  if (!isRelativeTime(typedTime)) return;
  const commands = members.initialCluster.map(({ name }) => `\`${format(memberRestore(name, planned, members))}\``);
  throw new EtcdOpsError('USAGE', {
    message: {
      en: `The time "${typedTime}" is relative, so each member's host would resolve it to a different revision. Nothing was changed`,
      zh: `时间“${typedTime}”是相对时间，各成员的主机会得到不同的 revision。未改动任何内容`,
    },
    remedy: {
      en: `At present, it means revision ${planned.plan.revision}. Run each member's command on that member's host: ${commands.join(', ')}.`,
      zh: `它目前对应 revision ${planned.plan.revision}。请在各成员的主机上执行对应的命令：${commands.join('、')}。`,
    },
  });
}

/** Returns the options that restore the planned state for one member. */
export function memberRestore(
  name: string,
  { plan, wanted: { to }, bumped, input }: Planned,
  { members, initialCluster, token }: MemberPlan,
): MemberRestore {
  const own = members[0]!;
  const { revision, timeline } = plan;
  // Two full snapshots of the same revision may have different users and leases, so a named backup stays named.
  const state =
    to.kind === 'snapshot' ? { snapshot: to.key } : input?.kind === 'file' ? { revision } : { revision, timeline };
  const pathFor = (path: string): string => withMemberName(path, own.member, name);
  return {
    ...state,
    ...(bumped === undefined ? { bump: false } : { bumpRevision: bumped.by, markCompacted: true }),
    name,
    dataDir: pathFor(own.dataDir),
    ...(own.walDir !== undefined && { walDir: pathFor(own.walDir) }),
    initialCluster: memberList(initialCluster),
    initialClusterToken: token,
  };
}

/** Replaces the member's name in a path such as `/data/m1.etcd`. Only its last occurrence counts, and only as a whole word. */
function withMemberName(path: string, own: string, name: string): string {
  const at = path.lastIndexOf(own);
  const [before, after] = [path.slice(0, at), path.slice(at + own.length)];
  return at >= 0 && /[/._-]$/.test(before) && /^(?:$|[/._-])/.test(after) ? before + name + after : path;
}
