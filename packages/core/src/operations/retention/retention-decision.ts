/**
 * The reason why retention keeps or removes an object. The set is fixed, so that it can label a metric.
 *
 * Kept:
 * - `newest`, `proven`: it belongs to the newest chain, or to the last one that was verified.
 * - `pinned`, `rule`, `window`: a pin, a rule of the policy, or the point-in-time window needs it.
 * - `host-files`: the newest files of a host are stored with this full snapshot.
 * - `needed`: a kept backup needs this delta or lease object.
 * - `young`: it is still within the grace period for orphans.
 * - `unrecorded`: no newer backup covers its revisions yet.
 * - `locked`, `damaged`: it is under an object lock, or it is unusable and left for an operator.
 * - `later`: it has nothing from before a cutoff.
 *
 * Removed:
 * - `before`: it has data from before a cutoff.
 * - `beyond-policy`: no rule keeps this full snapshot.
 * - `unneeded`: no kept full snapshot needs it.
 * - `superseded`: a merged delta has the same content.
 * - `stranded`: a gap separates this delta from the full snapshots before it.
 * - `orphan`: it is part of an incomplete or deleted full snapshot.
 */
export type RetentionCode =
  | 'newest'
  | 'proven'
  | 'pinned'
  | 'rule'
  | 'window'
  | 'host-files'
  | 'needed'
  | 'young'
  | 'locked'
  | 'unrecorded'
  | 'damaged'
  | 'later'
  | 'before'
  | 'beyond-policy'
  | 'unneeded'
  | 'superseded'
  | 'stranded'
  | 'orphan';

export interface RetentionDecision {
  /** The keys in the order of deletion. The manifest of a full snapshot comes before its data. */
  keys: string[];
  kind: 'full' | 'delta' | 'leases' | 'summary' | 'orphan' | 'damaged';
  bytes: number;
  code: RetentionCode;
  /** The reason in words, which is shown to users. */
  reason: string;
}

/** The decision about a full snapshot or a delta. */
export interface ObjectDecision {
  decision: RetentionDecision;
  remove: boolean;
}

export interface RetentionPlan {
  keep: RetentionDecision[];
  /** The objects to delete, in the order in which they must be deleted. `removeObjects` gives the reason for this order. */
  remove: RetentionDecision[];
}
