import { comparePositions, type Revision } from '@etcd-ops/core';

/** The last captured revision, and the information that was recorded with it. */
export interface CapturedPoint {
  /** The number of the cluster's timeline. */
  timeline: number;
  revision: Revision;
  /** The RevisionDigest of the rows in `revision`, or null if it is unknown. One from an encrypted object is still sealed. */
  digest: string | null;
  /** The id of the etcd cluster, or undefined if the source does not record it. */
  clusterId: bigint | undefined;
}

/** The end of the repository's newest backup chain. */
export interface RepositoryPoint extends CapturedPoint {
  /** The highest number of a timeline in the repository. */
  newestTimeline: number;
  /** True if this timeline has a full snapshot. Without a full snapshot, its deltas cannot be restored. */
  hasFull: boolean;
  /** True if a delta ends at `revision`. That delta may come from the event stream, or may have been extracted from a full snapshot. */
  endsInDelta: boolean;
  /** The mean size of a revision in the newest deltas, or undefined if there are no deltas. */
  revisionBytes?: number;
}

/** Where the point comes from: the event stream, the uploader's position in NATS (`state`), or the backups. */
export type ResumeSource = 'stream' | 'state' | 'repository';

export interface ResumePoint extends CapturedPoint {
  source: ResumeSource;
  /** The highest known number of a timeline. If etcd's history has diverged, capture begins a timeline with the next number. */
  newestTimeline: number;
}

export interface ResumeSources {
  /** The last revision of the newest event in the cluster's event stream. */
  stream: CapturedPoint | undefined;
  /** The last revision that the uploader has recorded as uploaded. */
  state: CapturedPoint | undefined;
  /** The last revision of the backups in the repository. */
  repository: RepositoryPoint | undefined;
}

/**
 * Chooses the point at which capture resumes, or returns undefined if nothing was ever captured. The result is the newest of three
 * candidates. In a tie, they are preferred in this order:
 * 1. The end of the event stream.
 * 2. The last revision that the uploader has recorded as uploaded.
 * 3. The end of the repository's deltas.
 *
 * The uploaded data is ahead of the stream only if NATS has lost messages. Resuming from the stream would then compare an outdated revision
 * with etcd, and could overlook a later restore of etcd. A full snapshot that is ahead of the stream is ignored, because it may not contain
 * the revisions in between.
 */
export function findResumePoint(sources: ResumeSources): ResumePoint | undefined {
  const { stream, state, repository } = sources;
  let newest: { source: ResumeSource; point: CapturedPoint } | undefined;
  const consider = (source: ResumeSource, point: CapturedPoint | undefined): void => {
    if (point !== undefined && (newest === undefined || isNewer(point, newest.point))) newest = { source, point };
  };
  consider('stream', stream);
  consider('state', state);
  const isNewTimeline = repository !== undefined && repository.timeline > (newest?.point.timeline ?? 0);
  if (isNewTimeline || repository?.endsInDelta === true) consider('repository', repository);
  if (newest === undefined) return undefined;
  const { source, point } = newest;
  const { timeline, revision, digest } = point;
  // If the chosen point has no cluster id, take it from another source on the same timeline.
  const clusterId = point.clusterId ?? [stream, repository].find((other) => other?.timeline === timeline)?.clusterId;
  const newestTimeline = Math.max(timeline, state?.timeline ?? 0, repository?.newestTimeline ?? 0);
  return { timeline, revision, digest, clusterId, source, newestTimeline };
}

export function isNewer(point: CapturedPoint, other: CapturedPoint): boolean {
  return comparePositions(point, other) > 0;
}

/**
 * Returns whether the history at `point` has no full snapshot to which its deltas could be applied. That happens right after a new history
 * begins, or if a watcher crashed before it requested the snapshot. `head` is the last revision that can be restored from the repository's
 * newest chain. If the snapshot is missing, `head` lies before the uploaded deltas, or before the start of the history.
 */
export function isBaseMissing(
  point: Pick<CapturedPoint, 'timeline' | 'revision'>,
  head: { timeline: number; revision: Revision; hasFull: boolean } | undefined,
  durable: { timeline: number; revision: Revision } | undefined,
  beginning?: { timeline: number; last: Revision },
): boolean {
  if (head === undefined || !head.hasFull || head.timeline < point.timeline) return true;
  if (beginning?.timeline === head.timeline && beginning.last > head.revision) return true;
  return durable !== undefined && durable.timeline === head.timeline && durable.revision > head.revision;
}
