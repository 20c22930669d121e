import { readInventory, readDeltaEnd, type DeltaEntry, type ObjectStore, type TimelineInventory } from '@etcd-ops/core';
import type { CutPosition } from './delta-cutter.ts';

/**
 * Returns true if the event stream was trimmed beyond the recorded upload position. An uploader trims only messages up to a position that
 * it has recorded, so there are two possible causes. Either another uploader has just updated the position, or NATS has lost the newest
 * position. NATS can lose it in a power failure, which discards data that was not yet synced to disk.
 */
export function isTrimmedBeyond(position: CutPosition, firstSequence: number): boolean {
  // Trimming always keeps the stream's last message. The stream therefore normally starts at the position, or directly after it.
  return firstSequence > position.sequence + 1;
}

/**
 * Reconstructs how far the events have been uploaded (the position) from the repository, after NATS has lost that record. This is possible
 * because events are uploaded before they are removed from the stream. Returns the end of the contiguous deltas in the timeline of the
 * given position, or in a later timeline. If there are no such deltas, it returns the given position.
 */
export async function readPositionFromDeltas(
  store: ObjectStore,
  cluster: string,
  position: CutPosition,
  signal?: AbortSignal,
): Promise<CutPosition> {
  const inventory = await readInventory(store, cluster, { signal });
  const newestTimeline = inventory.timelines.findLast(
    ({ record, deltas }) => record !== undefined || deltas.length > 0,
  );
  if (newestTimeline === undefined || newestTimeline.timeline < position.timeline) return position;
  const from =
    newestTimeline.timeline === position.timeline ? position.revision : revisionBeforeFirstDelta(newestTimeline);
  const lastContiguous = lastContiguousDelta(newestTimeline.deltas, from);
  if (lastContiguous === undefined) {
    return newestTimeline.timeline === position.timeline
      ? position
      : { ...position, timeline: newestTimeline.timeline, revision: from, digest: null };
  }
  const { lastRevisionDigest } = await readDeltaEnd(store, lastContiguous, signal);
  return { ...position, timeline: newestTimeline.timeline, revision: lastContiguous.last, digest: lastRevisionDigest };
}

function revisionBeforeFirstDelta({ record, deltas }: TimelineInventory): number {
  return record?.startedAtRevision ?? (deltas[0]?.first ?? 1) - 1;
}

/** Returns the last delta of the unbroken sequence that continues from `from`. `deltas` must be sorted by their first revision. */
function lastContiguousDelta(deltas: readonly DeltaEntry[], from: number): DeltaEntry | undefined {
  let last: DeltaEntry | undefined;
  for (const delta of deltas) {
    const reached = last?.last ?? from;
    if (delta.first > reached + 1) break;
    if (delta.last > reached) last = delta;
  }
  return last;
}
