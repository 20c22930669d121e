import { type Inventory, type RestorePlan, Warning } from '@etcd-ops/core';
import type { FormatOptions } from './member-warnings.ts';
import type { PlannedRestore } from './plan-restore.ts';

/** A file does not show how far its cluster went, so it gets a bump that 1,000 writes a second need 11 days to reach. */
export const FILE_BUMP = 1_000_000_000;

/**
 * Warns of a restore into the past that keeps its revision. A client resumes its watch at the revision that it saw last, and etcd
 * waits for a future revision without an error.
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
