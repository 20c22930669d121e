/** The settings that choose between the catch-up strategies: a plain watch, a watch in segments, or a snapshot. */
export interface CatchUpLimits {
  plainRevisionsMax: number;
  plainBytesMax: number;
  segmentRevisions: number;
  segmentsRevisionsMax: number;
  segmentsBytesMax: number;
  segmentsMax: number;
  segmentsWaitingBytesMax: number;
  /** Assumed mean size of a revision until one was seen. */
  revisionBytesGuess: number;
}

export interface BacklogFacts {
  revisionsBehind: number;
  /** Mean row bytes of a revision, as seen; undefined when nothing was seen. */
  revisionBytes: number | undefined;
  /** Size in use of etcd's database; undefined when etcd does not report it. */
  dbBytes: number | undefined;
  /** The missing revisions are already compacted, so the watch ends at once and reads nothing. */
  isCompacted: boolean;
  /** The backlog before the last snapshot, if this is a further step of one catch-up. */
  revisionsBehindBefore: number | undefined;
}

export type CatchUpStrategy =
  | { way: 'plain' }
  /** `segmentsMax` is the number of concurrent segments. */
  | { way: 'segments'; segmentsMax: number }
  | { way: 'snapshot'; reason: 'bytes' | 'revisions' };

const PLAIN: CatchUpStrategy = { way: 'plain' };

/**
 * Chooses how to fetch the revisions that the watcher has missed (the backlog) without slowing etcd down.
 * - `plain` is one watch, for a small backlog. etcd rereads the whole remaining backlog ten times a second, under its store lock.
 * - `segments` is several short watches at once, each for one range of revisions, which needs far fewer such reads.
 * - `snapshot` has the uploader extract the revisions from a full snapshot, which costs etcd one sequential read.
 */
export function chooseCatchUpStrategy(facts: BacklogFacts, limits: CatchUpLimits): CatchUpStrategy {
  const { revisionsBehind, revisionsBehindBefore } = facts;
  const bytesBehind = bytesOfBacklog(facts, limits);
  if (facts.isCompacted) return PLAIN;
  if (revisionsBehind <= limits.plainRevisionsMax && bytesBehind <= limits.plainBytesMax) return PLAIN;
  // etcd sends a backlog of this size in one batch, so segments would save no read.
  if (revisionsBehind <= limits.segmentRevisions && bytesBehind <= limits.segmentsBytesMax) return PLAIN;
  if (bytesBehind <= limits.segmentsBytesMax && revisionsBehind <= limits.segmentsRevisionsMax) {
    return segments(bytesBehind / revisionsBehind, limits);
  }
  // The last snapshot did not even halve the backlog, so the cluster is written too fast for another one to help.
  if (revisionsBehindBefore !== undefined && revisionsBehind > revisionsBehindBefore / 2) {
    return segments(bytesBehind / revisionsBehind, limits);
  }
  return { way: 'snapshot', reason: bytesBehind > limits.segmentsBytesMax ? 'bytes' : 'revisions' };
}

/** Estimates the bytes of the backlog, which cannot exceed the size of the database. */
function bytesOfBacklog(
  { revisionsBehind, revisionBytes, dbBytes }: BacklogFacts,
  { revisionBytesGuess }: CatchUpLimits,
): number {
  return Math.min(Math.max(0, revisionsBehind) * (revisionBytes ?? revisionBytesGuess), dbBytes ?? Infinity);
}

/** Chooses as many concurrent segments as fit into the memory limit. */
function segments(revisionBytes: number, limits: CatchUpLimits): CatchUpStrategy {
  const segmentBytes = Math.max(1, revisionBytes * limits.segmentRevisions);
  const fitting = Math.floor(limits.segmentsWaitingBytesMax / segmentBytes);
  return { way: 'segments', segmentsMax: Math.max(1, Math.min(fitting, limits.segmentsMax)) };
}
