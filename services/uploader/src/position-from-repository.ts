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

interface Source {
  bus: Bus;
  store: ObjectStore;
  cluster: string;
  signal: AbortSignal;
}

/**
 * Derives the revision after which the next delta begins, when NATS has no record of how far uploads have got. Normally that is the
 * repository's newest revision (`head`). However, a full snapshot may be newer than the last delta. If the event stream still has the
 * revisions between the two, they are uploaded too, because the snapshot may not contain them.
 *
 * The position is undefined if the upload must begin at the stream's start event, which marks where capture began. Its `sequence` is 0,
 * because no message of the stream is known to be uploaded.
 */
export async function positionFromRepository(
  source: Source,
): Promise<{ position: CutPosition | undefined; deltaKey?: string | undefined }> {
  const { store, cluster, signal } = source;
  const inventory = await readInventory(await withFreshEnd(store, cluster, signal), cluster, { signal });
  const head = await readInventoryHead(store, inventory, { signal });
  if (head === undefined) return { position: undefined };
  const deltas = inventory.timelines.find(({ timeline }) => timeline === head.timeline)?.deltas ?? [];
  const newestDelta = deltaWithLastRevision(deltas);
  // The key dates the position. Without it, backups that end long ago would look as recent as the record in NATS.
  return { position: await resumePosition(head, newestDelta, source), deltaKey: newestDelta?.key };
}

async function resumePosition(
  head: RepositoryHead,
  newestDelta: DeltaEntry | undefined,
  { bus, store, cluster, signal }: Source,
): Promise<CutPosition | undefined> {
  const atHead = { timeline: head.timeline, revision: head.revision, digest: head.digest, sequence: 0 };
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
