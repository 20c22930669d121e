import type { FullEntry, TimelineInventory } from './inventory.ts';

type TimedFull = Pick<FullEntry, 'createdAtMs' | 'manifest'>;

/**
 * Returns a time by which the cluster had certainly reached the last revision of a full. A full that was built from other backups has that
 * time in `seenAt`, because it was created later.
 */
export function reachedMsOf({ createdAtMs, manifest }: TimedFull): number {
  return manifest.seenAt === undefined ? createdAtMs : Date.parse(manifest.seenAt);
}

/**
 * Returns when the cluster was last known to be in the state of this full, or undefined if that is unknown. A `stale` full comes from a
 * member without quorum, which may have fallen behind long before. Older versions of `compact` did not record the time of their sources.
 */
export function seenMsOf(full: TimedFull): number | undefined {
  const { manifest } = full;
  if (manifest.seenAt !== undefined) return Date.parse(manifest.seenAt);
  return manifest.stale === true || manifest.cause === 'compact' ? undefined : full.createdAtMs;
}

/**
 * A time at which the cluster was certainly observed, at the revision of a full or below: that of the full itself, otherwise the newest
 * known time below it in the timeline. Undefined when none is known.
 */
export function seenMsAtOrBelow(
  full: FullEntry,
  { fulls, deltas }: Pick<TimelineInventory, 'fulls' | 'deltas'>,
): number | undefined {
  const own = seenMsOf(full);
  if (own !== undefined) return own;
  const below = [
    ...fulls.filter(({ revision }) => revision <= full.revision).map((other) => seenMsOf(other) ?? 0),
    ...deltas.filter(({ last }) => last <= full.revision).map(({ lastObservedMs }) => lastObservedMs),
  ];
  const newest = below.reduce((latest, timeMs) => Math.max(latest, timeMs), 0);
  return newest === 0 ? undefined : newest;
}

/**
 * `seenAt` for a full made from another full and the deltas after it. Undefined when no time of its last revision is known: the new full
 * must not claim one.
 */
export function seenMsOfSources(full: TimedFull, deltas: readonly { lastObservedMs: number }[]): number | undefined {
  const own = seenMsOf(full);
  const last = deltas.at(-1);
  if (last === undefined) return own;
  return last.lastObservedMs === 0 ? undefined : Math.max(last.lastObservedMs, own ?? 0);
}
