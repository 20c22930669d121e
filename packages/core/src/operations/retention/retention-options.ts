/** A restore point that a user wants to keep. */
export interface PinnedPoint {
  timeline: number;
  revision: number;
  /** The full that it was based on when it was pinned. */
  full: string;
}

export interface ProvenState {
  record: { full: string };
  provenTo: number;
}

export interface RetentionOptions {
  /** Milliseconds since the epoch. */
  nowMs: number;
  /** Incomplete fulls, unusable deltas, and larger deltas that replace others are left alone until they are this old. */
  orphanGraceMs: number;
  /** The states that the cluster confirmed, newest proof first. The first whose full still exists is kept like a pin. */
  proven?: readonly ProvenState[];
  /** Current pins, without expired ones. */
  pins?: readonly PinnedPoint[];
  /** Objects that the store itself protects, with a description: their removal is not attempted. */
  locked?: ReadonlyMap<string, string>;
}
