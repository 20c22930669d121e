import { parseObjectKey, restorableRanges, without, type Inventory, type RestorableRange } from '@etcd-ops/core';
import { z } from 'zod';

/**
 * The effect of damaged backup files on restores. Other versions of etcd-ops read this data from health problems and task summaries, so
 * fields may be added but not removed.
 */
export const foundDamageSchema = z.object({
  count: z.int(),
  /** The key of the newest damaged object, and its time if it is a full snapshot. */
  key: z.string(),
  fullAt: z.string().optional(),
  /** The newest state that can be restored without the damaged objects. It is absent if nothing can be restored. */
  newest: z.object({ revision: z.int(), isCurrent: z.boolean() }).optional(),
  /** The newest range of revisions that the damage has made unrestorable, and the number of such ranges. */
  lost: z.object({ timeline: z.int(), from: z.int(), to: z.int(), ranges: z.int() }).optional(),
  /** A later full snapshot exists, so new backups do not depend on the damaged objects. */
  hasLaterFull: z.boolean(),
});
export type FoundDamage = z.infer<typeof foundDamageSchema>;

/** Determines what can still be restored without the objects that `verify` or another job has found damaged. */
export function assessDamage(inventory: Inventory, keys: readonly string[]): FoundDamage | undefined {
  const rest = without(inventory, new Set(keys));
  const fulls = inventory.timelines.flatMap((timeline) => timeline.fulls);
  const objects = inventory.timelines.flatMap((timeline) => [
    ...timeline.deltas.map((delta) => ({ ...delta, revision: delta.last, timeMs: 0 })),
    ...timeline.fulls.map((full) => ({ ...full, timeMs: full.createdAtMs })),
  ]);
  const ordered = objects.toSorted(
    (one, other) => one.timeline - other.timeline || one.revision - other.revision || one.timeMs - other.timeMs,
  );
  const index = ordered.findLastIndex((object) => keys.includes(object.key));
  const key = ordered[index]?.key ?? keys[0];
  if (key === undefined) return undefined;
  const [before, left] = [restorableRanges(inventory), restorableRanges(rest)];
  const lost = before.flatMap((range) => missingParts(range, left));
  const [end, leftEnd, parsed] = [before.at(-1), left.at(-1), parseObjectKey(key)];
  const isCurrent = leftEnd?.timeline === end?.timeline && leftEnd?.to === end?.to;
  return {
    count: keys.length,
    key,
    fullAt: parsed?.kind === 'full' ? new Date(parsed.createdAtMs).toISOString() : undefined,
    newest: leftEnd && { revision: leftEnd.to, isCurrent },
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
  const starts = [from, ...inside.map((one) => one.to + 1)];
  return starts
    .map((start, index) => ({ timeline, from: start, to: (inside[index]?.from ?? to + 1) - 1 }))
    .filter((part) => part.from <= part.to);
}
