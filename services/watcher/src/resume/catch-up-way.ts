/** The settings that choose how missed revisions are fetched: with one watch, with segments, or from a full snapshot. */
export interface CatchUpLimits {
  plainRevisionsMax: number;
  plainBytesMax: number;
  segmentRevisions: number;
  segmentsRevisionsMax: number;
  segmentsBytesMax: number;
  segmentsMax: number;
  segmentsWaitingBytesMax: number;
  /** The assumed mean size of a revision, which is used until real revisions have been measured. */
  revisionBytesGuess: number;
}

export interface BacklogFacts {
  revisionsBehind: number;
  /** The measured mean size of one revision's changes, or undefined if no revision has been measured. */
  revisionBytes: number | undefined;
  /** The used size of etcd's database, or undefined if etcd does not report it. */
  dbBytes: number | undefined;
  /** True if the missing revisions are already compacted. A watch would then end at once and read nothing. */
  isCompacted: boolean;
  /** The lag before the previous catch-up from a full snapshot, or undefined if this catch-up has not used a snapshot yet. */
  revisionsBehindBefore: number | undefined;
}

export type CatchUpStrategy =
  | { way: 'plain' }
  /** `segmentsMax` is the number of parallel segments. */
  | { way: 'segments'; segmentsMax: number }
  | { way: 'snapshot'; reason: 'bytes' | 'revisions' };

const PLAIN: CatchUpStrategy = { way: 'plain' };

/**
 * Chooses how to fetch the revisions that the watcher has missed, without slowing etcd down:
 * - `plain` uses one watch, and suits a small number of revisions. etcd rereads all remaining revisions ten times a second, while it holds
 *   its store lock.
 * - `segments` uses several short watches in parallel, each for one range of revisions, so etcd needs far fewer of those reads.
 * - `snapshot` makes the uploader extract the revisions from a full snapshot, which costs etcd one sequential read.
 */
export function chooseCatchUpStrategy(facts: BacklogFacts, limits: CatchUpLimits): CatchUpStrategy {
  const { revisionsBehind, revisionsBehindBefore } = facts;
  const bytesBehind = bytesOfBacklog(facts, limits);
  if (facts.isCompacted) return PLAIN;
  if (revisionsBehind <= limits.plainRevisionsMax && bytesBehind <= limits.plainBytesMax) return PLAIN;
  // Use one watch if etcd can send all missing revisions in a single batch. Several segments would then not save etcd any reads.
  if (revisionsBehind <= limits.segmentRevisions && bytesBehind <= limits.segmentsBytesMax) return PLAIN;
  if (bytesBehind <= limits.segmentsBytesMax && revisionsBehind <= limits.segmentsRevisionsMax) {
    return segmentsStrategy(bytesBehind / revisionsBehind, limits);
  }
  // The last snapshot did not even halve the lag, so the cluster's write rate is too high for another snapshot to help.
  if (revisionsBehindBefore !== undefined && revisionsBehind > revisionsBehindBefore / 2) {
    return segmentsStrategy(bytesBehind / revisionsBehind, limits);
  }
  return { way: 'snapshot', reason: bytesBehind > limits.segmentsBytesMax ? 'bytes' : 'revisions' };
}

/** Estimates the size of the missed revisions in bytes, which cannot exceed the size of the database. */
function bytesOfBacklog(
  { revisionsBehind, revisionBytes, dbBytes }: BacklogFacts,
  { revisionBytesGuess }: CatchUpLimits,
): number {
  return Math.min(Math.max(0, revisionsBehind) * (revisionBytes ?? revisionBytesGuess), dbBytes ?? Infinity);
}

/** Chooses as many segments as fit into the memory limit. */
function segmentsStrategy(revisionBytes: number, limits: CatchUpLimits): CatchUpStrategy {
  const segmentBytes = Math.max(1, revisionBytes * limits.segmentRevisions);
  const fitting = Math.floor(limits.segmentsWaitingBytesMax / segmentBytes);
  return { way: 'segments', segmentsMax: Math.max(1, Math.min(fitting, limits.segmentsMax)) };
}
