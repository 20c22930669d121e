import { isInFuture } from '@etcd-ops/texts';
import { seenMsAtOrBelow, type FullEntry, type TimelineInventory } from '@etcd-ops/core';

export interface SeenFull {
  full: FullEntry;
  /** When the cluster was in that state; 0 when unknown. */
  timeMs: number;
}

/**
 * Returns the full snapshot with the most recent data. Snapshots are ordered by when etcd had their data, not by when the files were
 * written. So a new file with old data does not make the backups look fresh. Examples are a snapshot that `compact` built from old backups,
 * and a snapshot of a member without a quorum.
 *
 * A snapshot that is dated in the future is used only if there is no other. Otherwise it would count as the newest snapshot until that
 * date.
 */
export function newestSeen(timelines: readonly TimelineInventory[], nowMs: number): SeenFull | undefined {
  const fulls = timelines
    .flatMap((timeline) => timeline.fulls.map((full) => ({ full, timeMs: seenMsAtOrBelow(full, timeline) ?? 0 })))
    .toSorted((left, right) => left.timeMs - right.timeMs);
  return fulls.findLast(({ timeMs }) => !isInFuture(timeMs, nowMs)) ?? fulls.at(-1);
}

/** Splits the backup files of one timeline into those with plausible dates and those that are dated in the future. */
export function splitByDate(
  timeline: TimelineInventory,
  nowMs: number,
): { dated: TimelineInventory; future: { key: string; timeMs: number }[] } {
  const future = [
    ...timeline.fulls.map((full) => ({ key: full.key, timeMs: seenMsAtOrBelow(full, timeline) ?? 0 })),
    ...timeline.deltas.map(({ key, lastObservedMs }) => ({ key, timeMs: lastObservedMs })),
  ].filter(({ timeMs }) => isInFuture(timeMs, nowMs));
  const keys = new Set(future.map(({ key }) => key));
  const isDated = ({ key }: { key: string }): boolean => !keys.has(key);
  return {
    dated: { ...timeline, fulls: timeline.fulls.filter(isDated), deltas: timeline.deltas.filter(isDated) },
    future,
  };
}
