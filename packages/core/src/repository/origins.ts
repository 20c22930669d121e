import type { Origin } from './full-manifest.ts';
import type { FullEntry, TimelineInventory } from './inventory.ts';

/** The smallest safe bump of any release: one minute at 100,000 revisions per second. A safe bump leads to a multiple of 1,000. */
const SAFE_BUMP_MIN = 6_000_000;
const SAFE_BUMP_STEP = 1_000;
/** A jump by a multiple of this counts as a manual bump. Operators use round numbers, such as the 1,000,000,000 in etcd's guide. */
const ROUND_BUMP_STEP = 100_000;

/**
 * Returns one `Origin` for each restore of the cluster during a timeline, with the revision at which the restored cluster began
 * (`startsAt`). At most one restore started the timeline (`fork`). The other restores bumped the revision and continued it. Origins that
 * were found by comparing backed-up changes (`traced`) override those in manifests.
 */
function originsOf({ timeline, fulls, traced = [] }: TimelineInventory): Origin[] {
  const all = [...fulls.flatMap(({ manifest }) => manifest.origins ?? []), ...traced];
  // Keep one origin for each start revision, and only one from an earlier timeline. The last entry for a key wins.
  return [...new Map(all.map((one) => [one.timeline === timeline ? one.startsAt : 'fork', one])).values()];
}

/** Returns the backup whose restore started this timeline. That backup belongs to an earlier timeline. */
export function forkOriginOf(timeline: TimelineInventory): Origin | undefined {
  return originsOf(timeline).find((origin) => origin.timeline < timeline.timeline);
}

/** Identifies a restored backup from an earlier timeline. */
export type RestoredState = Pick<Origin, 'timeline' | 'revision' | 'isLossless'>;

/**
 * Returns the most recently restored backup that comes from an earlier timeline. Its restore either started the given timeline, or happened
 * later with a revision bump.
 */
export function lastRestoredState(timeline: TimelineInventory): RestoredState | undefined {
  const { source } =
    originsOf(timeline).findLast((origin) => (origin.source?.timeline ?? Infinity) < timeline.timeline) ?? {};
  // `source` has no `isLossless` flag, so the flag is derived here. If the restored revision is known exactly, nothing up to it was lost.
  // To find out whether later revisions were lost, callers compare it with the newest revision of the source's timeline.
  return source === undefined
    ? forkOriginOf(timeline)
    : { ...source, ...(!source.isLowerBound && { isLossless: true }) };
}

/**
 * Finds the restore whose revision bump explains the jump in revisions before a full snapshot. etcd-ops before 0.4 did not record restores
 * in manifests, and up to 0.9 it did not record restores of another cluster's data. In backups from those versions, a bump is inferred from
 * the size of the jump.
 * @param after The last restorable revision before that snapshot.
 */
export function raiseBefore(timeline: TimelineInventory, full: FullEntry, after: number): Origin | undefined {
  // A bump marks all earlier revisions as compacted, so the snapshot's compact revision is where the restored cluster began.
  const { compactRevision: startsAt, origins, raftIndex = Infinity } = full.manifest;
  const recorded = originsOf(timeline).find((one) => one.timeline === timeline.timeline && one.startsAt === startsAt);
  // Correct a wrong record from etcd-ops 0.9 or earlier. If etcd had never been written to (revision 1), and the decryption key was
  // unavailable, those versions assumed that any restored data continued the empty etcd's history.
  if (recorded?.isLowerBound === true && after === 1) return { ...recorded, revision: 0 };
  // Without a record and without a jump, the result is undefined.
  if (recorded !== undefined || startsAt <= after) return recorded;
  const jump = startsAt - after;
  // Every write needs a raft entry. If the raft log is at least as long as the jump, the revisions may really have been written, so no bump
  // is assumed.
  if (origins !== undefined && raftIndex >= jump) return undefined;
  // The jump looks like a safe bump, or like a manual one.
  const isBump = (jump >= SAFE_BUMP_MIN && startsAt % SAFE_BUMP_STEP === 0) || jump % ROUND_BUMP_STEP === 0;
  return isBump ? { timeline: timeline.timeline, revision: after, startsAt, isLowerBound: true } : undefined;
}
