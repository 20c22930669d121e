import type { Inventory, TimelineInventory } from '../../repository/inventory.ts';
import { compareKeys } from '../../repository/read-inventory.ts';
import { planRetention } from '../retention/plan-retention.ts';
import type { RetentionPolicy } from '../retention/policy.ts';
import type { ProvenState } from '../retention/retention-options.ts';
import type { CopySides } from './copy-plan.ts';
import { withoutSuperseded } from './copy-scope.ts';

export interface BeyondPolicyOptions {
  policy: RetentionPolicy;
  nowMs: number;
  /** The points in time that passed a test restore in the source or the target store, most recently tested first. */
  proven: readonly ProvenState[];
}

/**
 * Returns the keys of the objects that need not be copied, because the target's retention policy would delete them immediately. The policy
 * is applied to the backups of both stores together. Without this filter, garbage collection would delete these objects from the target,
 * and every copy would upload them again.
 */
export function beyondPolicy({ source, target }: CopySides, options: BeyondPolicyOptions): Set<string> {
  // Plan a garbage collection for the repository that the target would be after a complete copy.
  const inventory: Inventory = {
    cluster: source.inventory.cluster,
    timelines: mergeTimelines(
      source.inventory.timelines.map((one) => ({ ...one, ...withoutSuperseded(one, source.inventory) })),
      target.inventory.timelines,
    ),
    foreign: [],
    incomplete: [],
    damaged: [],
  };
  const { policy, nowMs, proven } = options;
  const pins = [source, target]
    .flatMap((side) => side.inventory.retention?.pins ?? [])
    .map(({ record }) => record)
    .filter(({ until }) => until === undefined || Date.parse(until) > nowMs);
  const plan = planRetention(inventory, policy, { nowMs, orphanGraceMs: 0, proven, pins });
  return new Set(plan.remove.flatMap(({ keys }) => keys));
}

/** Merges the lists of backups in the source and the target store. The result has no duplicates, and is sorted like an `Inventory`. */
export function mergeTimelines(
  left: readonly TimelineInventory[],
  right: readonly TimelineInventory[],
): TimelineInventory[] {
  const numbers = [...new Set([...left, ...right].map(({ timeline }) => timeline))].toSorted((one, two) => one - two);
  return numbers.map((timeline) => {
    // If both stores have the same record or key, the entry from `left` is used, because it comes last.
    const sides = [right, left].flatMap((side) => side.find((one) => one.timeline === timeline) ?? []);
    const record = sides.findLast((side) => side.record !== undefined)?.record;
    return {
      timeline,
      ...(record === undefined ? {} : { record }),
      fulls: unique(sides.flatMap(({ fulls }) => fulls)).toSorted(
        (first, second) =>
          first.revision - second.revision || first.createdAtMs - second.createdAtMs || compareKeys(first, second),
      ),
      deltas: unique(sides.flatMap(({ deltas }) => deltas)).toSorted(
        (first, second) => first.first - second.first || first.last - second.last || compareKeys(first, second),
      ),
    };
  });
}

function unique<T extends { key: string }>(entries: readonly T[]): T[] {
  return [...new Map(entries.map((entry) => [entry.key, entry])).values()];
}
