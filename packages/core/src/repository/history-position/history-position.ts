/** A state in a cluster's history. Revisions can repeat after a restore, which begins a new timeline. */
export interface HistoryPosition {
  timeline: number;
  revision: number;
}

/** Orders two states by timeline, and then by revision. If one is missing, the result is NaN, so that every comparison with it fails. */
export function comparePositions(left: HistoryPosition | undefined, right: HistoryPosition | undefined): number {
  if (left === undefined || right === undefined) return NaN;
  return left.timeline - right.timeline || left.revision - right.revision;
}
