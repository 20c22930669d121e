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

/** The backups for one test restore: the full snapshot `full`, and its deltas up to the revision `to`. */
export interface ChainTarget {
  timeline: TimelineInventory;
  full: FullEntry;
  to: number;
  /** The later full snapshots to compare with. They were taken from etcd, at revisions that this test restore covers. */
  fulls: FullEntry[];
}

export interface Scoped {
  fulls: FullEntry[];
  deltas: DeltaEntry[];
  targets: ChainTarget[];
  /** If this is set, problems in the repository's listing are reported only for the timeline with this number. */
  timeline: number | undefined;
}

/**
 * Determines which full snapshots and deltas a verification reads, and which of them it test-restores. A test restore compares the hash of
 * the restored data with the hash of a later snapshot. That snapshot must have been taken from etcd, and not built from other backups.
 * @throws EtcdOpsError NO_BACKUP, REVISION_NOT_RESTORABLE, STORE_NOT_FOUND for an unknown snapshot.
 */
export function scopeOf(inventory: Inventory, requested: VerifyScope): Scoped {
  // If the scope names a pin, this replaces it with what the pin refers to.
  const scope = resolvePin(inventory, requested);
  switch (scope.kind) {
    case 'all':
      return scopeOfAll(inventory, scope.timeline);
    case 'newest':
      return scopeOfNewest(inventory);
    case 'snapshot': {
      const { full, timeline } = planRestore(inventory, { kind: 'snapshot', key: scope.key });
      return scopeOfChain(timelineOf(inventory, timeline), full);
    }
    case 'revision': {
      const { revision, timeline } = scope;
      const plan = planRestore(inventory, {
        kind: 'revision',
        revision,
        ...(timeline === undefined ? {} : { timeline }),
      });
      const found = timelineOf(inventory, plan.timeline);
      // If the requested revision is older than the full snapshot, test the whole snapshot. The requested revision is part of the
      // snapshot's history, so that test covers it too.
      const target = targetOf(found, plan.full, Math.max(revision, plan.full.revision));
      const deltas = withOverlaps(found, plan.deltas, { from: plan.full.revision, to: revision });
      return { fulls: [plan.full], deltas, targets: [target], timeline: plan.timeline };
    }
  }
}

/**
 * Selects the test restores for a whole repository. Each starts at a full snapshot, and applies the deltas up to the next snapshot, or up
 * to the end of the deltas.
 *
 * A test that starts at a snapshot from etcd continues to the next snapshot from etcd. It does not stop at a derived snapshot, which cannot
 * verify the deltas that it was built from. A test that starts at a derived snapshot continues to the next snapshot of either kind.
 */
function scopeOfAll(inventory: Inventory, wanted: number | undefined): Scoped {
  // Fail if a full snapshot in the scope is temporarily unreadable. Without `wanted`, every timeline is in the scope.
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
function scopeOfNewest(inventory: Inventory): Scoped {
  const timeline = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  if (timeline === undefined) throw noBackup(inventory);
  const newest = timeline.fulls.at(-1)!;
  const end = rangesOf(timeline).at(-1)!.to;
  const newestFromCluster = timeline.fulls.findLast(isOfCluster);
  const allChains = chains(timeline);
  const bases = new Set([newest.key, newestFromCluster?.key]);
  const targets = allChains
    .filter(({ full }) => bases.has(full.key))
    .map(({ full, to }) => targetOf(timeline, full, to))
    .toReversed();
  const previous = allChains.findLast(
    ({ full, to }) =>
      newestFromCluster !== undefined && full.revision < newestFromCluster.revision && to >= newestFromCluster.revision,
  );
  if (previous !== undefined) targets.push(targetOf(timeline, previous.full, newestFromCluster!.revision));
  const fulls = targets.map(({ full }) => full);
  const from = Math.min(...fulls.map(({ revision }) => revision));
  const deltas = withOverlaps(timeline, chooseDeltas(timeline.deltas, from, end) ?? [], { from, to: end });
  return { fulls, deltas, targets, timeline: timeline.timeline };
}

/** Selects one full snapshot, with all deltas that follow it without a gap. */
function scopeOfChain(timeline: TimelineInventory, full: FullEntry): Scoped {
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

/** The maximum number of later full snapshots to compare in one test restore. Each has to be read and hashed. */
const FULLS_MAX = 2;

function targetOf(timeline: TimelineInventory, full: FullEntry, to: number): ChainTarget {
  const laterFulls = timeline.fulls.filter(
    (other) => isOfCluster(other) && other.revision > full.revision && other.revision <= to,
  );
  // If there are too many later snapshots, compare only the oldest and the newest of them. The newest snapshot verifies the most, because
  // its hash depends on all the deltas before it.
  const fulls = laterFulls.length <= FULLS_MAX ? laterFulls : [laterFulls[0]!, laterFulls.at(-1)!];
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

/** Returns the lease objects that a restore from the verified backups may read. */
export function leasesOf(inventory: Inventory, { timeline, fulls }: Scoped): LeaseEntry[] {
  const from = timeline === undefined ? 0 : fulls.reduce((least, { revision }) => Math.min(least, revision), Infinity);
  return inventory.timelines
    .filter((found) => timeline === undefined || found.timeline === timeline)
    .flatMap(({ leases = [] }) => leases.filter(({ revision }) => revision >= from));
}
