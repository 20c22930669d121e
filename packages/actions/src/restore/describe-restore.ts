import {
  usersOf,
  writtenLeases,
  type BuiltReport,
  type SafeBump,
  sendWarnings,
  type Warning,
  type WarningId,
} from '@etcd-ops/core';
import type { AppliedRestore } from './apply-restore.ts';
import type { MemberPlan } from './member-directories.ts';
import type { PlannedRestore } from './plan-restore.ts';
import type { RestorePlanDocument, RestoreResultDocument, warningsAndNotesShape } from './restore-result.ts';
import type { ForecastRestore } from './forecast-restore.ts';

export function describeRestorePlan(planned: ForecastRestore, members: MemberPlan['members']): RestorePlanDocument {
  const { plan, origin, freshness, beforeDelete, bumped, safeBump } = planned;
  return {
    cluster: plan.cluster,
    origin,
    timeline: plan.timeline,
    revision: plan.revision,
    latestObserved: isoTime(plan.latestObservedMs),
    freshness,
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
    ...describeWarnings(plan.warnings),
  };
}

/** Converts a restore report to JSON, with IDs in hexadecimal. If no plan is given, the fields that come from the plan are omitted. */
export function describeRestore(
  report: BuiltReport & Partial<AppliedRestore>,
  planned?: Pick<PlannedRestore, 'origin' | 'freshness' | 'beforeDelete' | 'changes'>,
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
    ...describeWarnings(report.warnings),
    origin: planned?.origin,
    freshness: planned?.freshness,
    beforeDelete: planned?.beforeDelete,
  };
}

/**
 * The warnings that the JSON output lists under `notes` instead of `warnings`. They also occur in healthy restores, and scripts may treat
 * any entry of `warnings` as a failure.
 */
const NOTES: readonly WarningId[] = [
  'backlogIncluded',
  'raftTermFalls',
  'writerUnreachable',
  'writerSilent',
  'writerWithoutEtcd',
  'encryptionKeysUnchecked',
  'encryptionKeysUnread',
  'kubernetesSearchFailed',
];

export function isNote({ id }: Warning): boolean {
  return NOTES.includes(id);
}

/** Returns the JSON fields for the warnings of a plan or a result. */
export function describeWarnings(all: readonly Warning[]) {
  const [warnings, notes] = [all.filter((one) => !isNote(one)), all.filter(isNote)];
  return {
    ...sendWarnings([...warnings, ...notes]),
    warnings: warnings.map(String),
    ...(notes.length > 0 && { notes: notes.map(String) }),
  } satisfies Pick<RestorePlanDocument, keyof typeof warningsAndNotesShape>;
}

function describeSafeBump({ highestCapturedMs, ...rest }: SafeBump): RestorePlanDocument['safeBump'] {
  return { ...rest, rateIsAssumed: true, highestCapturedTime: isoTime(highestCapturedMs) };
}

function isoTime(timeMs: number | undefined): string | undefined {
  return timeMs === undefined ? undefined : new Date(timeMs).toISOString();
}
