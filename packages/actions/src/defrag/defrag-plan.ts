import { hasNoSpace, type ClusterView, type MemberView } from './cluster-view.ts';
import { findDiskShortage, type DiskShortage } from './disk-space.ts';
import { findRisk, type MemberRisk } from './scheduled-risk.ts';

export interface DefragLimits {
  /** The minimum number of bytes in free pages for a member to be defragmented. */
  reclaimBytesMin: number;
  /** The minimum share of the database file that must be free pages for a member to be defragmented. */
  reclaimRatioMin: number;
  /** Maximum lag in raft entries of a healthy member. */
  lagEntriesMax: number;
  /** True for a run that no user has requested. It skips the members that a defragmentation could harm (`findRisk`). */
  isScheduled?: boolean;
}

/**
 * A member over its quota is defragmented only if that frees at least this many bytes. Otherwise the NOSPACE alarm would return at once.
 */
export const NOSPACE_RECLAIM_BYTES_MIN = 1024 * 1024;

export type DefragStep =
  | { kind: 'finished'; left: LeftAlone[] }
  | { kind: 'no-room'; skipped: DiskShortage[] }
  | { kind: 'risky'; skipped: MemberRisk[] }
  | { kind: 'refuse'; reasons: string[]; isFull?: boolean }
  | { kind: 'defragment'; member: MemberView; reclaimBytes: number }
  | { kind: 'move-leader'; from: MemberView; to: MemberView };

export interface LeftAlone {
  member: MemberView;
  reason: string;
}

/**
 * Chooses the next step from a fresh view of the cluster. Followers are defragmented first, and the leader last. If there is another voting
 * member, leadership is transferred before the leader is defragmented. Nothing is done while any member is unhealthy.
 */
export function nextDefragStep(view: ClusterView, done: ReadonlySet<bigint>, limits: DefragLimits): DefragStep {
  const problems = healthProblems(view, limits.lagEntriesMax);
  if (problems.length > 0) return { kind: 'refuse', reasons: problems };

  const isFull = hasNoSpace(view);
  const remaining = view.members.filter((member) => !done.has(member.id));
  // `fragmented` members are worth defragmenting. They are `eligible` if their disk and their version allow it too.
  const fragmented = remaining.filter((member) => skipReason(member, isFull, limits) === undefined);
  const riskOf = (member: MemberView) => (limits.isScheduled === true ? findRisk(member) : undefined);
  const eligible = fragmented.filter((member) => (findDiskShortage(member, view) ?? riskOf(member)) === undefined);
  if (eligible.length === 0) {
    // Nothing can be defragmented. Report why: too little disk space, a risk, or a full cluster with nothing to free.
    const shortages = fragmented.flatMap((member) => findDiskShortage(member, view) ?? []);
    const risks = fragmented.flatMap((member) => (findDiskShortage(member, view) ? [] : (riskOf(member) ?? [])));
    if (risks.length > 0) {
      return { kind: 'risky', skipped: [...shortages.map((one) => ({ kind: 'no-room' as const, ...one })), ...risks] };
    }
    if (shortages.length > 0) return { kind: 'no-room', skipped: shortages };
    if (isFull && done.size === 0) return { kind: 'refuse', reasons: [noSpaceReason(view)], isFull };
    return {
      kind: 'finished',
      left: remaining.map((member) => ({ member, reason: skipReason(member, isFull, limits) ?? '' })),
    };
  }
  const follower = eligible.find((member) => member.status?.isLeader === false);
  if (follower !== undefined) return { kind: 'defragment', member: follower, reclaimBytes: reclaimableBytes(follower) };
  const leader = eligible[0]!;
  const nextLeader = chooseNextLeader(view, leader);
  if (nextLeader !== undefined) return { kind: 'move-leader', from: leader, to: nextLeader };
  return { kind: 'defragment', member: leader, reclaimBytes: reclaimableBytes(leader) };
}

/** Returns the reasons why no member may be taken offline now. The list is empty if all members are healthy. */
export function healthProblems(view: ClusterView, lagEntriesMax: number): string[] {
  const problems = view.difference === undefined ? [] : [`the members hold different data (${view.difference})`];
  for (const { memberId, kind } of view.alarms) {
    // NOSPACE is no obstacle, here and in a member's errors below, because defragmenting is its cure.
    if (kind !== 'NOSPACE' && kind !== 'NONE') {
      problems.push(`member ${memberId.toString(16)} has raised the alarm ${kind}`);
    }
  }
  const reportedLeaderIds = new Set(
    view.members.flatMap(({ status }) => (status === undefined ? [] : [status.leaderId])),
  );
  const leader = view.members.find(({ status }) => status?.isLeader === true);
  if (reportedLeaderIds.size > 1) problems.push('the members do not agree on the leader');
  if (reportedLeaderIds.has(0n)) problems.push('a member has no leader');
  for (const member of view.members) {
    const { status, failure } = member;
    if (status === undefined || failure !== undefined) {
      problems.push(`${shown(member)} is not healthy: ${failure ?? 'no answer'}`);
      continue;
    }
    const complaints = status.errors.filter((error) => !error.includes('NOSPACE'));
    if (complaints.length > 0) problems.push(`${shown(member)} reports: ${complaints.join('; ')}`);
    const behind = (leader?.status?.raftIndex ?? status.raftIndex) - status.raftAppliedIndex;
    if (behind > BigInt(lagEntriesMax)) problems.push(`${shown(member)} is ${behind} raft entries behind`);
  }
  return problems;
}

/** Returns the number of bytes in free pages of the member's database file. */
export function reclaimableBytes({ status }: Partial<Pick<MemberView, 'status'>>): number {
  return status === undefined ? 0 : Math.max(0, status.dbBytes - status.dbInUseBytes);
}

export function shown({ id, name, endpoint }: MemberView): string {
  return [name === '' ? `member ${id.toString(16)}` : name, ...(endpoint === undefined ? [] : [`at ${endpoint}`])].join(
    ' ',
  );
}

/** Returns why a member is skipped, or undefined if a defragmentation would free enough space. */
function skipReason(member: MemberView, isFull: boolean, limits: DefragLimits): string | undefined {
  const bytes = reclaimableBytes(member);
  const bytesMin = isFull ? Math.min(NOSPACE_RECLAIM_BYTES_MIN, limits.reclaimBytesMin) : limits.reclaimBytesMin;
  if (bytes < bytesMin) return `would gain ${bytes} bytes, less than the minimum of ${bytesMin}`;
  const ratio = bytes / (member.status?.dbBytes ?? bytes);
  // A full cluster needs every byte, so the minimum ratio does not apply to it.
  if (!isFull && ratio < limits.reclaimRatioMin) {
    return `would gain ${(ratio * 100).toFixed(1)} % of its file, less than the minimum of ${(limits.reclaimRatioMin * 100).toFixed(1)} %`;
  }
  return undefined;
}

/** Returns the best candidate for leadership, which is the voter that has applied the most entries. */
function chooseNextLeader(view: ClusterView, leader: MemberView): MemberView | undefined {
  const applied = (member: MemberView): bigint => member.status?.raftAppliedIndex ?? 0n;
  return view.members
    .filter((member) => member.id !== leader.id && !member.isLearner && member.status?.isLearner !== true)
    .toSorted((left, right) => (applied(left) === applied(right) ? 0 : applied(left) > applied(right) ? -1 : 1))[0];
}

function noSpaceReason(view: ClusterView): string {
  const files = view.members.map(
    (member) => `${shown(member)}: ${reclaimableBytes(member)} of ${member.status?.dbBytes ?? 0} bytes are free`,
  );
  return (
    'the NOSPACE alarm is active, but defragmenting would gain nothing, because the database files are full of live data and uncompacted history ' +
    `(${files.join('; ')}): compact the history or delete keys first, or increase the quota`
  );
}
