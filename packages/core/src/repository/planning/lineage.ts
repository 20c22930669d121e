import { rangesOf } from './coverage.ts';
import type { Inventory, TimelineInventory } from '../inventory.ts';
import { noBackup } from './not-restorable.ts';
import { forkOriginOf } from '../origins.ts';

/** The revisions of one timeline that are above `after` and at most `to`. */
export interface Stretch {
  timeline: TimelineInventory;
  after: number;
  to: number;
}

/**
 * The history of a cluster across restores. For example, restoring revision 500 of timeline 1 starts timeline 2. The lineage of timeline 2
 * then has two stretches: timeline 1 up to revision 500, and timeline 2 above it.
 */
export interface Lineage {
  inventory: Inventory;
  timeline: TimelineInventory;
  /** The revision ranges that make up the history, oldest first and without gaps. The last range belongs to `timeline`, and has no end. */
  stretches: Stretch[];
}

/**
 * Returns the history of a timeline across restores, using only the restores that the inventory records. It does not read the store.
 * `openLineage` also finds restores that are not recorded.
 * @param wanted Default: the newest timeline that has any backups.
 */
export function lineageOf(inventory: Inventory, wanted?: number): Lineage {
  const timeline = inventory.timelines.findLast(
    (one) => (wanted ?? one.timeline) === one.timeline && one.fulls.length + one.deltas.length > 0,
  );
  if (timeline === undefined) throw noBackup(inventory, wanted);
  return { inventory, timeline, stretches: stretchesTo(inventory, timeline, Infinity) };
}

/** Returns the stretches up to revision `to`, following the timeline's origins back recursively. */
function stretchesTo(inventory: Inventory, timeline: TimelineInventory, to: number): Stretch[] {
  const ownTimelineOnly = [{ timeline, after: 0, to }];
  const origin = forkOriginOf(timeline);
  const source = inventory.timelines.find((one) => one.timeline === origin?.timeline);
  if (origin === undefined || source === undefined) return ownTimelineOnly;
  const inheritedTo = Math.min(origin.revision, endOf(source), to);
  const inherited = stretchesTo(inventory, source, inheritedTo);
  // Retention may have deleted the backups from which the cluster was restored. In that case, use only the current timeline. Its first full
  // snapshot still contains the restored keys.
  if (!rangesOf(inherited.at(-1)!.timeline).some((range) => range.from <= inheritedTo && inheritedTo <= range.to)) {
    return ownTimelineOnly;
  }
  // If the inherited history already reaches `to`, this timeline adds nothing.
  return inheritedTo < to ? [...inherited, { timeline, after: inheritedTo, to }] : inherited;
}

/** Returns the newest restorable revision of a timeline, or 0 if there is none. */
export function endOf(timeline: TimelineInventory): number {
  return rangesOf(timeline).at(-1)?.to ?? 0;
}

/** Returns the stretches that make up a lineage. For a single timeline, it returns one unbounded range. */
export function stretchesOf(source: TimelineInventory | Lineage): Stretch[] {
  return 'stretches' in source ? source.stretches : [{ timeline: source, after: 0, to: Infinity }];
}

/** Returns the stretch that contains a revision. There always is one, because the last stretch has no end. */
export function stretchAt({ stretches }: Pick<Lineage, 'stretches'>, revision: number): Stretch {
  return stretches.find(({ to }) => revision <= to)!;
}

/**
 * Returns the newest earlier timeline that has revisions from which the current data does not descend. Such revisions were discarded by a
 * restore, or belong to another cluster.
 */
export function timelineLeftOut({ inventory, timeline, stretches }: Lineage): number | undefined {
  const includedTo = (one: TimelineInventory): number => stretches.find((stretch) => stretch.timeline === one)?.to ?? 0;
  return inventory.timelines.findLast((one) => one.timeline < timeline.timeline && endOf(one) > includedTo(one))
    ?.timeline;
}
