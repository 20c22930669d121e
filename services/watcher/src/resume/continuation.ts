import type { OverlapOutcome } from '../capture/overlap-check.ts';

/**
 * Two decision tables determine whether the cluster's history continues from the last captured revision. They are applied in order each
 * time the watcher connects. Wrongly assuming a fork or a gap costs only one full snapshot, but overlooking a fork corrupts the backups
 * permanently. In every uncertain case, the tables therefore decide that the history does not continue.
 */

/** How the cluster id in the response to a linearizable read compares with the recorded cluster id. */
export type ClusterIdentity = 'same' | 'other';
/** How the revision of a linearizable read compares with the last captured revision. */
export type HeadPosition = 'reached' | 'below';
/** How the member's raft index compares with the index that the same member last reported. */
export type RaftProgress = 'not-lower' | 'lower' | 'unknown';

/**
 * The kinds of evidence of a fork. `timeline-begun` means that a newer timeline already exists, and that the revisions from which it
 * continues were lost.
 */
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

/** The first decision table, which is used before the watch opens. */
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
 * The first result of a watch that starts at the last captured revision. Normally it is the outcome of comparing that revision's changes
 * with the recorded digest. It is `nothing` if no events arrived in time, and `compacted` if etcd cancelled the watch.
 */
export type FirstAnswer = OverlapOutcome | 'nothing' | 'compacted';
/**
 * How the member's compact revision compares with the last captured revision. The compact revision is read after the first result of the
 * watch. If the two revisions are equal, etcd before 3.4.36 and 3.5.18 may omit that revision's delete events, and a revision that has only
 * deletes disappears. In that case, a mismatch with the captured changes is not evidence of a diverged history.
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
 * The second decision table, which is used when the watch delivers the last captured revision again. That revision's changes are the `same`
 * as recorded, different (`other`), `missing`, or `uncompared` because no digest was recorded.
 */
export const AT_FIRST_ANSWER: Record<FirstAnswer, Record<CompactionPosition, AtFirstAnswer>> = {
  same: { below: CONTINUE, reached: CONTINUE },
  other: { below: { decision: 'fork', evidence: 'rows-differ' }, reached: GAP },
  missing: { below: { decision: 'fork', evidence: 'rows-missing' }, reached: GAP },
  uncompared: { below: CONTINUE_UNPROVEN, reached: CONTINUE_UNPROVEN },
  // Keep waiting if the revision is not compacted. The earlier linearizable read showed that the member has the revision, so its events
  // will still arrive.
  nothing: { below: { decision: 'wait' }, reached: GAP },
  compacted: { below: GAP, reached: GAP },
};
