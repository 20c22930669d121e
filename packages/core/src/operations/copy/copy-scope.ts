import { EtcdOpsError } from '../../base/errors.ts';
import { DeltaCoverage } from '../../repository/planning/coverage.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { DeltaEntry, FullEntry, Inventory, LeaseEntry, TimelineInventory } from '../../repository/inventory.ts';
import { findRivals, rivalsAt, supersededDeltas } from '../../repository/planning/overlaps.ts';
import { plannedLeases } from '../../repository/planning/planned-leases.ts';
import { planRestore } from '../../repository/planning/plan-restore.ts';
import { unusableObjects } from '../../repository/proofs/proof-doubts.ts';

/** The part of a repository to copy. */
export type CopyScope =
  | { kind: 'all' }
  /**
   * The chain that a restore of the newest state uses. With `allowOlder`, the newest restorable state is accepted even if later revisions
   * were captured.
   */
  | { kind: 'newest'; allowOlder?: boolean }
  /** This full snapshot and the contiguous deltas after it. */
  | { kind: 'snapshot'; key: string }
  /** Everything that is needed to restore any point in time since `timeMs` (milliseconds since the epoch). */
  | { kind: 'since'; timeMs: number };

/** The part of one timeline that is copied. */
export interface CopiedTimeline {
  timeline: number;
  /** Sorted by revision, then by time. */
  fulls: FullEntry[];
  /** Sorted by first revision, then by last revision. */
  deltas: DeltaEntry[];
  /** Sorted by revision, then by time. Lease objects whose records are in a copied delta are omitted. */
  leases: LeaseEntry[];
}

/**
 * Selects what to copy. Deltas that a merged delta replaces are skipped, because the merged delta contains their rows.
 * @throws EtcdOpsError STORE_NOT_FOUND for an unknown snapshot.
 */
export function scopeOfCopy(inventory: Inventory, scope: CopyScope): CopiedTimeline[] {
  const timelines = inventory.timelines.map((timeline) => withoutSuperseded(timeline, inventory));
  switch (scope.kind) {
    case 'all':
      return timelines;
    case 'newest': {
      // The caller has already checked whether an older state is acceptable. An object that turns out to be damaged during the copy is
      // skipped and reported.
      const { full } = planRestore(inventory, { kind: 'latest' }, { allowOlder: true });
      return chainOf(timelines, full.key);
    }
    case 'snapshot':
      return chainOf(timelines, planRestore(inventory, scope).full.key);
    case 'since':
      return since(timelines, scope.timeMs);
  }
}

/** The objects of a timeline that a copy includes. */
export function withoutSuperseded(whole: TimelineInventory, inventory: Inventory): CopiedTimeline {
  const { timeline, fulls } = whole;
  const unusable = unusableObjects(inventory);
  const superseded = supersededDeltas(whole.deltas, ({ key }) => !unusable.has(key));
  const deltas = whole.deltas.filter(({ key }) => !superseded.has(key));
  return { timeline, fulls, deltas, leases: plannedLeases(whole, { from: 0, to: Infinity, deltas }) };
}

function chainOf(timelines: readonly CopiedTimeline[], key: string): CopiedTimeline[] {
  for (const { timeline, fulls, deltas, leases } of timelines) {
    const full = fulls.find((one) => one.key === key);
    if (full === undefined) continue;
    const end = new DeltaCoverage(deltas).reachFrom(full.revision);
    return [
      {
        timeline,
        fulls: [full],
        deltas: deltasAfter(deltas, full.revision).filter(({ first }) => first <= end),
        leases: leases.filter(({ revision }) => revision >= full.revision && revision <= end),
      },
    ];
  }
  throw new EtcdOpsError('STORE_NOT_FOUND', {
    message: { en: `There is no full snapshot ${key} in the repository`, zh: `仓库中没有全量备份 ${key}` },
    remedy: { en: '`etcd-ops list` shows all full snapshots.', zh: '`etcd-ops list` 会列出所有全量备份。' },
  });
}

/**
 * Selects the backups since a point in time, starting at the newest full snapshot before it. Of the timelines that ended before that time,
 * only the last one is needed, because it has the state at that time.
 */
function since(timelines: readonly CopiedTimeline[], timeMs: number): CopiedTimeline[] {
  const withFulls = timelines.filter(({ fulls }) => fulls.length > 0);
  return withFulls.flatMap((found) => {
    const { timeline, fulls, deltas, leases } = found;
    const endedMs = latestOf([...fulls.map(reachedMsOf), ...deltas.map(lastSeenMs)]);
    if (endedMs <= timeMs && found !== withFulls.at(-1)) return [];
    const base = fulls.findLast((full) => reachedMsOf(full) <= timeMs);
    const start = base?.revision ?? 0;
    return [
      {
        timeline,
        fulls: fulls.filter((full) => full === base || reachedMsOf(full) > timeMs),
        deltas: deltasAfter(deltas, start),
        leases: leases.filter(({ revision }) => revision >= start),
      },
    ];
  });
}

function deltasAfter(deltas: readonly DeltaEntry[], revision: number): DeltaEntry[] {
  const rivals = rivalsAt(findRivals(deltas), revision);
  return deltas.filter((delta) => delta.last > revision || rivals.includes(delta));
}

function lastSeenMs({ lastObservedMs, modifiedAtMs }: DeltaEntry): number {
  return lastObservedMs === 0 ? modifiedAtMs : lastObservedMs;
}

/** Returns the latest time. `Math.max(...times)` is avoided, because it fails on very long arrays. */
function latestOf(timesMs: readonly number[]): number {
  return timesMs.reduce((latest, timeMs) => Math.max(latest, timeMs), 0);
}
