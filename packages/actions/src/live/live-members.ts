import type { EtcdAccess } from '@etcd-ops/etcd-client';
import type { Language } from '@etcd-ops/texts';
import {
  assessCluster,
  describeAdvice,
  readMembers,
  summarizeMember,
  type AssessedMember,
  type Assessment,
} from '@etcd-ops/health/members';
import { describeProblem, judgeCluster, lowestQuota } from '@etcd-ops/health';
import type { ClusterMember, LiveMembers } from './schemas/live-admin.ts';

/**
 * Reads the members' health for the console. The page polls every few seconds, so two costly checks are skipped: comparing the members'
 * HashKV, and finding out what each side of a split brain has written (`split: 'sides'`).
 */
export async function liveMembers(access: EtcdAccess, flags: readonly string[]): Promise<LiveMembers> {
  return describeMembers(assessCluster(await readMembers(access, { hash: 'never', split: 'sides' })), flags);
}

/** Converts a health assessment for the console's members page. `flags` are added to the suggested commands. */
export function describeMembers(cluster: Assessment, flags: readonly string[] = []): LiveMembers {
  const isUnasked = ({ endpoint, state }: AssessedMember): boolean => endpoint === undefined && state === 'unreachable';
  const { problems } = judgeCluster({ members: cluster }, { nowMs: cluster.facts.atMs });
  const inWords = (language: Language) => problems.map((one) => describeProblem(one, { language, flags: () => flags }));
  return {
    problems: { en: inWords('en'), zh: inWords('zh') },
    members: cluster.members.filter((member) => !isUnasked(member)).map(describeMember),
    unasked: cluster.members.filter(isUnasked).map(({ word }) => word),
    alarms: cluster.alarms,
    advice: cluster.advice.map((advice) => ({ problem: advice.problem, ...describeAdvice(advice, flags) })),
    ...lowestQuota(cluster),
  };
}

function describeMember(member: AssessedMember): ClusterMember {
  const { status, isLearner } = member;
  return { ...summarizeMember(member), answers: status !== undefined, isLeader: status?.isLeader === true, isLearner };
}
