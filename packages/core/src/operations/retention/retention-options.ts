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
   * The grace period for incomplete full snapshots, unusable deltas and new merged deltas. The first two are deleted only when they are
   * this old. The inputs of a merged delta are deleted only when the merged delta is this old.
   */
  orphanGraceMs: number;
  /**
   * The states that passed a test restore, most recently tested first. The first one whose full snapshot still exists is kept like a pin.
   */
  proven?: readonly ProvenState[];
  /** Current pins, without expired ones. */
  pins?: readonly PinnedPoint[];
  /** The objects that are under an object lock, each with a description of the lock. Their deletion is not attempted. */
  locked?: ReadonlyMap<string, string>;
}
