import type { Revision } from '../../formats/rows/revision.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import { DeltaCoverage, lowestRevision } from '../../repository/planning/coverage.ts';
import type { DeltaEntry, FullEntry, TimelineInventory } from '../../repository/inventory.ts';

/** A full snapshot or delta from which the changes with `after` < revision <= `to` are read. */
export type HistoryStep = { after: Revision; to: Revision } & (
  | { kind: 'full'; entry: FullEntry }
  | { kind: 'delta'; entry: DeltaEntry }
);

/**
 * Plans which backups to read for the history of keys between two revisions, oldest first. Deltas are used wherever they have the
 * revisions, and full snapshots for the remaining revisions. A full snapshot has every change above its compact revision. From before that
 * revision, it has only the latest version of each key that still existed.
 */
export function planHistory(
  { fulls, deltas }: Pick<TimelineInventory, 'fulls' | 'deltas'>,
  { after = 0, to = Infinity }: { after?: Revision | undefined; to?: Revision | undefined },
): HistoryStep[] {
  const coverage = new DeltaCoverage(deltas);
  const steps: HistoryStep[] = [];
  let coveredTo = after;
  while (coveredTo < to) {
    // Use deltas for as long as they continue without a gap.
    const deltasEnd = Math.min(to, coverage.reachFrom(coveredTo));
    for (const entry of chooseDeltas(deltas, coveredTo, deltasEnd) ?? []) {
      steps.push({ kind: 'delta', entry, after: coveredTo, to: Math.min(entry.last, deltasEnd) });
      coveredTo = Math.min(entry.last, deltasEnd);
    }
    if (coveredTo >= to) break;
    // Bridge the gap up to the next delta with a full snapshot. Without one, those revisions are skipped.
    const gapEnd = (deltas.find(({ first }) => first > coveredTo)?.first ?? Infinity) - 1;
    const full = nextFull(fulls, coveredTo);
    if (full === undefined && gapEnd === Infinity) break;
    const last = Math.min(full?.revision ?? Infinity, gapEnd, to);
    if (full !== undefined) steps.push({ kind: 'full', entry: full, after: coveredTo, to: last });
    coveredTo = last;
  }
  return steps;
}

/** Returns the full snapshot whose revision history goes back furthest. Only snapshots with a revision after `reached` are considered. */
function nextFull(fulls: readonly FullEntry[], reached: Revision): FullEntry | undefined {
  const further = fulls.filter(({ revision }) => revision > reached);
  return further.toSorted((left, right) => lowestRevision(left) - lowestRevision(right))[0];
}

/** Returns only the objects that are needed for the state at a revision: the nearest full snapshot, and the deltas after it. */
export function chainTo(timeline: TimelineInventory, revision: Revision): TimelineInventory {
  const full = timeline.fulls.findLast((one) => one.revision <= revision) ?? timeline.fulls[0];
  if (full === undefined) return timeline;
  return { ...timeline, fulls: [full], deltas: timeline.deltas.filter(({ last }) => last > full.revision) };
}
