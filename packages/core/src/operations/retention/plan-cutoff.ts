// Plans the deletion of all data from before the cutoff, regardless of the retention policy. The state at the cutoff and all later states
// stay restorable.
//
// Some objects that later states need also contain older data: the full snapshot before the cutoff, the history inside later full
// snapshots, and deltas that span the cutoff. These objects are first rewritten without the older data (`rebuild` and `trim`), and the
// originals are then deleted like the others.
import { canRestore, lowestRevision } from '../../repository/planning/coverage.ts';
import { authDiffers } from '../../repository/auth-state.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { parseObjectKey } from '../../repository/keys/object-key.ts';
import { forkOriginOf } from '../../repository/origins.ts';
import { findRivals, rivalsAt } from '../../repository/planning/overlaps.ts';
import { planRestore } from '../../repository/planning/plan-restore.ts';
import { lostSpans, promiseOf } from '../../repository/planning/promised.ts';
import { unusableObjects } from '../../repository/proofs/proof-doubts.ts';
import { readInventory } from '../../repository/read-inventory.ts';
import type { PinRecord } from '../../repository/retention-records.ts';
import type { ObjectInfo } from '../../storage/common/object-store.ts';
import { livePins, recordsOf, type Collection, type CollectionOptions } from './collect.ts';
import { lossesOf } from './losses.ts';
import { decideFull, keepLockedObjects } from './plan-retention.ts';
import { readLocks } from './read-locks.ts';
import type { RetentionDecision, RetentionPlan } from './retention-decision.ts';
import { stageRemoval } from './stage-removal.ts';
import { markedKeys } from '../../repository/read-retention-records.ts';
import { requireAvailable } from '../../repository/planning/unavailable-fulls.ts';

/** The oldest state that is kept. */
export interface Cutoff {
  timeline: number;
  revision: number;
  /**
   * The cutoff as a time, if the user specified a time. A full snapshot from before this time is replaced even if it has exactly the
   * revision at the cutoff. The user may be erasing old backups because their encryption key was stolen.
   */
  timeMs?: number | undefined;
  /**
   * The time by which the cluster had reached the revision at the cutoff. This time is currently stored in a delta that will be deleted, so
   * the replacement full snapshot must record it.
   */
  reachedByMs?: number | undefined;
}

/**
 * The plan for deleting all data from before a cutoff. `rebuild` and `trim` list objects that must be rewritten first, so the plan MUST NOT
 * be applied while either has entries.
 */
export interface CutoffCollection extends Collection {
  /** The full snapshots to store, each made from `source` and the deltas up to `revision`. */
  rebuild: { source: FullEntry; revision: number; compactAt: number }[];
  /** The deltas that must be rewritten to begin at the revision after the cutoff. */
  trim: DeltaEntry[];
  /** The pins that keep data from before the cutoff. */
  pins: PinRecord[];
}

const REASONS = {
  later: 'has no data from before the point in time',
  before: 'has data from before the point in time',
  pinned: 'a pin needs it',
  damaged: 'cannot be read, so it may have data from before the point in time',
};

/** Reads a repository, and plans the deletion of all data before a cutoff. */
export async function planCutoff(
  cutoff: Cutoff,
  { store, cluster, now, signal }: Pick<CollectionOptions, 'store' | 'cluster' | 'now' | 'signal'>,
): Promise<CutoffCollection> {
  const listed: ObjectInfo[] = [];
  const inventory = await readInventory(store, cluster, { signal, onListed: (object) => void listed.push(object) });
  const [records, nowMs] = [recordsOf(inventory), now()];
  // Check for temporarily unreadable full snapshots. Such a snapshot may be the only one from which the oldest remaining state, or a pinned
  // state, can be restored.
  for (const { timeline, revision } of [cutoff, ...livePins(records, nowMs).map(({ record }) => record)]) {
    requireAvailable(inventory, { kind: 'revision', timeline, revision });
  }
  // Collect the objects that are already marked for deletion. An interrupted run may have deleted only the manifest of a full snapshot
  // after the cutoff, and left its other objects marked.
  const marked = new Set(records.marks.flatMap(markedKeys));
  const old = new Set(
    [
      ...listed.filter(({ key }) => isNamedBefore(key, cutoff)),
      ...inventory.incomplete.filter(({ key }) => marked.has(key)),
      ...inventory.timelines.flatMap((timeline) => oldFulls(timeline, cutoff)),
    ].map(({ key }) => key),
  );
  // A pin stands in the way if it needs old objects, or if it pins a state before the cutoff.
  const pinned = livePins(records, nowMs)
    .map(({ record }) => ({ record, keys: pinnedKeys(inventory, record, cutoff).filter((key) => old.has(key)) }))
    .filter(({ record, keys }) => keys.length > 0 || precedes(record, cutoff));
  const decided = decide(inventory, listed, { old, pinned: new Set(pinned.flatMap(({ keys }) => keys)) });
  const plan = keepLockedObjects(decided, await readLocks(store, decided.remove, { nowMs, signal }));
  const { rebuild, trim } = planRewrites(inventory, cutoff, old);
  const losses = lossesOf(withRewritten(inventory, { rebuild, trim }, cutoff), plan.remove);
  // The new promise drops everything before the cutoff. Gaps after the cutoff stay in it, so that they are still reported.
  const stillLost = lostSpans(inventory).filter(({ timeline, to }) => !precedes({ timeline, revision: to }, cutoff));
  const fulls = inventory.promise?.record?.fulls.filter((full) => !precedes(full, cutoff)) ?? [];
  return {
    inventory,
    plan,
    stage: stageRemoval(plan, records, { nowMs, graceMs: 0 }),
    losses,
    releasedPins: [],
    promise: promiseOf(inventory, [...losses.left, ...stillLost], fulls),
    rebuild,
    trim,
    pins: pinned.map(({ record }) => record),
  };
}

/** Returns whether the first state is before the cutoff, comparing timelines first and then revisions. */
export function precedes({ timeline, revision }: Cutoff, cutoff: Cutoff): boolean {
  return (timeline - cutoff.timeline || revision - cutoff.revision) < 0;
}

/**
 * Returns whether the name of an object shows that the object has data from before the cutoff. For a delta, the revision just before its
 * first change is compared with the cutoff. So a delta that begins exactly at the cutoff counts as being from before the cutoff.
 */
export function isNamedBefore(key: string, cutoff: Cutoff): boolean {
  const parsed = parseObjectKey(key);
  if (parsed?.kind === 'delta' || parsed?.kind === 'summary') {
    return precedes({ timeline: parsed.timeline, revision: parsed.first - 1 }, cutoff);
  }
  const isAtOneRevision =
    parsed?.kind === 'full' ||
    parsed?.kind === 'manifest' ||
    parsed?.kind === 'host-files' ||
    parsed?.kind === 'leases';
  return isAtOneRevision && precedes(parsed, cutoff);
}

/**
 * Returns the lowest revision that one timeline may keep. Even a timeline that began after the cutoff may contain older revisions, because
 * it was restored from an earlier one.
 */
function lowestKeptRevision(backups: TimelineInventory, { timeline, revision }: Cutoff): number {
  // A timeline before the cutoff's keeps nothing.
  if (backups.timeline <= timeline) return backups.timeline === timeline ? revision : Infinity;
  const start = forkOriginOf(backups)?.startsAt ?? backups.record?.startedAtRevision ?? Infinity;
  return Math.min(revision, start, backups.fulls[0]?.revision ?? 1);
}

/**
 * Returns the full snapshots that contain data from before the cutoff. A snapshot that was taken from etcd includes free pages, which can
 * hold recently deleted values. So it contains older data even if it was compacted at exactly the cutoff revision.
 */
function oldFulls(backups: TimelineInventory, cutoff: Cutoff): FullEntry[] {
  const floor = lowestKeptRevision(backups, cutoff);
  const { timeMs = 0, reachedByMs = Infinity } = cutoff;
  // A snapshot that an earlier run has already rebuilt for this cutoff: it was made after the cutoff's time, and records a time that fits.
  const isRebuilt = (full: FullEntry): boolean =>
    full.manifest.cause === 'compact' && full.createdAtMs >= timeMs && reachedMsOf(full) <= reachedByMs;
  return backups.fulls.filter((full) => lowestRevision(full) < floor || (!precedes(cutoff, full) && !isRebuilt(full)));
}

/**
 * Returns the objects that must not be deleted despite the cutoff, because a pin needs them. A pin at or after the cutoff normally switches
 * to a replacement full snapshot. The pin keeps its original snapshot only if the replacement would have different etcd users.
 */
function pinnedKeys(inventory: Inventory, pin: PinRecord, cutoff: Cutoff): string[] {
  const backups = inventory.timelines.find(({ timeline }) => timeline === pin.timeline);
  if (backups === undefined || !canRestore(backups, pin.revision)) return [];
  // The ID of a pin is accepted as the name of a snapshot.
  const { full, deltas } = planRestore(inventory, { kind: 'snapshot', key: pin.id });
  if (!precedes(pin, cutoff)) {
    const newest = backups.fulls.findLast(({ revision }) => revision === full.revision)!;
    return authDiffers(newest.manifest, full.manifest) ? [full.key] : [];
  }
  // A pin before the cutoff keeps all that its restore may read: the snapshot, deltas, diverged deltas to compare, and lease objects.
  const last = deltas.at(-1)?.last ?? 0;
  return [
    full,
    ...backups.deltas.filter((delta) => delta.last > full.revision && delta.first <= last),
    ...rivalsAt(findRivals(backups.deltas), full.revision),
    ...(backups.leases ?? []).filter(({ revision }) => revision >= full.revision && revision <= pin.revision),
  ].map(({ key }) => key);
}

/**
 * Decides whether to keep or delete each object in the repository, including damaged and incomplete backups. The result is sorted in the
 * order in which `removeObjects` must delete the objects.
 */
function decide(
  { timelines, summaries = [] }: Inventory,
  listed: readonly ObjectInfo[],
  { old, pinned }: Record<'old' | 'pinned', ReadonlySet<string>>,
): RetentionPlan {
  const codeOf = (key: string) => (pinned.has(key) ? 'pinned' : old.has(key) ? 'before' : 'later');
  const decisionOf = (
    kind: RetentionDecision['kind'],
    { key, bytes }: Pick<ObjectInfo, 'key' | 'bytes'>,
  ): RetentionDecision => {
    // A damaged object that is not known to be old is kept, and reported as damaged.
    const code = kind === 'damaged' && !old.has(key) ? kind : codeOf(key);
    return { keys: [key], kind, bytes, code, reason: REASONS[code] };
  };
  const usable = [
    ...timelines
      .flatMap(({ fulls }) => fulls)
      .map((full) => decideFull(full, codeOf(full.key), REASONS[codeOf(full.key)])),
    ...timelines.flatMap(({ deltas }) => deltas.toReversed()).map((delta) => decisionOf('delta', delta)),
    ...timelines.flatMap(({ leases = [] }) => leases).map((leases) => decisionOf('leases', leases)),
    ...summaries.map((summary) => decisionOf('summary', summary)),
  ];
  const known = new Set(usable.flatMap(({ keys }) => keys));
  // The inventory omits damaged and incomplete objects. Add those that are old, and full snapshots, which may contain old history.
  const others = listed.filter(({ key }) => !known.has(key) && (old.has(key) || parseObjectKey(key)?.kind === 'full'));
  const all = [...usable, ...others.map((other) => decisionOf('damaged', other))];
  return { keep: all.filter(({ code }) => code !== 'before'), remove: all.filter(({ code }) => code === 'before') };
}

type Rewrites = Pick<CutoffCollection, 'rebuild' | 'trim'>;

/** Returns the objects that later states need but that contain old data, and so must be rewritten. */
function planRewrites(inventory: Inventory, cutoff: Cutoff, old: ReadonlySet<string>): Rewrites {
  const { timeline, revision } = cutoff;
  const unusable = unusableObjects(inventory);
  // Rebuild each old snapshot at or after the cutoff. Of several at one revision, take the newest that has not failed a verification.
  const rebuild = inventory.timelines.flatMap((backups) =>
    [...Map.groupBy(backups.fulls, (full) => full.revision).values()]
      .map((sameRevision) => sameRevision.findLast(({ key }) => !unusable.has(key)) ?? sameRevision.at(-1)!)
      .filter((source) => old.has(source.key) && !precedes(source, cutoff))
      .map((source) => ({ source, revision: source.revision, compactAt: lowestKeptRevision(backups, cutoff) })),
  );
  const cutoffTimeline = inventory.timelines.find((backups) => backups.timeline === timeline);
  if (cutoffTimeline === undefined) return { rebuild, trim: [] };
  const base = canRestore(cutoffTimeline, revision)
    ? planRestore(inventory, { kind: 'revision', revision, timeline }).full
    : undefined;
  // A full snapshot at exactly the cutoff revision may be needed. A later full snapshot can restore the cutoff revision too, but does not
  // record the time of that revision.
  const needsFullAtCutoff =
    base && (cutoff.reachedByMs === undefined ? base.revision < revision : base.revision !== revision);
  if (needsFullAtCutoff) rebuild.unshift({ source: base, revision, compactAt: revision });
  // Skip a delta that an earlier run has trimmed: a usable delta begins right after the cutoff, and has the same end.
  const endOf = ({ last, lastObservedMs }: DeltaEntry): string => `${last} ${lastObservedMs}`;
  const trimmedEnds = new Set(
    cutoffTimeline.deltas.filter(({ key, first }) => first === revision + 1 && !unusable.has(key)).map(endOf),
  );
  return {
    rebuild,
    trim: cutoffTimeline.deltas.filter(
      (delta) => old.has(delta.key) && delta.last > revision && !trimmedEnds.has(endOf(delta)),
    ),
  };
}

/** Returns the inventory as it will be after the rewrites, to preview what stays restorable. */
function withRewritten(inventory: Inventory, { rebuild, trim }: Rewrites, cutoff: Cutoff): Inventory {
  const fulls = rebuild.map(({ source, revision, compactAt }) => ({
    ...source,
    key: '',
    revision,
    // The time is set to 0, which means unknown, because a rebuilt snapshot does not inherit the time of its source.
    manifest: {
      ...source.manifest,
      compactRevision: compactAt,
      ...(revision > source.revision && { seenAt: new Date(0).toISOString() }),
    },
  }));
  const deltas = trim.map((delta) => ({ ...delta, key: '', first: cutoff.revision + 1 }));
  const timelines = inventory.timelines.map((backups) => {
    const isOwn = ({ timeline }: { timeline: number }): boolean => timeline === backups.timeline;
    return {
      ...backups,
      fulls: [...backups.fulls, ...fulls.filter(isOwn)].sort((left, right) => left.revision - right.revision),
      deltas: [...backups.deltas, ...deltas.filter(isOwn)].sort((left, right) => left.first - right.first),
    };
  });
  return { ...inventory, timelines };
}
