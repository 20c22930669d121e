import { EtcdOpsError } from '../../base/errors.ts';
import { DeltaCoverage } from '../../repository/planning/coverage.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { DeltaEntry, FullEntry, Inventory, LeaseEntry, TimelineInventory } from '../../repository/inventory.ts';
import { findRivals, rivalsAt, supersededDeltas } from '../../repository/planning/overlaps.ts';
import { plannedLeases } from '../../repository/planning/planned-leases.ts';
import { planRestore } from '../../repository/planning/plan-restore.ts';
import { unusableObjects } from '../../repository/proofs/proof-doubts.ts';

export type CopyScope =
  | { kind: 'all' }
  /**
   * Copies the full snapshot and the deltas that a restore of the newest state would use. With `allowOlder`, the newest restorable state is
   * accepted even if later revisions were captured and cannot be restored.
   */
  | { kind: 'newest'; allowOlder?: boolean }
  /** Copies the full snapshot with this key, and the deltas that follow it without a gap. */
  | { kind: 'snapshot'; key: string }
  /** Copies everything that is needed to restore any point in time since `timeMs` (milliseconds since the epoch). */
  | { kind: 'since'; timeMs: number };

/** The backups to copy from one timeline. */
export interface CopiedTimeline {
  timeline: number;
  /** The full snapshots, sorted by revision and then by time. */
  fulls: FullEntry[];
  /** The deltas, sorted by first revision and then by last revision. */
  deltas: DeltaEntry[];
  /** The lease objects, sorted by revision and then by time. One is omitted if a copied delta has the same TTL records. */
  leases: LeaseEntry[];
}

/**
 * Selects what to copy. Small deltas that were merged into a larger delta are skipped, because the larger delta contains their rows.
 * @throws EtcdOpsError STORE_NOT_FOUND for an unknown snapshot.
 */
export function scopeOfCopy(inventory: Inventory, scope: CopyScope): CopiedTimeline[] {
  const timelines = inventory.timelines.map((timeline) => withoutSuperseded(timeline, inventory));
  switch (scope.kind) {
    case 'all':
      return timelines;
    case 'newest': {
      // `allowOlder` is always set here, because the caller has already checked whether an older state is acceptable. If one of the
      // selected objects turns out to be damaged, the copy skips and reports it.
      const { full } = planRestore(inventory, { kind: 'latest' }, { allowOlder: true });
      return chainOf(timelines, full.key);
    }
    case 'snapshot':
      return chainOf(timelines, planRestore(inventory, scope).full.key);
    case 'since':
      return selectSince(timelines, scope.timeMs);
  }
}

/** Returns the backups to copy from a timeline. It omits small deltas that were merged into a usable larger delta. */
export function withoutSuperseded(stored: TimelineInventory, inventory: Inventory): CopiedTimeline {
  const { timeline, fulls } = stored;
  const unusable = unusableObjects(inventory);
  const superseded = supersededDeltas(stored.deltas, ({ key }) => !unusable.has(key));
  const deltas = stored.deltas.filter(({ key }) => !superseded.has(key));
  return { timeline, fulls, deltas, leases: plannedLeases(stored, { from: 0, to: Infinity, deltas }) };
}

/** Returns the full snapshot with this key, and the deltas and lease objects that follow it without a gap. */
function chainOf(timelines: readonly CopiedTimeline[], key: string): CopiedTimeline[] {
  for (const { timeline, fulls, deltas, leases } of timelines) {
    const full = fulls.find((one) => one.key === key);
    if (full === undefined) continue;
    const chainEnd = new DeltaCoverage(deltas).reachFrom(full.revision);
    return [
      {
        timeline,
        fulls: [full],
        deltas: deltasAfter(deltas, full.revision).filter(({ first }) => first <= chainEnd),
        leases: leases.filter(({ revision }) => revision >= full.revision && revision <= chainEnd),
      },
    ];
  }
  throw new EtcdOpsError('STORE_NOT_FOUND', {
    message: { en: `There is no full snapshot ${key} in the repository`, zh: `仓库中没有全量备份 ${key}` },
    remedy: { en: '`etcd-ops list` shows all full snapshots.', zh: '`etcd-ops list` 会列出所有全量备份。' },
  });
}

/**
 * Selects the backups that are needed to restore any point in time since `timeMs`. The selection starts at the newest full snapshot before
 * `timeMs`. Several timelines may have ended before `timeMs`. Of those, only the most recent timeline is needed, because it has the state
 * at `timeMs`.
 */
function selectSince(timelines: readonly CopiedTimeline[], timeMs: number): CopiedTimeline[] {
  const withFulls = timelines.filter(({ fulls }) => fulls.length > 0);
  return withFulls.flatMap((copied) => {
    const { timeline, fulls, deltas, leases } = copied;
    const endedMs = latestOf([...fulls.map(reachedMsOf), ...deltas.map(lastSeenMs)]);
    if (endedMs <= timeMs && copied !== withFulls.at(-1)) return [];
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

/** Returns the deltas after `revision`, and the rival deltas that contain it, because later deltas may continue any of them. */
function deltasAfter(deltas: readonly DeltaEntry[], revision: number): DeltaEntry[] {
  const rivals = rivalsAt(findRivals(deltas), revision);
  return deltas.filter((delta) => delta.last > revision || rivals.includes(delta));
}

function lastSeenMs({ lastObservedMs, modifiedAtMs }: DeltaEntry): number {
  // `lastObservedMs` is 0 if the time is unknown. The time of the upload is used instead.
  return lastObservedMs === 0 ? modifiedAtMs : lastObservedMs;
}

/** Returns the latest time. `Math.max(...times)` is avoided, because it fails on very long arrays. */
function latestOf(timesMs: readonly number[]): number {
  return timesMs.reduce((latest, timeMs) => Math.max(latest, timeMs), 0);
}
