import type { Revision } from '@etcd-ops/core';

/** The last captured revision (L) and its recorded facts. */
export interface CapturedPoint {
  /** The number of the cluster's history. It increases at each fork, when etcd is restored or replaced. */
  timeline: number;
  revision: Revision;
  /** RevisionDigest of the rows of `revision`, sealed when it was learned of an encrypted object; null when unknown. */
  digest: string | null;
  /** undefined when the source does not record it. */
  clusterId: bigint | undefined;
}

/** The end of the repository's newest chain. */
export interface RepositoryPoint extends CapturedPoint {
  /** The highest timeline in the repository. */
  newestTimeline: number;
  /** Whether its timeline has a full; without one, its deltas have no base. */
  hasFull: boolean;
  /** Whether a delta ends at `revision`: then its rows came out of the stream, or were written for it. */
  endsInDelta: boolean;
  /** Mean stored bytes of a revision in its newest deltas; undefined when there are none. */
  revisionBytes?: number;
}

export type ResumeSource = 'stream' | 'state' | 'repository';

export interface ResumePoint extends CapturedPoint {
  source: ResumeSource;
  /** The highest known timeline: a fork begins the next one. */
  newestTimeline: number;
}

export interface ResumeSources {
  /** The end of the last event in the cluster's stream. */
  stream: CapturedPoint | undefined;
  /** The end of what the uploader recorded as durable. */
  state: CapturedPoint | undefined;
  /** The end of the repository itself. */
  repository: RepositoryPoint | undefined;
}

/**
 * Chooses where capture continues: the newest of the stream's end, the recorded position and the end of the repository's deltas. The first
 * of these wins a tie. Returns undefined if nothing was ever captured.
 *
 * The stored data is ahead of the stream only if NATS has lost messages. Resuming from the stream would then verify too old a revision, and
 * could miss that etcd was restored since. A full snapshot beyond the stream does not count, because it lacks the history in between.
 */
export function findResumePoint(sources: ResumeSources): ResumePoint | undefined {
  const { stream, state, repository } = sources;
  let found: { source: ResumeSource; point: CapturedPoint } | undefined;
  const consider = (source: ResumeSource, point: CapturedPoint | undefined): void => {
    if (point !== undefined && (found === undefined || isNewer(point, found.point))) found = { source, point };
  };
  consider('stream', stream);
  consider('state', state);
  const isNewTimeline = repository !== undefined && repository.timeline > (found?.point.timeline ?? 0);
  if (isNewTimeline || repository?.endsInDelta === true) consider('repository', repository);
  if (found === undefined) return undefined;
  const { source, point } = found;
  const { timeline, revision, digest } = point;
  const clusterId = point.clusterId ?? [stream, repository].find((other) => other?.timeline === timeline)?.clusterId;
  const newestTimeline = Math.max(timeline, state?.timeline ?? 0, repository?.newestTimeline ?? 0);
  return { timeline, revision, digest, clusterId, source, newestTimeline };
}

/** Whether one point is later than the other. */
export function isNewer(one: CapturedPoint, other: CapturedPoint): boolean {
  return one.timeline === other.timeline ? one.revision > other.revision : one.timeline > other.timeline;
}

/**
 * Returns whether the history at `point` lacks a full as its base. That is so right after it began, or if a watcher died before
 * it requested the full. The repository's newest chain (`head`) then ends before the stored deltas, or before the history's
 * beginning.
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
