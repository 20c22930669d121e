import { readSummary, type ClusterReport, type LastDone, type Position } from '@etcd-ops/bus';
import { parseObjectKey } from '@etcd-ops/core';

type DurableState = NonNullable<ClusterReport['durable']>;

/**
 * Returns the newest revision that has been uploaded to the repository. It comes from the uploader's `position` or from the last full
 * snapshot, whichever is newer. `position` advances only with deltas, so it falls behind if deltas are disabled.
 *
 * A restore of etcd can lower the revision, and then begins a new timeline. Timeline numbers are therefore compared before revisions.
 */
export function durableState(position: Position | undefined, lastFull: LastDone | undefined): DurableState | undefined {
  const full = stateOfFull(lastFull);
  if (position === undefined) return full;
  const { timeline, revision } = position;
  const at = capturedAt(position);
  const recorded = { timeline, revision, at };
  if (full === undefined) return recorded;
  // A later full snapshot at the same revision shows that the cluster was unchanged until the time of that snapshot.
  // The first difference that is not zero decides.
  const fullIsNewerBy = full.timeline - timeline || full.revision - revision || Date.parse(full.at) - Date.parse(at);
  return fullIsNewerBy > 0 ? full : recorded;
}

/**
 * Returns when the changes in the newest delta were captured. The upload may happen much later, for example after a restart. The upload
 * time would be misleading, because the delta does not contain the writes made between capture and upload.
 */
function capturedAt({ deltaKey = '', updatedAt }: Position): string {
  const delta = parseObjectKey(deltaKey);
  // The key's time is 0 if it is unknown. A time after the upload can come only from a wrong clock.
  const observedMs = delta?.kind === 'delta' ? delta.lastObservedMs : 0;
  return observedMs > 0 && observedMs < Date.parse(updatedAt) ? new Date(observedMs).toISOString() : updatedAt;
}

/** Derives the uploaded state from the last full snapshot. That has every change before its start time, which is in its object key. */
function stateOfFull(done: LastDone | undefined): DurableState | undefined {
  const { key, timeline, revision } = readSummary('full', done?.summary);
  if (done?.ok !== true || timeline === undefined || revision === undefined) return undefined;
  const parsed = key === undefined ? undefined : parseObjectKey(key);
  const at = parsed?.kind === 'full' ? new Date(parsed.createdAtMs).toISOString() : done.finishedAt;
  return { timeline, revision, at };
}
