import { planSafeBump, type Inventory, type RestorePlan, type SafeBump } from '@etcd-ops/core';
import type { StateChanges } from './restore-changes.ts';

/** The revision bump of a restore. `safeBump` has the calculation, unless the user has specified the bump. */
export interface RevisionBump {
  bumped: { by: number; revision: number } | undefined;
  safeBump: SafeBump | undefined;
}

/** What a bump is computed from. */
export interface BumpInput {
  plan: Pick<RestorePlan, 'revision' | 'full'>;
  changes: Pick<StateChanges, 'safeBump' | 'bumpRevision'>;
  /** All captured backups, which show the highest revision that the cluster reached. It is absent for a snapshot file. */
  captured?: Inventory | undefined;
  /** The highest revision that is known from elsewhere, such as a running member or the data that is being replaced. */
  highestSeen?: number | undefined;
}

/**
 * Computes the revision bump of a restore. This is the only place that does so.
 * @param nowMs The current time, if this restore writes the directories of all members. Members that are restored separately, or through a
 * snapshot file, must arrive at the same revision, so their bump cannot depend on the clock.
 */
export function planBump(
  { plan, changes, captured, highestSeen = 0 }: BumpInput,
  nowMs: number | undefined,
): RevisionBump {
  const { revision, full } = plan;
  // A file may be newer than the revision that is restored from it, and its modification time is the only time that it has.
  const seen = {
    revision: Math.max(highestSeen, full.revision),
    timeMs: captured === undefined ? full.modifiedAtMs : undefined,
  };
  const safeBump = changes.safeBump ? planSafeBump(captured, { revision, seen, nowMs }) : undefined;
  const by = safeBump?.by ?? changes.bumpRevision;
  return { safeBump, bumped: by === undefined ? undefined : { by, revision: revision + by } };
}

/** The members whose directories a restore writes, and all members of the new cluster. It is `file` for a snapshot file. */
export type BumpDestination = { dataDirs: readonly unknown[]; initialCluster: readonly unknown[] } | 'file';

/** Returns the plan with the bump that is right for its destination at this time. */
export function withBumpFor<Planned extends BumpInput & RevisionBump>(
  planned: Planned,
  destination: BumpDestination,
): Planned {
  const isWhole = destination !== 'file' && destination.dataDirs.length >= destination.initialCluster.length;
  return { ...planned, ...planBump(planned, isWhole ? Date.now() : undefined) };
}
