import { DeltaCoverage } from '../../repository/coverage.ts';
import type { FullManifest } from '../../repository/full-manifest.ts';
import { isOfCluster } from '../../repository/full-origin.ts';
import type { DeltaEntry } from '../../repository/inventory.ts';

/** Revisions `from` to `to`, both inclusive, that the deltas of a timeline cover without a gap. */
export interface RevisionSpan {
  from: number;
  to: number;
}

/** The facts about a timeline that `edgeSpans` needs. */
export interface EdgeTimeline {
  fulls: readonly { revision: number; manifest: Pick<FullManifest, 'cause'> }[];
  /** By ascending first revision. */
  deltas: readonly DeltaEntry[];
}

/**
 * Returns the revision spans for an edge proof, which compares a full snapshot with the deltas before it. They cover everything that deltas
 * contain up to the full's revision and that no earlier edge proof settled. This includes revisions that no delta contained yet when the
 * previous full was proved. Between two spans there is a gap.
 *
 * If no edge was settled, the spans begin after the last full that came from the cluster: a full made from these deltas is not compared
 * with them. `settledTo`: end of the revisions settled by earlier edges, 0 for none.
 */
export function edgeSpans(timeline: EdgeTimeline, full: { revision: number }, settledTo: number): RevisionSpan[] {
  const before = timeline.fulls.reduce(
    (most, other) => (other.revision < full.revision && isOfCluster(other) ? Math.max(most, other.revision) : most),
    0,
  );
  const after = settledTo > 0 ? settledTo : before;
  return new DeltaCoverage(timeline.deltas).runs
    .map(({ from, to }) => ({ from: Math.max(from, after + 1), to: Math.min(to, full.revision) }))
    .filter(({ from, to }) => from <= to);
}
