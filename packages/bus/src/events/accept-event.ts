import type { Revision } from '@etcd-ops/core';
import type { EventHeaders } from './event-message.ts';

/** A reader's position in a cluster's event stream. */
export interface Expectation {
  timeline: number;
  clusterId: bigint;
  /** The next revision that the reader expects. The reader already has all earlier revisions. */
  revision: Revision;
}

export type SkipReason =
  /** The reader already has every change in this message, because the publisher sent the changes twice. This is harmless. */
  | 'overlap'
  /** Revisions are missing before this message. An `EventWriter` never skips revisions, so this reason indicates damage and is reported. */
  | 'beyond'
  | 'foreign-cluster'
  | 'foreign-timeline'
  /** The publisher stopped in the middle of a multi-part message. This is harmless, because the next publisher sends the changes again. */
  | 'incomplete'
  | 'invalid'
  /** The stream has no message with this sequence number any more. */
  | 'missing';

export type Verdict =
  /** The reader takes the rows from the revision `keepFrom` on, and then moves to the position `next`. */
  | { verdict: 'accept'; keepFrom: Revision; next: Expectation }
  /**
   * The message is a start event, which announces that capturing continues at position `next`. `contiguous` is false if the changes between
   * the reader's position and `next` were never captured.
   */
  | { verdict: 'reset'; contiguous: boolean; next: Expectation }
  | { verdict: 'skip'; reason: SkipReason };

/**
 * Decides whether a reader accepts a complete message. Every reader of an event stream applies these rules, and so does every writer when
 * it opens the stream. The function is pure, so they all reach the same result for the same stream:
 *
 * - Rows are accepted only if they begin at or below the expected revision. Rows below that revision are dropped, because a writer repeats
 *   a message whose acknowledgement was lost. Rows that follow missing revisions are never accepted.
 * - Only an explicit start event can skip revisions.
 * - Rows of another cluster or timeline are never accepted, and a start event never returns to an older timeline.
 *
 * `expected` is undefined for a reader that has no position yet. That reader accepts the first message.
 */
export function acceptEvent(expected: Expectation | undefined, event: EventHeaders): Verdict {
  if (event.kind === 'start') return acceptStart(expected, event);
  const { timeline, clusterId } = event;
  const position = expected ?? { timeline, clusterId, revision: event.first };
  if (clusterId !== position.clusterId) return { verdict: 'skip', reason: 'foreign-cluster' };
  if (timeline !== position.timeline) return { verdict: 'skip', reason: 'foreign-timeline' };
  if (event.first > position.revision) return { verdict: 'skip', reason: 'beyond' };
  const next = { timeline, clusterId, revision: Math.max(position.revision, event.last + 1) };
  // A message may carry new lease TTLs even if all its rows are duplicates.
  if (event.last < position.revision && event.leaseCount === 0) return { verdict: 'skip', reason: 'overlap' };
  return { verdict: 'accept', keepFrom: position.revision, next };
}

function acceptStart(expected: Expectation | undefined, event: EventHeaders): Verdict {
  const { timeline, clusterId } = event;
  const next = { timeline, clusterId, revision: event.last + 1 };
  if (expected === undefined) return { verdict: 'reset', contiguous: false, next };
  if (timeline < expected.timeline) return { verdict: 'skip', reason: 'foreign-timeline' };
  if (timeline === expected.timeline && clusterId !== expected.clusterId) {
    return { verdict: 'skip', reason: 'foreign-cluster' };
  }
  // The cause `caught-up` means that the changes which the watcher missed have been extracted from a full snapshot. If the extracted
  // changes begin at this reader's position, the history has no gap.
  const resumesAt = event.cause === 'caught-up' && event.after !== undefined ? event.after + 1 : next.revision;
  return { verdict: 'reset', contiguous: timeline === expected.timeline && resumesAt <= expected.revision, next };
}
