import { DeltaCoverage } from '../../repository/planning/coverage.ts';
import type { FullManifest } from '../../repository/full-manifest.ts';
import { isOfCluster } from '../../repository/full-of-cluster.ts';
import type { DeltaEntry } from '../../repository/inventory.ts';

/** A range of revisions, from `from` to `to` inclusive, that deltas cover without a gap. */
export interface RevisionSpan {
  from: number;
  to: number;
}

/** The parts of one timeline that `edgeSpans` needs. */
export interface EdgeTimeline {
  fulls: readonly { revision: number; manifest: Pick<FullManifest, 'cause'> }[];
  /** The deltas, sorted by their first revision. */
  deltas: readonly DeltaEntry[];
}

/**
 * Returns the revision ranges for the edge proof. The ranges contain every revision in the deltas after `settledTo`, up to the snapshot's
 * revision. There is more than one range only if the deltas have gaps.
 *
 * `settledTo` is the last revision for which earlier edge proofs have a result. If it is 0, the ranges begin after the previous snapshot
 * that was taken from etcd. Snapshots that etcd-ops built from deltas are skipped in that search, because they cannot confirm that those
 * deltas are correct.
 */
export function edgeSpans(timeline: EdgeTimeline, full: { revision: number }, settledTo: number): RevisionSpan[] {
  const previousFullRevision = timeline.fulls.reduce(
    (most, other) => (other.revision < full.revision && isOfCluster(other) ? Math.max(most, other.revision) : most),
    0,
  );
  const after = settledTo > 0 ? settledTo : previousFullRevision;
  return new DeltaCoverage(timeline.deltas).runs
    .map(({ from, to }) => ({ from: Math.max(from, after + 1), to: Math.min(to, full.revision) }))
    .filter(({ from, to }) => from <= to);
}
