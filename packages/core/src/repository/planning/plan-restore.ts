import { EtcdOpsError } from '../../base/errors.ts';
import { authDiffers } from '../auth-state.ts';
import { capturedLater, laterWarning, newestNotRestorable } from './captured-later.ts';
import { canRestore, chains, rangesOf } from './coverage.ts';
import { chooseDeltas } from './choose-deltas.ts';
import { pinNames, resolvePin } from '../find-pin.ts';
import { isOfCluster } from '../full-of-cluster.ts';
import { reachedMsOf } from '../full-times.ts';
import type { DeltaEntry, FullEntry, Inventory, LeaseEntry, TimelineInventory } from '../inventory.ts';
import { lineageOf, stretchAt } from './lineage.ts';
import { noBackup, revisionNotRestorable } from './not-restorable.ts';
import { parseObjectKey } from '../keys/object-key.ts';
import { plannedLeases } from './planned-leases.ts';
import { doubtsByReason, unusableObjects } from '../proofs/proof-doubts.ts';
import { markedKeys } from '../read-retention-records.ts';
import { describeTimeBehindEnd } from './time-behind-end.ts';
import { describeResolved, resolveTimeByPoints } from './time-points.ts';
import { Warning } from '../../base/warnings.ts';
import { requireAvailable } from './unavailable-fulls.ts';

const EMPTY_TIMELINE: TimelineInventory = { timeline: 0, fulls: [], deltas: [] };

export type RestoreTarget =
  | { kind: 'latest'; timeline?: number }
  | { kind: 'revision'; revision: number; timeline?: number }
  | { kind: 'time'; timeMs: number; timeline?: number }
  /**
   * One specific full snapshot, given by its object key or file name. The name or id of a pin selects that backup. `planRestoreFrom` also
   * accepts the name of a state in one of several diverged histories (see `stateName`).
   */
  | { kind: 'snapshot'; key: string };

export interface RestorePlan {
  cluster: string;
  timeline: number;
  /** The revision of the restored database. */
  revision: number;
  full: FullEntry;
  /** Whether the revision to restore is below that of the full snapshot, so that the snapshot's later changes must be removed. */
  cutFull: boolean;
  /** The deltas to apply, in order. They may overlap the snapshot and each other. Revisions that were already applied are skipped. */
  deltas: DeltaEntry[];
  /** The objects with lease TTLs that the restore needs, if any. They are small, so the size estimates ignore them. */
  leases?: LeaseEntry[];
  bytesToFetch: number;
  /** An estimate of the database size: the size of the snapshot file plus all bytes of the deltas. */
  expectedDbBytes: number;
  /** What the operator should know before the restore. */
  warnings: Warning[];
  /** A time by which the cluster had certainly reached `revision`: the earliest one recorded for it or a later revision, if any. */
  latestObservedMs?: number;
  /** Set if the timeline has diverged histories. */
  history?: {
    /** The key of an object that only the plan's history has. */
    id: string;
    /** The keys of the objects of the other histories. They must never replace the plan's objects. */
    excluded: ReadonlySet<string>;
    /** The name that selects this state as a snapshot. It is set if the revision and the timeline alone are ambiguous. */
    stateName?: string;
  };
}

/** Returns the target that selects the state of a plan again, even after newer backups have arrived. */
export function targetOfPlan({ revision, timeline, history }: RestorePlan): RestoreTarget {
  const key = history?.stateName;
  return key === undefined ? { kind: 'revision', revision, timeline } : { kind: 'snapshot', key };
}

export interface PlanOptions {
  /** The keys of objects that were found to be damaged or missing. The plan avoids them. */
  exclude?: ReadonlySet<string>;
  /** Lets `latest` select the newest restorable revision, with a warning, even if later changes were captured but cannot be restored. */
  allowOlder?: boolean | undefined;
}

/**
 * Chooses the backup objects from which to restore the target. It prefers the nearest full snapshot at or below the target, plus deltas,
 * because these show which leases existed at the target. Otherwise it uses a later snapshot, and removes the changes after the target.
 *
 * This function does not read the store. It resolves a time from object names, so the result is precise only to the end of a delta.
 * `resolveTime` is more precise, because it reads the times inside a delta.
 * @throws EtcdOpsError NO_BACKUP, REVISION_NOT_RESTORABLE, TIME_NOT_RESTORABLE, NEWEST_NOT_RESTORABLE (which name the alternatives),
 * STORE_NOT_FOUND for an unknown snapshot.
 */
export function planRestore(inventory: Inventory, requested: RestoreTarget, options: PlanOptions = {}): RestorePlan {
  const usable = without(inventory, options.exclude ?? new Set());
  const target = resolvePin(usable, requested);
  requireAvailable(inventory, target);
  const isFixed = target.kind === 'snapshot';
  const plan = avoidDoubtedObjects(usable, planOf(usable, target, { inventory, ...options }), { isFixed });
  return avoidMarkedObjects(usable, plan, { isFixed });
}

/**
 * If a restore plan needs objects that garbage collection has marked for deletion, looks for an alternative plan. The alternative must
 * restore the same state, from objects that are not marked and have not failed verification. If there is none, the original plan is used.
 * The restore then delays the deletion of its objects by writing a `hold` record.
 */
function avoidMarkedObjects(inventory: Inventory, plan: RestorePlan, { isFixed }: { isFixed: boolean }): RestorePlan {
  const marked = new Set(inventory.retention?.marks.flatMap(markedKeys));
  const affected = [plan.full, ...plan.deltas].filter(({ key }) => marked.has(key));
  if (affected.length === 0) return plan;
  const avoided = new Set([...marked, ...unusableObjects(inventory).keys()]);
  const timeline = without(inventory, avoided).timelines.find((found) => found.timeline === plan.timeline);
  const { revision } = plan;
  const isStillRestorable = rangesOf(timeline ?? EMPTY_TIMELINE).some(
    ({ from, to }) => from <= revision && revision <= to,
  );
  if (timeline === undefined || !isStillRestorable || isFixed) {
    const warning = new Warning('markedForRemoval', { count: affected.length, key: affected[0]!.key });
    return { ...plan, warnings: [...plan.warnings, warning] };
  }
  // Drop the warning about cutting the full snapshot, because `planAt` repeats it if it still applies.
  const keptWarnings = plan.warnings.filter(({ id }) => id !== 'fullCut');
  return planAt(inventory, [timeline], timeline, revision, keptWarnings);
}

/**
 * Replaces a plan that needs objects that failed verification, if other objects can restore the same revision of the same timeline.
 * Otherwise the plan is kept with a warning for each such object, and the operator decides whether to use it.
 */
function avoidDoubtedObjects(inventory: Inventory, plan: RestorePlan, { isFixed }: { isFixed: boolean }): RestorePlan {
  const doubts = inventory.doubts ?? [];
  const used = new Set([plan.full.key, ...plan.deltas.map(({ key }) => key)]);
  const affected = doubts.filter(({ key }) => used.has(key));
  if (affected.length === 0) return plan;
  const trusted = without(inventory, new Set(doubts.map(({ key }) => key)));
  const timeline = trusted.timelines.find((found) => found.timeline === plan.timeline);
  const { revision } = plan;
  const isStillRestorable = rangesOf(timeline ?? EMPTY_TIMELINE).some(
    ({ from, to }) => from <= revision && revision <= to,
  );
  if (timeline !== undefined && isStillRestorable && !isFixed) {
    const avoidedWarnings = doubtsByReason(affected).map((facts) => new Warning('doubtedNotUsed', facts));
    // As above, `planAt` repeats the `fullCut` warning if it still applies.
    const keptWarnings = plan.warnings.filter(({ id }) => id !== 'fullCut');
    return planAt(trusted, [timeline], timeline, revision, [...keptWarnings, ...avoidedWarnings]);
  }
  const warnings = doubtsByReason(affected).map((facts) => new Warning('doubtedNeeded', facts));
  return { ...plan, warnings: [...plan.warnings, ...warnings] };
}

/** Builds a plan from the objects in `usable`. `inventory` also includes the objects that must be avoided. */
function planOf(
  usable: Inventory,
  target: RestoreTarget,
  { inventory, allowOlder }: PlanOptions & { inventory: Inventory },
): RestorePlan {
  if (target.kind === 'snapshot') return planSnapshot(usable, target.key);
  const timelines = timelinesFor(usable, target.timeline);
  switch (target.kind) {
    case 'latest': {
      const timeline = timelines[0]!;
      const revision = rangesOf(timeline).at(-1)!.to;
      const position = { timeline: timeline.timeline, revision };
      const later = capturedLater(inventory, position, { only: target.timeline !== undefined });
      if (later !== undefined && allowOlder !== true) throw newestNotRestorable(later);
      const newerTimelineWarnings = target.timeline === undefined ? emptyTimelineWarnings(usable, timeline) : [];
      const warnings = later === undefined ? newerTimelineWarnings : [laterWarning(later)];
      return planAt(usable, timelines, timeline, revision, warnings);
    }
    case 'revision': {
      const { revision } = target;
      // A timeline does not have the revisions from before its origin. They are restored from the timeline that it descends from.
      const isInherited = target.timeline !== undefined && !canRestore(timelines[0]!, revision);
      const source = isInherited ? stretchAt(lineageOf(usable, target.timeline), revision).timeline : undefined;
      return planRevision(usable, source === undefined ? timelines : [source], revision);
    }
    case 'time': {
      const { timeMs } = target;
      const resolved = resolveTimeByPoints(timelines, timeMs);
      const only = target.timeline !== undefined;
      const pastEndWarnings = describeTimeBehindEnd(inventory, timelines, resolved, { timeMs, only });
      const timeline = timelines.find((found) => found.timeline === resolved.timeline)!;
      const warnings = [...describeResolved(resolved), ...pastEndWarnings];
      const plan = planAt(usable, timelines, timeline, resolved.revision, warnings);
      return { ...plan, latestObservedMs: resolved.observedMs };
    }
  }
}

/** Returns a copy of the inventory without the excluded objects. */
export function without(inventory: Inventory, exclude: ReadonlySet<string>): Inventory {
  if (exclude.size === 0) return inventory;
  const timelines = inventory.timelines.map((timeline) => ({
    ...timeline,
    fulls: timeline.fulls.filter(({ key }) => !exclude.has(key)),
    deltas: timeline.deltas.filter(({ key }) => !exclude.has(key)),
  }));
  return { ...inventory, timelines };
}

/** Returns the timelines that have at least one full snapshot, newest first. */
export function timelinesFor(inventory: Inventory, timeline: number | undefined): TimelineInventory[] {
  const found = inventory.timelines.filter(
    (one) => one.fulls.length > 0 && (timeline === undefined || one.timeline === timeline),
  );
  if (found.length === 0) throw noBackup(inventory, timeline);
  return found.toReversed();
}

/** Several timelines may have the same revision number. The newest one is used, with a warning. */
function planRevision(inventory: Inventory, timelines: readonly TimelineInventory[], revision: number): RestorePlan {
  const restorableIn = timelines.filter((timeline) => canRestore(timeline, revision));
  if (restorableIn.length === 0) throw revisionNotRestorable(timelines, revision, inventory.timelines);
  const others = restorableIn.slice(1).map(({ timeline }) => timeline);
  const warning = new Warning('revisionInOtherTimelines', {
    others: others.join(', '),
    revision,
    timeline: restorableIn[0]!.timeline,
  });
  return planAt(inventory, timelines, restorableIn[0]!, revision, others.length === 0 ? [] : [warning]);
}

/** Plans the restore of one revision of `timeline`. `timelines` is only for the error message. */
function planAt(
  inventory: Inventory,
  timelines: readonly TimelineInventory[],
  timeline: TimelineInventory,
  revision: number,
  warnings: readonly Warning[],
): RestorePlan {
  const allChains = chains(timeline);
  // Prefer a snapshot at or below the revision, because the deltas after it record which leases were granted or ended. A later snapshot
  // does not show which leases existed at the revision. Snapshots are sorted by revision and then by time, so the last match is the nearest
  // and newest.
  const reachingChains = allChains.filter(({ full, to }) => full.revision <= revision && revision <= to);
  const base = reachingChains.findLast(({ full }) => !missesAuthChange(full, reachingChains));
  if (base !== undefined) {
    const deltas = chooseDeltas(timeline.deltas, base.full.revision, revision);
    // This should not happen, because the revision was found to be restorable from these same deltas.
    if (deltas === undefined) throw revisionNotRestorable(timelines, revision);
    return buildPlan(inventory, timeline, base.full, deltas, revision, warnings);
  }
  // Otherwise use the first later snapshot whose history still includes the revision.
  const cut = allChains.find(({ full, from }) => from <= revision && revision < full.revision);
  if (cut === undefined) throw revisionNotRestorable(timelines, revision);
  return buildPlan(inventory, timeline, cut.full, [], revision, [
    ...warnings,
    new Warning('fullCut', { full: cut.full.revision, revision }),
  ]);
}

/**
 * Returns whether a full snapshot has outdated etcd users and roles. An interim snapshot is built from an older snapshot and deltas, and
 * deltas contain no users or roles. An interim snapshot can therefore have a higher revision than a snapshot taken from the cluster, but
 * older users.
 */
function missesAuthChange({ manifest }: FullEntry, reachingChains: readonly { full: FullEntry }[]): boolean {
  if (manifest.interim !== true || isOfCluster({ manifest })) return false;
  const fromCluster = reachingChains.findLast(({ full }) => isOfCluster(full))?.full.manifest;
  return fromCluster !== undefined && authDiffers(fromCluster, manifest);
}

function planSnapshot(inventory: Inventory, key: string): RestorePlan {
  for (const timeline of inventory.timelines) {
    const full = timeline.fulls.find((found) => found.key === key || found.key.endsWith(`/${key}`));
    if (full !== undefined) return buildPlan(inventory, timeline, full, [], full.revision, []);
  }
  const damage = inventory.damaged.find((found) => found.key === key || found.key === `${key}.json`);
  if (damage !== undefined) {
    throw new EtcdOpsError('OBJECT_DAMAGED', {
      message: `The full snapshot ${key} cannot be used: ${damage.reason}`,
      facts: { key },
    });
  }
  if (inventory.timelines.every(({ fulls }) => fulls.length === 0)) throw noBackup(inventory);
  const kind = parseObjectKey(key)?.kind;
  const hint = kind === 'delta' || kind === 'manifest' ? `; that is the key of a ${kind}, not of a full snapshot` : '';
  const names = pinNames(inventory.retention?.pins ?? []);
  throw new EtcdOpsError('STORE_NOT_FOUND', {
    message: {
      en: `Cluster ${inventory.cluster} has no full snapshot ${key}${hint || ', and no pin of that name'}${names && `; named pins: ${names}`}`,
      zh: `集群 ${inventory.cluster} 没有全量备份 ${key}，也没有同名的固定点${names && `；已命名的固定点：${names}`}`,
    },
    remedy: {
      en: '`list` shows the keys of the full snapshots and the names of the pins.',
      zh: '`list` 会列出全量备份的 key 与固定点的名称。',
    },
    facts: { key, cluster: inventory.cluster },
  });
}

function buildPlan(
  inventory: Inventory,
  timeline: TimelineInventory,
  full: FullEntry,
  deltas: DeltaEntry[],
  revision: number,
  warnings: readonly Warning[],
): RestorePlan {
  const deltaBytes = deltas.reduce((sum, delta) => sum + delta.bytes, 0);
  const leases = plannedLeases(timeline, { from: full.revision, to: revision, deltas });
  const observedMs = timeFromListing(timeline, { full, deltas, revision });
  return {
    cluster: inventory.cluster,
    timeline: timeline.timeline,
    revision,
    full,
    cutFull: revision < full.revision,
    deltas,
    ...(leases.length === 0 ? {} : { leases }),
    bytesToFetch: full.bytes + deltaBytes,
    expectedDbBytes: full.manifest.plainBytes + deltaBytes,
    warnings: [...warnings],
    ...(observedMs === undefined ? {} : { latestObservedMs: observedMs }),
  };
}

/** Returns a time by which the cluster had reached the revision to restore. Only object names and manifests are consulted. */
export function timeFromListing(
  timeline: TimelineInventory,
  { full, deltas, revision }: Pick<RestorePlan, 'full' | 'deltas' | 'revision'>,
): number | undefined {
  const lastDelta = deltas.at(-1);
  const endMs = lastDelta === undefined ? reachedMsOf(full) : lastDelta.lastObservedMs;
  // The time in a name is that of the object's last revision, and 0 if it is unknown.
  const isExact = revision === (lastDelta?.last ?? full.revision) && endMs > 0;
  return isExact ? endMs : earliestTimeReached(timeline, revision);
}

/** Returns the earliest recorded time at which the cluster was at or above a revision. */
function earliestTimeReached({ fulls, deltas }: TimelineInventory, revision: number): number | undefined {
  const timesAtOrAbove = [
    ...fulls.filter((full) => full.revision >= revision).map(reachedMsOf),
    ...deltas
      .filter(({ last, lastObservedMs }) => last >= revision && lastObservedMs > 0)
      .map((one) => one.lastObservedMs),
  ];
  return timesAtOrAbove.reduce<number | undefined>(
    (least, timeMs) => (least === undefined ? timeMs : Math.min(least, timeMs)),
    undefined,
  );
}

/** Warns about newer timelines that have no backups yet. */
function emptyTimelineWarnings(inventory: Inventory, { timeline }: TimelineInventory): Warning[] {
  return inventory.timelines
    .filter((found) => found.timeline > timeline)
    .map((found) => new Warning('newerTimelineEmpty', { newer: found.timeline, timeline }));
}
