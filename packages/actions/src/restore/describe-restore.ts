import { usersOf, writtenLeases, type BuiltReport, type RestoreAroundReport, type SafeBump } from '@etcd-ops/core';
import type { MemberPlan } from './member-directories.ts';
import type { PlannedRestore } from './plan-restore.ts';
import type { RestorePlanDocument, RestoreResultDocument } from './restore-result.ts';
import type { ForecastRestore } from './forecast-restore.ts';

/** Converts a restore plan to its JSON document. */
export function describeRestorePlan(planned: ForecastRestore, members: MemberPlan['members']): RestorePlanDocument {
  const { plan, origin, beforeDelete, bumped, safeBump } = planned;
  return {
    cluster: plan.cluster,
    origin,
    timeline: plan.timeline,
    revision: plan.revision,
    latestObserved: isoTime(plan.latestObservedMs),
    full: plan.full.key,
    cutFull: plan.cutFull,
    deltas: plan.deltas.map(({ key }) => key),
    bytesToFetch: plan.bytesToFetch,
    expectedDbBytes: plan.expectedDbBytes,
    database: planned.database,
    users: usersOf(plan.full.manifest),
    beforeDelete,
    bumped,
    safeBump: safeBump && describeSafeBump(safeBump),
    members: members.map(({ member, dataDir, walDir }) => ({ name: member, dataDir, walDir })),
    warnings: plan.warnings.map(String),
  };
}

/** Returns the report for JSON, with ids in hex. Without the plan, the document lacks what only the plan knows. */
export function describeRestore(
  report: BuiltReport & Partial<RestoreAroundReport>,
  planned?: Pick<PlannedRestore, 'origin' | 'beforeDelete' | 'changes'>,
): RestoreResultDocument {
  const { plan: _, safeBump, latestObservedMs, ...rest } = report;
  const leases = writtenLeases(report.leases, planned?.changes.leases);
  return {
    ...rest,
    latestObserved: isoTime(latestObservedMs),
    safeBump: safeBump && describeSafeBump(safeBump),
    clusterId: report.clusterId.toString(16),
    members: report.members.map((member) => ({ ...member, id: member.id.toString(16) })),
    leases: { ...leases, unknown: leases.unknown.map((id) => BigInt.asUintN(64, id).toString(16)) },
    warnings: report.warnings.map(String),
    origin: planned?.origin,
    beforeDelete: planned?.beforeDelete,
  };
}

function describeSafeBump({ highestCapturedMs, ...rest }: SafeBump): RestorePlanDocument['safeBump'] {
  return { ...rest, highestCapturedTime: isoTime(highestCapturedMs) };
}

function isoTime(timeMs: number | undefined): string | undefined {
  return timeMs === undefined ? undefined : new Date(timeMs).toISOString();
}
