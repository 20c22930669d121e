import type { ClusterReport } from '@etcd-ops/bus';
import {
  hasUnreadableProof,
  isNewestTimelineRestored,
  type DeltaEntry,
  type Inventory,
  type Proofs,
} from '@etcd-ops/core';
import { isInFuture } from '@etcd-ops/texts';
import { newestSeen, splitByDate } from './newest-seen.ts';

/** The newest backups and test restores of a repository. A field is 0 if there is no such backup or test, and absent if unknown. */
export type LastStored = NonNullable<NonNullable<ClusterReport['repository']>['lastStored']>;

const NONE = { timeMs: 0, revision: 0, bytes: 0 };

/** Summarizes the newest backups and test restores for the metrics, from the repository, so that this host's tasks do not matter. */
export function findLastStored({ timelines }: Inventory, proofs: Proofs, nowMs: number): LastStored {
  const isCredible = (timeMs: number): boolean => timeMs > 0 && !isInFuture(timeMs, nowMs);
  const withFulls = timelines.filter(({ fulls }) => fulls.length > 0);
  const [oldest, newest] = [withFulls[0], withFulls.at(-1)];
  const last: LastStored = { isRestored: isNewestTimelineRestored({ timelines }) };

  const seen = newest && newestSeen([newest], nowMs);
  if (seen === undefined) last.full = { ...NONE, keys: 0 };
  else if (isCredible(seen.timeMs)) {
    const { revision, bytes, manifest } = seen.full;
    last.full = { timeMs: seen.timeMs, revision, bytes, ...(manifest.keys !== undefined && { keys: manifest.keys }) };
  }

  const deltas = newest === undefined ? [] : splitByDate(newest, nowMs).dated.deltas;
  const delta = deltas.length === 0 ? undefined : deltas.reduce(laterDelta);
  if (delta !== undefined && isCredible(delta.lastObservedMs)) {
    last.delta = { timeMs: delta.lastObservedMs, revision: delta.last, bytes: delta.bytes };
    // Deltas that all have implausible times leave the field absent.
  } else if ((newest?.deltas.length ?? 0) === 0) last.delta = NONE;

  const startedAt = oldest?.record?.startedAt;
  last.beganMs = startedAt === undefined ? (oldest?.fulls[0]?.createdAtMs ?? 0) : Date.parse(startedAt);

  // A record with `damaged` does not come from a test restore, but from another operation that found a damaged object.
  const failed = proofs.chains.find(({ record }) => record.verdict === 'failed' && record.damaged === undefined);
  for (const [field, proof] of [['provenMs', proofs.proven] as const, ['proofFailedMs', failed] as const]) {
    if (proof === undefined) {
      // An unreadable record may be such a test restore, so the value is unknown then.
      if (!hasUnreadableProof(proofs.listed)) last[field] = 0;
    } else if (isCredible(Date.parse(proof.record.provedAt))) last[field] = Date.parse(proof.record.provedAt);
  }
  return last;
}

/** Returns the delta that ends at the later revision. If both end at the same revision, returns the one that begins later. */
function laterDelta(left: DeltaEntry, right: DeltaEntry): DeltaEntry {
  return (left.last - right.last || left.first - right.first) > 0 ? left : right;
}
