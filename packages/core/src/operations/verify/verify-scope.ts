import { EtcdOpsError } from '../../base/errors.ts';
import { chains, DeltaCoverage, rangesOf } from '../../repository/planning/coverage.ts';
import { chooseDeltas } from '../../repository/planning/choose-deltas.ts';
import type { DeltaEntry, FullEntry, Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { isOfCluster } from '../../repository/full-of-cluster.ts';
import { noBackup } from '../../repository/planning/not-restorable.ts';
import { findOverlaps } from '../../repository/planning/overlaps.ts';
import { planRestore } from '../../repository/planning/plan-restore.ts';
import type { LeaseEntry } from '../../repository/inventory.ts';
import type { RevisionSpan } from './edge-span.ts';
import { resolvePin } from '../../repository/find-pin.ts';

/** What to verify: everything; a full snapshot with the deltas after it; or the objects for one revision. */
export type VerifyScope =
  | { kind: 'all'; timeline?: number | undefined }
  | { kind: 'newest' }
  | { kind: 'snapshot'; key: string }
  | { kind: 'revision'; revision: number; timeline?: number | undefined };

/** One chain for a test restore, from `full` up to the revision `to`. */
export interface ChainTarget {
  timeline: TimelineInventory;
  full: FullEntry;
  to: number;
  /**
   * The later full snapshots that were taken from the cluster at revisions that this chain covers. The restored data is compared with these
   * snapshots.
   */
  fulls: FullEntry[];
}

export interface Scoped {
  fulls: FullEntry[];
  deltas: DeltaEntry[];
  targets: ChainTarget[];
  /** Restricts findings from the listing to this timeline. */
  timeline: number | undefined;
}

/**
 * Resolves the scope of a verification to the full snapshots and deltas to read, and the chains to test. A test restore compares the hash
 * of a chain with a later hash from the cluster. A derived snapshot, which was computed from other backups, cannot supply that hash.
 * @throws EtcdOpsError NO_BACKUP, REVISION_NOT_RESTORABLE, STORE_NOT_FOUND for an unknown snapshot.
 */
export function scopeOf(inventory: Inventory, named: VerifyScope): Scoped {
  const scope = resolvePin(inventory, named);
  switch (scope.kind) {
    case 'all':
      return allOf(inventory, scope.timeline);
    case 'newest':
      return newestOf(inventory);
    case 'snapshot': {
      const { full, timeline } = planRestore(inventory, { kind: 'snapshot', key: scope.key });
      return chainOf(timelineOf(inventory, timeline), full);
    }
    case 'revision': {
      const { revision, timeline } = scope;
      const plan = planRestore(inventory, {
        kind: 'revision',
        revision,
        ...(timeline === undefined ? {} : { timeline }),
      });
      const found = timelineOf(inventory, plan.timeline);
      // If the requested revision is older than the full snapshot, test the whole snapshot. That test also covers the snapshot's rows up to
      // the requested revision.
      const target = targetOf(found, plan.full, Math.max(revision, plan.full.revision));
      const deltas = withOverlaps(found, plan.deltas, { from: plan.full.revision, to: revision });
      return { fulls: [plan.full], deltas, targets: [target], timeline: plan.timeline };
    }
  }
}

/**
 * Selects the chains to test for a whole repository: one from each full snapshot to the next, and one from the last snapshot to the end of
 * its deltas. A snapshot is either taken from the cluster, or derived (built from other backups). A chain that starts at a snapshot from
 * the cluster extends to the next snapshot from the cluster, because a snapshot that was derived from the chain's own deltas cannot verify
 * them. A chain that starts at a derived snapshot extends to the next snapshot of either kind.
 */
function allOf(inventory: Inventory, wanted: number | undefined): Scoped {
  const unavailable = inventory.unavailable?.find(({ timeline }) => timeline === (wanted ?? timeline));
  if (unavailable !== undefined) throw unavailable.error;
  const timelines = inventory.timelines.filter(({ timeline }) => wanted === undefined || timeline === wanted);
  const fulls = timelines.flatMap((timeline) => timeline.fulls);
  if (fulls.length === 0) throw noBackup(inventory, wanted);
  const deltas = timelines.flatMap((timeline) => timeline.deltas);
  const targets = timelines.flatMap((timeline) => {
    return chains(timeline).map(({ full, to }) => {
      const next = timeline.fulls.find(
        (other) => other.revision > full.revision && (isOfCluster(other) || !isOfCluster(full)),
      );
      return targetOf(timeline, full, next === undefined ? to : Math.min(to, next.revision));
    });
  });
  return { fulls, deltas, targets, timeline: wanted };
}

/**
 * Selects two backup chains to test: the chain that restores the newest state, and the chain before it. The earlier chain is compared with
 * the newest full snapshot that was taken from the cluster. That comparison verifies both the snapshot and the deltas before it. If the
 * newest snapshot was built from other backups, the newest snapshot that was taken from the cluster is tested too.
 */
function newestOf(inventory: Inventory): Scoped {
  const timeline = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  if (timeline === undefined) throw noBackup(inventory);
  const newest = timeline.fulls.at(-1)!;
  const end = rangesOf(timeline).at(-1)!.to;
  const newestFromCluster = timeline.fulls.findLast(isOfCluster);
  const all = chains(timeline);
  const bases = new Set([newest.key, newestFromCluster?.key]);
  const targets = all
    .filter(({ full }) => bases.has(full.key))
    .map(({ full, to }) => targetOf(timeline, full, to))
    .toReversed();
  const before = all.findLast(
    ({ full, to }) =>
      newestFromCluster !== undefined && full.revision < newestFromCluster.revision && to >= newestFromCluster.revision,
  );
  if (before !== undefined) targets.push(targetOf(timeline, before.full, newestFromCluster!.revision));
  const fulls = targets.map(({ full }) => full);
  const from = Math.min(...fulls.map(({ revision }) => revision));
  const deltas = withOverlaps(timeline, chooseDeltas(timeline.deltas, from, end) ?? [], { from, to: end });
  return { fulls, deltas, targets, timeline: timeline.timeline };
}

function chainOf(timeline: TimelineInventory, full: FullEntry): Scoped {
  const to = new DeltaCoverage(timeline.deltas).reachFrom(full.revision);
  const deltas = withOverlaps(timeline, chooseDeltas(timeline.deltas, full.revision, to) ?? [], {
    from: full.revision,
    to,
  });
  return { fulls: [full], deltas, targets: [targetOf(timeline, full, to)], timeline: timeline.timeline };
}

/** Adds the deltas that overlap the chosen ones. A restore reads them too, to check that the shared revisions are equal. */
function withOverlaps({ deltas }: TimelineInventory, chosen: DeltaEntry[], span: RevisionSpan): DeltaEntry[] {
  return chosen.length === 0 ? [] : [...new Set([...chosen, ...findOverlaps(deltas, span).flat()])];
}

/** Maximum number of later full snapshots to compare with one chain. Each has to be read and hashed. */
const FULLS_MAX = 2;

function targetOf(timeline: TimelineInventory, full: FullEntry, to: number): ChainTarget {
  const inside = timeline.fulls.filter(
    (other) => isOfCluster(other) && other.revision > full.revision && other.revision <= to,
  );
  // If there are too many later snapshots, compare only the oldest and the newest of them. The newest snapshot verifies the most, because
  // it is compared with the whole chain before it.
  const fulls = inside.length <= FULLS_MAX ? inside : [inside[0]!, inside.at(-1)!];
  return { timeline, full, to, fulls };
}

function timelineOf(inventory: Inventory, timeline: number): TimelineInventory {
  const found = inventory.timelines.find((one) => one.timeline === timeline);
  if (found !== undefined) return found;
  throw new EtcdOpsError('NO_BACKUP', {
    message: {
      en: `Cluster ${inventory.cluster} has no timeline ${timeline}`,
      zh: `集群 ${inventory.cluster} 没有时间线 ${timeline}`,
    },
  });
}

/** The lease objects that a restore of the verified chains may read. */
export function leasesOf(inventory: Inventory, { timeline, fulls }: Scoped): LeaseEntry[] {
  const from = timeline === undefined ? 0 : fulls.reduce((least, { revision }) => Math.min(least, revision), Infinity);
  return inventory.timelines
    .filter((found) => timeline === undefined || found.timeline === timeline)
    .flatMap(({ leases = [] }) => leases.filter(({ revision }) => revision >= from));
}
