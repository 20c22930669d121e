import type { Revision } from '@etcd-ops/core';
import type { EventHeaders } from './event-message.ts';

/**
 * What a reader expects next from a cluster's event stream, the JetStream stream of captured etcd changes. A row is one put or deletion. A
 * timeline is one unbroken history of revisions, and a new one begins when the cluster is restored.
 */
export interface Expectation {
  timeline: number;
  clusterId: bigint;
  /** The next revision expected; all earlier ones are known. */
  revision: Revision;
}

export type SkipReason =
  /** Only known rows: a writer repeated what an earlier one had stored. Harmless. */
  | 'overlap'
  /** The rows begin behind a hole. An `EventWriter` never leaves one: raise an alarm. */
  | 'beyond'
  | 'foreign-cluster'
  | 'foreign-timeline'
  /** A writer ended between two parts; its successor writes the rows again. Harmless. */
  | 'incomplete'
  /** The message cannot be decoded. */
  | 'invalid'
  /** The stream no longer holds this sequence. */
  | 'missing';

export type Verdict =
  | { verdict: 'accept'; keepFrom: Revision; next: Expectation }
  /** A start: rows continue from `next`. `contiguous` is false when rows in between were never captured. */
  | { verdict: 'reset'; contiguous: boolean; next: Expectation }
  | { verdict: 'skip'; reason: SkipReason };

/**
 * Decides whether a complete message counts. Every reader of an event stream, and every writer that opens one, applies this rule. It is a
 * pure function, so that all of them reach the same verdict on the same stream:
 *
 * - Rows count only if they begin at or below the expected revision. Rows below it are cut off, because the stream may repeat what an
 *   earlier writer stored before its acknowledgement was lost. Rows behind a hole never count.
 * - A true hole exists only as an explicit start message.
 * - Rows of another cluster or timeline never count; a start never leads back to an older timeline.
 *
 * `expected` is undefined for a reader without a position: it accepts the first message.
 */
export function acceptEvent(expected: Expectation | undefined, event: EventHeaders): Verdict {
  if (event.kind === 'start') return acceptStart(expected, event);
  const { timeline, clusterId } = event;
  const state = expected ?? { timeline, clusterId, revision: event.first };
  if (clusterId !== state.clusterId) return { verdict: 'skip', reason: 'foreign-cluster' };
  if (timeline !== state.timeline) return { verdict: 'skip', reason: 'foreign-timeline' };
  if (event.first > state.revision) return { verdict: 'skip', reason: 'beyond' };
  const next = { timeline, clusterId, revision: Math.max(state.revision, event.last + 1) };
  // Lease facts are new even when all rows are old.
  if (event.last < state.revision && event.leaseCount === 0) return { verdict: 'skip', reason: 'overlap' };
  return { verdict: 'accept', keepFrom: state.revision, next };
}

function acceptStart(expected: Expectation | undefined, event: EventHeaders): Verdict {
  const { timeline, clusterId } = event;
  const next = { timeline, clusterId, revision: event.last + 1 };
  if (expected === undefined) return { verdict: 'reset', contiguous: false, next };
  if (timeline < expected.timeline) return { verdict: 'skip', reason: 'foreign-timeline' };
  if (timeline === expected.timeline && clusterId !== expected.clusterId) {
    return { verdict: 'skip', reason: 'foreign-cluster' };
  }
  // Rows that a catch-up wrote from a snapshot file are known as well, if the catch-up began at this reader's position.
  const known = event.cause === 'caught-up' && event.after !== undefined ? event.after + 1 : next.revision;
  return { verdict: 'reset', contiguous: timeline === expected.timeline && known <= expected.revision, next };
}
