import { type Inventory, type RestorePlan, Warning } from '@etcd-ops/core';
import type { FormatOptions } from './member-warnings.ts';
import type { PlannedRestore } from './plan-restore.ts';

/**
 * The revision bump for a snapshot file. It is large, because the file does not show which revision the cluster reached later. At 1,000
 * writes per second, a cluster needs 11 days for this many revisions.
 */
export const FILE_BUMP = 1_000_000_000;

/**
 * Warns when an earlier state is restored without a revision bump. A client resumes its watch at the last revision that it saw, and for the
 * restored etcd that revision is in the future. etcd waits for it without returning an error, so the client misses changes.
 */
export function staleWatchesWarning(
  { plan, captured, bumped }: PlannedRestore,
  format: FormatOptions,
): Warning | undefined {
  if (bumped !== undefined || (captured !== undefined && isNewestState(plan, captured))) {
    return undefined;
  }
  const bump = captured === undefined ? { bumpRevision: FILE_BUMP, markCompacted: true } : { safeBump: true };
  return new Warning('staleWatches', { flags: format(bump) });
}

export function isNewestState(plan: RestorePlan, { timelines }: Inventory): boolean {
  return timelines.every(({ timeline, fulls, deltas }) => {
    const ends = [...fulls.map(({ revision }) => revision), ...deltas.map(({ last }) => last)];
    return timeline < plan.timeline || ends.every((end) => timeline === plan.timeline && end <= plan.revision);
  });
}
