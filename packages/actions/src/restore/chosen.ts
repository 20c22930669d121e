import type { BackupFreshness, RestoreChosen } from '@etcd-ops/bus';
import type { DatabaseOutcome, RestorePlan, SafeBump } from '@etcd-ops/core';
import type { BeforeDelete } from '@etcd-ops/undo/deletions';

/** Returns the fields of a `PlanAnswer` that say which state is restored, and from which objects. */
export function summarizePlan({
  cluster,
  timeline,
  revision,
  full,
  cutFull,
  deltas,
  bytesToFetch,
  expectedDbBytes,
}: RestorePlan) {
  return {
    cluster,
    timeline,
    revision,
    full: full.key,
    cutFull,
    deltas: deltas.map(({ key }) => key),
    bytesToFetch,
    expectedDbBytes,
  };
}

/**
 * Returns the fields of a restore's result that the user did not specify, but that were computed during planning. Examples are the revision
 * that `--before-delete` resolved to, and the size of the revision bump.
 */
export function describeChosen({
  latestObservedMs,
  beforeDelete,
  bumped,
  safeBump,
  database,
  freshness,
}: {
  freshness?: BackupFreshness | undefined;
  database?: DatabaseOutcome | undefined;
  latestObservedMs?: number | undefined;
  beforeDelete?: BeforeDelete | undefined;
  bumped?: { by: number; revision: number } | undefined;
  safeBump?: SafeBump | undefined;
}) {
  return {
    ...(latestObservedMs === undefined ? {} : { latestObserved: new Date(latestObservedMs).toISOString() }),
    ...(freshness === undefined ? {} : { freshness }),
    ...(beforeDelete === undefined ? {} : { beforeDelete }),
    ...(database === undefined ? {} : { database }),
    ...(bumped === undefined ? {} : { bumped }),
    ...(safeBump === undefined ? {} : { safeBump: describeSafeBump(safeBump) }),
  } satisfies RestoreChosen;
}

function describeSafeBump(bump: SafeBump) {
  const { highestCaptured, highestCapturedMs, ratePerSecond, lagMs, explanation } = bump;
  return {
    highestCaptured,
    ...(highestCapturedMs === undefined ? {} : { highestCapturedTime: new Date(highestCapturedMs).toISOString() }),
    ratePerSecond,
    rateIsAssumed: true,
    lagMs,
    explanation,
  };
}
