import type { FoundDamage } from '@etcd-ops/bus';
import {
  comparePositions,
  parseObjectKey,
  restorableRanges,
  without,
  type Inventory,
  type RestorableRange,
} from '@etcd-ops/core';

/** Determines what can still be restored without the objects that `verify` or another job has found damaged. */
export function assessDamage(inventory: Inventory, keys: readonly string[]): FoundDamage | undefined {
  const undamaged = without(inventory, new Set(keys));
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  const objects = inventory.timelines.flatMap((timeline) => [
    ...timeline.deltas.map((delta) => ({ ...delta, revision: delta.last, timeMs: 0 })),
    ...timeline.fulls.map((full) => ({ ...full, timeMs: full.createdAtMs })),
  ]);
  const ordered = objects.toSorted((one, other) => comparePositions(one, other) || one.timeMs - other.timeMs);
  // The newest damaged object stands for all of them.
  const index = ordered.findLastIndex((object) => keys.includes(object.key));
  const key = ordered[index]?.key ?? keys[0];
  if (key === undefined) return undefined;
  const [original, remaining] = [restorableRanges(inventory), restorableRanges(undamaged)];
  const lost = original.flatMap((range) => missingParts(range, remaining));
  const [end, remainingEnd, parsed] = [original.at(-1), remaining.at(-1), parseObjectKey(key)];
  const isCurrent = remainingEnd?.timeline === end?.timeline && remainingEnd?.to === end?.to;
  return {
    count: keys.length,
    key,
    fullAt: parsed?.kind === 'full' ? new Date(parsed.createdAtMs).toISOString() : undefined,
    newest: remainingEnd && { revision: remainingEnd.to, isCurrent },
    lost: lost.length === 0 ? undefined : { ...lost.at(-1)!, ranges: lost.length },
    hasLaterFull: index >= 0 && ordered.slice(index + 1).some((later) => fulls.some((full) => full.key === later.key)),
  };
}

/** Returns the parts of a range that none of the others covers. `others` MUST be ascending. */
function missingParts(
  { timeline, from, to }: RestorableRange,
  others: readonly RestorableRange[],
): { timeline: number; from: number; to: number }[] {
  const inside = others.filter((one) => one.timeline === timeline && one.from >= from && one.to <= to);
  // A missing part begins at the start of the range or after a covered part, and ends before the next covered part or at `to`.
  const starts = [from, ...inside.map((one) => one.to + 1)];
  return starts
    .map((start, index) => ({ timeline, from: start, to: (inside[index]?.from ?? to + 1) - 1 }))
    .filter((part) => part.from <= part.to);
}
