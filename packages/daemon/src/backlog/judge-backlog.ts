import { isStreamMissing, lastEvent, positionKey, positions, streamFacts, type Bus } from '@etcd-ops/bus';
import { readInventory, restorableRanges, type ObjectStore } from '@etcd-ops/core';
import { checkRecordedDigests } from './compare-digests.ts';
import { readStream } from './read-backlog.ts';

/**
 * How a daemon's backlog relates to the backups. Another host may have written to the backups since it was captured.
 *
 * - `covered`: the backups already have these revision numbers, with the same or with different changes.
 * - `contradicts`: the backups have different changes at one of these revisions.
 * - `fills`: the backlog belongs in a gap in the backups, or at the end of an earlier timeline.
 * - `extends`: the backlog continues the newest state of the backups.
 * - `unknown`: the state before the backlog is not restorable, or the comparison is impossible.
 */
export type BacklogVerdict = 'covered' | 'contradicts' | 'fills' | 'extends' | 'unknown';

interface Backlog {
  bus: Bus;
  store: ObjectStore;
  cluster: string;
  signal: AbortSignal;
}

interface BacklogEnd {
  timeline: number;
  last: number;
}

/** Returns whether the event stream has messages that are not recorded as uploaded. */
export async function hasWaiting(bus: Bus, cluster: string): Promise<boolean> {
  try {
    const { messages, lastSequence } = await streamFacts(bus, cluster);
    return messages > 0 && (await positions(bus).get(positionKey(cluster)))?.value.sequence !== lastSequence;
  } catch (error) {
    if (isStreamMissing(error)) return false;
    throw error;
  }
}

/**
 * Returns whether the backups already have the revisions that this host has captured but not uploaded. If so, uploading this host's changes
 * would either duplicate or contradict the backups.
 */
export function isReplaced(verdict: BacklogVerdict | undefined): boolean {
  return verdict === 'covered' || verdict === 'contradicts';
}

/** Compares the backlog with the backups, without etcd or a decryption key. If `upTo` is given, later changes are ignored. */
export async function judgeBacklog(backlog: Backlog, upTo?: BacklogEnd): Promise<BacklogVerdict> {
  const { bus, store, cluster, signal } = backlog;
  const position = await readPosition(backlog);
  const end = upTo ?? (await lastEvent(bus, cluster));
  if (position === undefined || end?.timeline !== position.timeline) return 'unknown';
  // `revision` is the last uploaded revision, so the backlog begins right after it.
  const { timeline, revision } = position;
  const inventory = await readInventory(store, cluster, { signal });
  const ranges = restorableRanges(inventory);
  // The restorable range that the backlog would continue.
  const baseRange = ranges.find(
    (range) => range.timeline === timeline && range.from <= revision && revision <= range.to,
  );
  if (baseRange !== undefined && baseRange.to >= end.last) return 'covered';
  const storedTimeline = inventory.timelines.find((one) => one.timeline === timeline);
  if (storedTimeline === undefined) return 'unknown';
  const matchingRevisions = await checkRecordedDigests(
    backlog,
    { timeline, first: revision + 1, last: end.last },
    { store, timeline: storedTimeline },
  );
  if (matchingRevisions === 'differs') return 'contradicts';
  // Deltas that share revisions with the backlog must have been confirmed by a digest.
  const isOverlapped = storedTimeline.deltas.some(({ first, last }) => last > revision && first <= end.last);
  const hasMatchingDelta = storedTimeline.deltas.some(({ last }) => matchingRevisions.includes(last));
  if (baseRange === undefined || (isOverlapped && !hasMatchingDelta)) return 'unknown';
  const newest = ranges.at(-1)!;
  return newest.timeline > timeline || newest.to >= end.last ? 'fills' : 'extends';
}

/** Returns the last revision before the first `start` event that follows changes of the backlog, if the stream has such an event. */
export async function findFirstBreak(backlog: Backlog): Promise<BacklogEnd | undefined> {
  const uploadedRevision = (await readPosition(backlog))?.revision ?? 0;
  let end: BacklogEnd | undefined;
  for await (const event of readStream(backlog)) {
    if (event.kind === 'start' && end !== undefined) return end;
    if (event.kind === 'rows' && event.last > uploadedRevision) end = { timeline: event.timeline, last: event.last };
  }
  return undefined;
}

/**
 * Returns the timeline and revision up to which the captured changes have been uploaded. If nothing has been uploaded yet, they are taken
 * from the `start` event at the beginning of the stream.
 */
async function readPosition(backlog: Backlog): Promise<{ timeline: number; revision: number } | undefined> {
  const recorded = await positions(backlog.bus).get(positionKey(backlog.cluster));
  if (recorded !== undefined) return recorded.value;
  // Only the first event is read.
  for await (const event of readStream(backlog)) return event.kind === 'start' ? event : undefined;
  return undefined;
}
