/** A point in time that a user wants to keep restorable. */
export interface PinnedPoint {
  timeline: number;
  revision: number;
  /** The full snapshot from which the revision was restorable when it was pinned. */
  full: string;
}

export interface ProvenState {
  record: { full: string };
  provenTo: number;
}

export interface RetentionOptions {
  /** Milliseconds since the epoch. */
  nowMs: number;
  /**
   * The grace period before leftover objects are deleted. Incomplete full snapshots and unusable deltas are deleted only when they are this
   * old. Small deltas that were merged into a larger delta are deleted only when the larger delta is this old.
   */
  orphanGraceMs: number;
  /**
   * The states that passed a test restore, most recently tested first. Retention keeps the first of these states whose full snapshot still
   * exists.
   */
  proven?: readonly ProvenState[];
  /** The pins that have not expired. */
  pins?: readonly PinnedPoint[];
  /** The objects that are under an object lock, each with a description of the lock. Their deletion is not attempted. */
  locked?: ReadonlyMap<string, string>;
}
