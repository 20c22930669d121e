import type { OverlapOutcome } from '../capture/overlap-check.ts';

/**
 * Two decision tables say whether the cluster's history continues from L, the last captured revision. Each (re)connect uses them in this
 * order. A false fork or gap costs one full snapshot, but a missed fork corrupts the history for good. So every doubtful case is decided
 * against a continuation.
 */

/** The cluster id in the header of the linearizable read, against the recorded one. */
export type ClusterIdentity = 'same' | 'other';
/** The revision of the linearizable read, against L. */
export type HeadPosition = 'reached' | 'below';
/** The raft index of the member, against the one that this member last had. */
export type RaftProgress = 'not-lower' | 'lower' | 'unknown';

/** `timeline-begun`: a newer timeline has begun, and the revisions that it continues from were lost. */
export type ForkEvidence =
  | 'timeline-begun'
  | 'cluster-id'
  | 'head-below'
  | 'raft-index'
  | 'rows-differ'
  | 'rows-missing';
export type BeforeWatch = { decision: 'watch' } | { decision: 'fork'; evidence: ForkEvidence };

const WATCH: BeforeWatch = { decision: 'watch' };
const OTHER_CLUSTER: BeforeWatch = { decision: 'fork', evidence: 'cluster-id' };
const HEAD_BELOW: BeforeWatch = { decision: 'fork', evidence: 'head-below' };
const RAFT_BACK: BeforeWatch = { decision: 'fork', evidence: 'raft-index' };

/** The first table. A fork means that etcd has another history than the one captured, as after a restore. */
export const BEFORE_WATCH: Record<ClusterIdentity, Record<HeadPosition, Record<RaftProgress, BeforeWatch>>> = {
  same: {
    reached: { 'not-lower': WATCH, lower: RAFT_BACK, unknown: WATCH },
    below: { 'not-lower': HEAD_BELOW, lower: HEAD_BELOW, unknown: HEAD_BELOW },
  },
  other: {
    reached: { 'not-lower': OTHER_CLUSTER, lower: OTHER_CLUSTER, unknown: OTHER_CLUSTER },
    below: { 'not-lower': OTHER_CLUSTER, lower: OTHER_CLUSTER, unknown: OTHER_CLUSTER },
  },
};

/**
 * First result of the watch from L: the outcome of the overlap check, `nothing` within the timeout, or `compacted` when etcd cancelled it.
 */
export type FirstAnswer = OverlapOutcome | 'nothing' | 'compacted';
/**
 * Is the compact revision C of that member, read after the first answer, below L? At C = L, etcd before 3.4.36 and
 * 3.5.18 may leave the tombstones of L out, and a revision of nothing else vanishes: then differing rows prove no fork.
 */
export type CompactionPosition = 'below' | 'reached';

export type AtFirstAnswer =
  | { decision: 'continue'; proven: boolean }
  | { decision: 'fork'; evidence: ForkEvidence }
  | { decision: 'gap' }
  | { decision: 'wait' };

const CONTINUE: AtFirstAnswer = { decision: 'continue', proven: true };
const CONTINUE_UNPROVEN: AtFirstAnswer = { decision: 'continue', proven: false };
const GAP: AtFirstAnswer = { decision: 'gap' };

/**
 * The second table. The watch delivers L again, and its rows are the `same` as recorded, `other` ones, `missing`, or `uncompared` for lack
 * of a record. A gap means that etcd has compacted what capture needs to continue.
 */
export const AT_FIRST_ANSWER: Record<FirstAnswer, Record<CompactionPosition, AtFirstAnswer>> = {
  same: { below: CONTINUE, reached: CONTINUE },
  other: { below: { decision: 'fork', evidence: 'rows-differ' }, reached: GAP },
  missing: { below: { decision: 'fork', evidence: 'rows-missing' }, reached: GAP },
  uncompared: { below: CONTINUE_UNPROVEN, reached: CONTINUE_UNPROVEN },
  // The member has L (linearizable read) and has not compacted it: its rows are on their way.
  nothing: { below: { decision: 'wait' }, reached: GAP },
  compacted: { below: GAP, reached: GAP },
};
