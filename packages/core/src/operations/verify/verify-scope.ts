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

/** What to verify: everything; a full with the deltas after it; or the objects for one revision. */
export type VerifyScope =
  | { kind: 'all'; timeline?: number | undefined }
  | { kind: 'newest' }
  | { kind: 'snapshot'; key: string }
  | { kind: 'revision'; revision: number; timeline?: number | undefined };

/** One chain to prove: rebuilt from `full` up to `to`. */
export interface ChainTarget {
  timeline: TimelineInventory;
  full: FullEntry;
  to: number;
  /** Fulls of the cluster within the chain, to compare with it. */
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
 * Resolves the scope of a verification to the fulls and deltas to read, and the chains to prove. To prove a chain is to restore it and
 * compare its hash with a later one from the cluster. A derived full, which was computed from other backups, cannot supply that hash.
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
      // A full that would be truncated is proved completely: its rows up to the revision are part of it.
      const target = targetOf(found, plan.full, Math.max(revision, plan.full.revision));
      const deltas = withOverlaps(found, plan.deltas, { from: plan.full.revision, to: revision });
      return { fulls: [plan.full], deltas, targets: [target], timeline: plan.timeline };
    }
  }
}

/**
 * One chain from every full to the next one, and from the last to the end of its deltas. A full from the cluster is followed up to the next
 * one from the cluster: fulls made in between from these very deltas prove nothing about them. A derived full is followed up to the next
 * full of any kind.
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
 * The chain that a restore of the newest state uses, and the one before it. That one is compared with the newest full from the cluster, so
 * that this full and the deltas before it confirm each other. If the newest full is a derived one, the newest full from the cluster is
 * proved, too.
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

/** Adds the deltas that a restore would compare before it reads the chosen ones. */
function withOverlaps({ deltas }: TimelineInventory, chosen: DeltaEntry[], span: RevisionSpan): DeltaEntry[] {
  return chosen.length === 0 ? [] : [...new Set([...chosen, ...findOverlaps(deltas, span).flat()])];
}

/** Maximum number of later fulls to compare with one chain. Each has to be read and hashed. */
const FULLS_MAX = 2;

function targetOf(timeline: TimelineInventory, full: FullEntry, to: number): ChainTarget {
  const inside = timeline.fulls.filter(
    (other) => isOfCluster(other) && other.revision > full.revision && other.revision <= to,
  );
  // The nearest one proves least. The last one proves most, because it is compared with everything before it.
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
