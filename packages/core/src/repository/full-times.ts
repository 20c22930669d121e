import type { FullEntry, TimelineInventory } from './inventory.ts';

type TimedFull = Pick<FullEntry, 'createdAtMs' | 'manifest'>;

/**
 * Returns a time by which the cluster had certainly reached the last revision of a full snapshot. A snapshot that was derived from other
 * backups records this time in `seenAt`, because its creation time is later.
 */
export function reachedMsOf({ createdAtMs, manifest }: TimedFull): number {
  return manifest.seenAt === undefined ? createdAtMs : Date.parse(manifest.seenAt);
}

/**
 * Returns when the cluster was last known to be in the state of this full snapshot, or undefined if the time is unknown. It is unknown for
 * a `stale` snapshot, whose member had no quorum and may have fallen behind long before. It is also unknown for snapshots from older
 * versions of `compact`, which did not record the time of their sources.
 */
export function seenMsOf(full: TimedFull): number | undefined {
  const { manifest } = full;
  if (manifest.seenAt !== undefined) return Date.parse(manifest.seenAt);
  return manifest.stale === true || manifest.cause === 'compact' ? undefined : full.createdAtMs;
}

/**
 * Returns a time at which the cluster was certainly observed at or below the revision of a full snapshot. If the snapshot records no
 * observation time, the newest known time of a lower revision in its timeline is used. The result is undefined if no time is known.
 */
export function seenMsAtOrBelow(
  full: FullEntry,
  { fulls, deltas }: Pick<TimelineInventory, 'fulls' | 'deltas'>,
): number | undefined {
  const fullSeenMs = seenMsOf(full);
  if (fullSeenMs !== undefined) return fullSeenMs;
  // 0 stands for an unknown time.
  const below = [
    ...fulls.filter(({ revision }) => revision <= full.revision).map((other) => seenMsOf(other) ?? 0),
    ...deltas.filter(({ last }) => last <= full.revision).map(({ lastObservedMs }) => lastObservedMs),
  ];
  const newest = below.reduce((latest, timeMs) => Math.max(latest, timeMs), 0);
  return newest === 0 ? undefined : newest;
}

/**
 * Returns the time at which the cluster was last seen in the state of a snapshot that is built from another full snapshot and its deltas.
 * The result goes into the manifest field `seenAt`. It is undefined if the time of the last revision is unknown, because the new snapshot
 * must not record a guess.
 */
export function seenMsOfSources(full: TimedFull, deltas: readonly { lastObservedMs: number }[]): number | undefined {
  const fullSeenMs = seenMsOf(full);
  const last = deltas.at(-1);
  if (last === undefined) return fullSeenMs;
  return last.lastObservedMs === 0 ? undefined : Math.max(last.lastObservedMs, fullSeenMs ?? 0);
}
