import { connectStream, type Bus } from '@etcd-ops/bus';
import {
  readDeltaEnd,
  readInventory,
  readInventoryHead,
  withFreshEnd,
  type DeltaEntry,
  type ObjectStore,
  type RepositoryHead,
} from '@etcd-ops/core';
import type { CutPosition } from './delta-cutter.ts';

/**
 * Derives the revision after which the next delta begins, when NATS has no record of how far uploads have got. Normally that is the
 * repository's newest revision (`head`). However, a full snapshot may be newer than the last delta. If the event stream still has the
 * revisions between the two, they are uploaded too, because the snapshot may not contain them.
 *
 * Returns undefined if the upload must begin at the stream's start event, which marks where capture began. The result's `sequence` is 0,
 * because no message of the stream is known to be uploaded.
 */
export async function positionFromRepository({
  bus,
  store,
  cluster,
  signal,
}: {
  bus: Bus;
  store: ObjectStore;
  cluster: string;
  signal: AbortSignal;
}): Promise<CutPosition | undefined> {
  const inventory = await readInventory(await withFreshEnd(store, cluster, signal), cluster, { signal });
  const head = await readInventoryHead(store, inventory, { signal });
  if (head === undefined) return undefined;
  const deltas = inventory.timelines.find(({ timeline }) => timeline === head.timeline)?.deltas ?? [];
  const atHead = { timeline: head.timeline, revision: head.revision, digest: head.digest, sequence: 0 };
  const newestDelta = deltaWithLastRevision(deltas);
  if (newestDelta !== undefined && newestDelta.last >= head.revision) return atHead;
  const { first: firstEvent } = await connectStream(bus, cluster, head, { signal });
  // A start event records the revision after which capture began. If the stream has no start event, its changes are used from the first
  // available revision.
  const streamStartRevision = firstEvent?.kind === 'start' ? 0 : (firstEvent?.first ?? Infinity) - 1;
  // Continue at `head` if the stream is empty, begins after `head`, or belongs to another timeline.
  if (
    firstEvent === undefined ||
    streamStartRevision > head.revision ||
    (streamStartRevision > 0 && firstEvent.timeline !== head.timeline)
  ) {
    return atHead;
  }
  // The stream begins after the last delta, so continue from where the stream begins. Otherwise, continue from the last delta.
  if (streamStartRevision > (newestDelta?.last ?? 0)) return { ...atHead, revision: streamStartRevision, digest: null };
  return newestDelta === undefined ? undefined : await positionAfterDelta(newestDelta, { store, head, signal });
}

async function positionAfterDelta(
  delta: DeltaEntry,
  { store, head, signal }: { store: ObjectStore; head: RepositoryHead; signal: AbortSignal },
): Promise<CutPosition> {
  const { lastRevisionDigest } = await readDeltaEnd(store, delta, signal);
  return { timeline: head.timeline, revision: delta.last, digest: lastRevisionDigest, sequence: 0 };
}

function deltaWithLastRevision(deltas: readonly DeltaEntry[]): DeltaEntry | undefined {
  return deltas.reduce<DeltaEntry | undefined>(
    (best, delta) => (best === undefined || delta.last > best.last ? delta : best),
    undefined,
  );
}
