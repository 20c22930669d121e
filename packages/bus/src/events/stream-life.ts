/**
 * Creates and deletes the event streams, which buffer the changes captured from each etcd cluster. A cluster's stream is created before its
 * spec is written, and is deleted only after the spec is deleted. NATS reserves disk space for each stream. To free that space, an uploader
 * deletes the stream of a removed cluster once the last changes are uploaded. Any stream that the uploaders did not delete is cleaned up by
 * `apply`, or when a cluster is removed.
 */
import { isEtcdOpsError } from '@etcd-ops/core';
import { API_ERROR, isApiError, toBusError } from '../bus-error.ts';
import type { Bus } from '../connection.ts';
import { forgetRemovedCluster } from '../forget-cluster.ts';
import {
  bucketStream,
  clusterKey,
  clusterOfStream,
  eventsStream,
  positionKey,
  STATE_BUCKET,
  stateSubject,
} from '../names.ts';
import { clusterSpecs, positions } from '../state.ts';
import { isOverCapacity } from '../stream-capacity.ts';
import { ensureEventStream, removeEventStream, type EventStreamOptions } from '../topology.ts';
import { streamFactsIfAny, type StreamFacts } from './stream-facts.ts';

/** The error codes for insufficient storage, which differ between a single server and a NATS cluster. */
const OUT_OF_STORAGE_CODES = [API_ERROR.insufficientStorage, API_ERROR.insufficientResources, API_ERROR.noPeers];
/**
 * When a cluster is removed, the size limit of its event stream is lowered. This margin leaves space for the events that the watcher still
 * sends while it stops. Without the margin, the stream could exceed the new limit, and NATS would drop its oldest messages.
 */
const SPARE_BYTES = 64 * 1024 * 1024;

/**
 * Calls `writeSpec`, which saves a cluster's configuration. Before and after that call, the cluster's event stream is created if it is
 * missing, so that a watcher never finds a configured cluster without a stream.
 */
export async function withEventStream<T>(
  bus: Bus,
  cluster: string,
  options: EventStreamOptions,
  writeSpec: () => Promise<T>,
): Promise<T> {
  try {
    await ensureEventStream(bus, cluster, options);
  } catch (error) {
    if (!OUT_OF_STORAGE_CODES.some((code) => isCausedBy(error, code))) throw error;
    // NATS has no capacity left for the stream. Free what removed clusters still reserve, and try once more.
    await releaseRemovedStreams(bus);
    await ensureEventStream(bus, cluster, options);
  }
  // A cluster of the same name may have been removed earlier. Its records must not apply to the new one.
  await forgetRemovedCluster(bus, cluster);
  const written = await writeSpec();
  // Create the stream again if it is missing. If this cluster is being added again after a removal, an uploader may have deleted the stream
  // just before the new spec was written.
  await ensureEventStream(bus, cluster, options);
  return written;
}

/**
 * Returns whether the cluster's spec was explicitly deleted from NATS. A spec that is merely absent does not count as deleted, because NATS
 * may have lost the spec, or the spec may be about to be written.
 */
function isRemovedCluster(bus: Bus, cluster: string): Promise<boolean> {
  return clusterSpecs(bus).wasDeleted(clusterKey(cluster));
}

/**
 * Deletes the event stream of a removed cluster if all its changes are uploaded, and otherwise returns the stream's state. The record of
 * the last uploaded stream sequence is deleted too, because a new stream would count its sequences from the start. If the cluster is added
 * again, capturing resumes at the end of its backups.
 */
export async function releaseStream(
  bus: Bus,
  cluster: string,
  forgetPosition = (key: string): Promise<unknown> => positions(bus).delete(key),
): Promise<StreamFacts | undefined> {
  const position = await positions(bus).get(positionKey(cluster));
  const facts = await streamFactsIfAny(bus, cluster);
  // The removal is checked after the reads above, as late as possible, because the cluster may be added again.
  if (!(await isRemovedCluster(bus, cluster))) return undefined;
  const hasBacklog = facts !== undefined && facts.messages > 0 && position?.value.sequence !== facts.lastSequence;
  if (hasBacklog) return facts;
  if (facts !== undefined) await removeEventStream(bus, cluster);
  if (position !== undefined) await forgetPosition(position.key);
  return undefined;
}

/**
 * Deletes the streams of all removed clusters, which needs the NATS role `operator`. A stream with a backlog stays, but its size limit is
 * lowered to free reserved disk space.
 */
export async function releaseRemovedStreams(bus: Bus): Promise<void> {
  const jsm = await bus.slowJsm();
  // Delete the upload position by a purge. The `operator` role may purge every stream, but may not write to the state bucket.
  const purge = (key: string) => jsm.streams.purge(bucketStream(STATE_BUCKET), { filter: stateSubject(key) });
  try {
    const managed = new Set(await clusterSpecs(bus).keys());
    // Collects all names first, because the list is paginated and deleting a stream would shift the pages.
    const streams: string[] = [];
    for await (const stream of jsm.streams.names()) streams.push(stream);
    for (const cluster of streams.map(clusterOfStream)) {
      if (cluster === undefined || managed.has(clusterKey(cluster))) continue;
      const keptStream = await releaseStream(bus, cluster, purge);
      // Skip a stream that was deleted, or whose limit is already that low.
      if (keptStream === undefined || keptStream.bytes + SPARE_BYTES >= keptStream.bytesMax) continue;
      await jsm.streams
        .update(eventsStream(cluster), { max_bytes: keptStream.bytes + SPARE_BYTES })
        .catch((error: unknown) => {
          // NATS refuses every update while it is above its storage limit, which must not prevent the removal of a cluster.
          if (!isApiError(error, API_ERROR.streamNotFound) && !isOverCapacity(error)) throw error;
        });
    }
  } catch (error) {
    throw toBusError(error, 'Releasing the streams of removed clusters');
  }
}

/** Returns a lower bound of the reserved disk space that `releaseRemovedStreams` frees for the stream of a removed cluster. */
export function releasableBytes({ bytes, bytesMax }: Pick<StreamFacts, 'bytes' | 'bytesMax'>): number {
  return Math.max(0, bytes === 0 ? bytesMax : bytesMax - bytes - SPARE_BYTES);
}

function isCausedBy(error: unknown, code: number): boolean {
  return isEtcdOpsError(error) && isApiError(error.cause, code);
}
