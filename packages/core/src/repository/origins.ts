import type { Origin } from './full-manifest.ts';
import type { FullEntry, TimelineInventory } from './inventory.ts';

/** The smallest bump that `planSafeBump` makes: one minute at 100,000 revisions per second. It bumps to a multiple of 1,000. */
const SAFE_BUMP_MIN = 6_000_000;
const SAFE_BUMP_STEP = 1_000;
/**
 * A jump in revisions by a multiple of this number is taken to be a manual revision bump. Operators bump by round numbers, such as the
 * 1,000,000,000 in etcd's guide.
 */
const ROUND_BUMP_STEP = 100_000;

/**
 * Returns one `Origin` for each restore in a timeline. An origin names the restored timeline and revision, and the revision at which the
 * restored cluster began (`startsAt`). At most one restore began the timeline (`fork`), and the others bumped the revision within it. An
 * origin that was found by comparing rows (`traced`) overrides that of a manifest.
 */
function originsOf({ timeline, fulls, traced = [] }: TimelineInventory): Origin[] {
  const all = [...fulls.flatMap(({ manifest }) => manifest.origins ?? []), ...traced];
  return [...new Map(all.map((one) => [one.timeline === timeline ? one.startsAt : 'fork', one])).values()];
}

/** Returns the state of an earlier timeline from which this one began. */
export function forkOriginOf(timeline: TimelineInventory): Origin | undefined {
  return originsOf(timeline).find((origin) => origin.timeline < timeline.timeline);
}

/** A state of an earlier timeline that a restore has brought back. */
export type RestoredState = Pick<Origin, 'timeline' | 'revision' | 'isLossless'>;

/**
 * Returns the state of an earlier timeline that was last restored into this one, either when this timeline began or later with a revision
 * bump.
 */
export function lastRestoredState(timeline: TimelineInventory): RestoredState | undefined {
  const { source } =
    originsOf(timeline).findLast((origin) => (origin.source?.timeline ?? Infinity) < timeline.timeline) ?? {};
  // `source` has no `isLossless` flag, so it is derived here. An exact source has lost nothing up to its revision. Callers check for later
  // losses by comparing that revision with the end of the source's timeline.
  return source === undefined
    ? forkOriginOf(timeline)
    : { ...source, ...(!source.isLowerBound && { isLossless: true }) };
}

/**
 * Finds the restore whose revision bump explains the jump in revisions before a full snapshot. Versions before 0.4 recorded no restores,
 * and versions up to 0.9 recorded none for data from another cluster. In backups of those versions, a bump is inferred from the size of the
 * jump.
 * @param after The last restorable revision before that snapshot.
 */
export function raiseBefore(timeline: TimelineInventory, full: FullEntry, after: number): Origin | undefined {
  const { compactRevision: startsAt, origins, raftIndex = Infinity } = full.manifest;
  const known = originsOf(timeline).find((one) => one.timeline === timeline.timeline && one.startsAt === startsAt);
  // Without the decryption key, versions up to 0.9 treated any data as the continuation of an etcd that had never been written to.
  if (known?.isLowerBound === true && after === 1) return { ...known, revision: 0 };
  if (known !== undefined || startsAt <= after) return known;
  const by = startsAt - after;
  // Every write needs a raft entry. If the raft log is at least as long as the jump, the revisions may really have been written, so no bump
  // is assumed.
  if (origins !== undefined && raftIndex >= by) return undefined;
  const isBump = (by >= SAFE_BUMP_MIN && startsAt % SAFE_BUMP_STEP === 0) || by % ROUND_BUMP_STEP === 0;
  return isBump ? { timeline: timeline.timeline, revision: after, startsAt, isLowerBound: true } : undefined;
}
