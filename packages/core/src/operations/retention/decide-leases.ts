import type { DeltaEntry, FullEntry, LeaseEntry, TimelineInventory } from '../../repository/inventory.ts';
import { foldsIn } from '../../repository/planning/planned-leases.ts';
import type { ObjectDecision, RetentionCode } from './retention-decision.ts';

export interface LeaseContext {
  nowMs: number;
  orphanGraceMs: number;
  isKept: (entry: FullEntry | DeltaEntry) => boolean;
}

/**
 * Decides which lease objects of a timeline are kept. One is kept if it is younger than `orphanGraceMs`, if a kept backup ends at its
 * revision, or if it is newer than all backups. A lease object that was merged into a delta is deleted together with the other inputs of
 * that merge.
 */
export function decideLeases(timeline: TimelineInventory, context: LeaseContext): ObjectDecision[] {
  const { leases = [], fulls, deltas } = timeline;
  if (leases.length === 0) return [];
  const keptDeltas = deltas.filter(context.isKept);
  const keptEndRevisions = new Set([
    ...keptDeltas.map(({ last }) => last),
    ...fulls.filter(context.isKept).map((full) => full.revision),
  ]);
  const newestRevision = [...fulls.map(({ revision }) => revision), ...deltas.map(({ last }) => last)].reduce(
    (left, right) => Math.max(left, right),
    0,
  );
  const mergedIntoDeltas = new Set(foldedLeases(leases, keptDeltas));
  const decide = (entry: LeaseEntry): { remove: boolean; code: RetentionCode; reason: string } => {
    if (context.nowMs - entry.modifiedAtMs < context.orphanGraceMs) {
      return { remove: false, code: 'young', reason: 'it is young' };
    }
    if (keptEndRevisions.has(entry.revision)) return { remove: false, code: 'needed', reason: 'what it follows stays' };
    if (mergedIntoDeltas.has(entry)) {
      return { remove: true, code: 'superseded', reason: 'a larger delta holds the same records' };
    }
    if (entry.revision > newestRevision) {
      return { remove: false, code: 'unrecorded', reason: 'nothing newer replaces it yet' };
    }
    return { remove: true, code: 'unneeded', reason: 'no kept full needs it' };
  };
  return leases.map((entry) => {
    const { remove, code, reason } = decide(entry);
    return { decision: { keys: [entry.key], kind: 'leases' as const, bytes: entry.bytes, code, reason }, remove };
  });
}

/** Returns the lease objects whose records have already been merged into a delta. Both lists must be sorted by revision. */
function foldedLeases(leases: readonly LeaseEntry[], deltas: readonly DeltaEntry[]): LeaseEntry[] {
  let next = 0;
  let reach = 0;
  return leases.filter((entry) => {
    for (; next < deltas.length && deltas[next]!.first <= entry.revision; next++) {
      reach = Math.max(reach, deltas[next]!.last);
    }
    return foldsIn({ first: 0, last: reach }, entry);
  });
}
