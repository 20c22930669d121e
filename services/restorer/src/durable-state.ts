import type { ClusterReport, LastDone, Position } from '@etcd-ops/bus';
import { parseObjectKey } from '@etcd-ops/core';

type DurableState = NonNullable<ClusterReport['durable']>;

/**
 * Returns the newest revision that is stored in the repository. The uploader's `position` advances only with deltas, so the last full
 * snapshot is newer if deltas are off. States are ordered by timeline first, because revisions start over when etcd is restored.
 */
export function durableState(position: Position | undefined, lastFull: LastDone | undefined): DurableState | undefined {
  const full = stateOfFull(lastFull);
  if (position === undefined) return full;
  const { timeline, revision } = position;
  const at = capturedAt(position);
  const recorded = { timeline, revision, at };
  if (full === undefined) return recorded;
  // After a full of the same revision, the cluster is known to have been unchanged until then.
  const order = full.timeline - timeline || full.revision - revision || Date.parse(full.at) - Date.parse(at);
  return order > 0 ? full : recorded;
}

/** A delta may be stored long after its capture, as after a restart, and lacks what etcd has taken in between. */
function capturedAt({ deltaKey = '', updatedAt }: Position): string {
  const delta = parseObjectKey(deltaKey);
  const observedMs = delta?.kind === 'delta' ? delta.lastObservedMs : 0;
  return observedMs > 0 && observedMs < Date.parse(updatedAt) ? new Date(observedMs).toISOString() : updatedAt;
}

/** Derives the durable state from the last full. It contains every change before its start, and its key records that time. */
function stateOfFull(done: LastDone | undefined): DurableState | undefined {
  const { key, timeline, revision } = done?.summary ?? {};
  if (done?.ok !== true || typeof timeline !== 'number' || typeof revision !== 'number') return undefined;
  const parsed = typeof key === 'string' ? parseObjectKey(key) : undefined;
  const at = parsed?.kind === 'full' ? new Date(parsed.createdAtMs).toISOString() : done.finishedAt;
  return { timeline, revision, at };
}
