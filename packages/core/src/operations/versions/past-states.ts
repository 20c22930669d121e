import { DeltaCoverage } from '../../repository/planning/coverage.ts';
import { manifestKey, type ParsedKey } from '../../repository/keys/object-key.ts';
import { versionAt, type KeyHistory } from '../../storage/common/object-versions.ts';
import { comparePositions } from '../../repository/history-position/history-position.ts';

/** A past state of a versioned bucket, with the newest revision that was restorable then according to the object names. */
export interface PastState {
  /** The value to pass to `--store-as-of`. */
  asOfMs: number;
  /** The newest restorable revision. It is absent if no full snapshot of that time is left. */
  head?: { timeline: number; revision: number };
}

export interface ObjectHistory extends KeyHistory {
  parsed: ParsedKey;
  /** When the object was overwritten with content that etcd-ops did not write. */
  spoiledAtMs: number | undefined;
}

/** The maximum number of past times at which the bucket's state is evaluated. Each evaluation goes through all object names. */
const MOMENTS_MAX = 64;

/**
 * Chooses the past times at which to read a bucket whose backups were deleted or overwritten. `whole` is the state just before the first of
 * these changes. `newest` is the state just before a later change, and is set only if that state can restore a newer revision. For example,
 * a script deleted one old delta last week, and the bucket was emptied today. Only `newest` then has the backups of the days in between.
 * @param changeTimes The times of the changes in ascending order. There must be at least one.
 */
export function newestStateBefore(
  objects: readonly ObjectHistory[],
  changeTimes: readonly number[],
): { whole: PastState; newest?: PastState } {
  const backups = objects.filter(({ parsed }) => ['full', 'manifest', 'delta'].includes(parsed.kind));
  const uploadTimes = backups.map(({ versions }) => versions[0]!.createdAtMs).toSorted((left, right) => left - right);
  // A later time is worth checking only if a backup was uploaded since the previous candidate time.
  let uploadsSeen = 0;
  const candidateTimes = changeTimes.filter((timeMs) => {
    const seenBefore = uploadsSeen;
    while (uploadsSeen < uploadTimes.length && uploadTimes[uploadsSeen]! < timeMs) uploadsSeen++;
    return uploadsSeen > seenBefore;
  });
  const whole = stateBefore(backups, changeTimes[0]!);
  const newest = candidateTimes
    .slice(-MOMENTS_MAX)
    .map((timeMs) => stateBefore(backups, timeMs))
    .reduce((best, state) => (reachesFurther(state, best) ? state : best), whole);
  return newest === whole ? { whole } : { whole, newest };
}

function reachesFurther({ head }: PastState, { head: other }: PastState): boolean {
  if (head === undefined || other === undefined) return head !== undefined;
  return comparePositions(head, other) > 0;
}

function stateBefore(objects: readonly ObjectHistory[], timeMs: number): PastState {
  // The last whole millisecond before `timeMs`.
  const asOfMs = Math.ceil(timeMs) - 1;
  const existing = objects.filter(
    ({ versions, spoiledAtMs = Infinity }) => spoiledAtMs > asOfMs && versionAt(versions, asOfMs) !== undefined,
  );
  const keys = new Set(existing.map(({ key }) => key));
  const fulls = existing.flatMap(({ key, parsed }) =>
    parsed.kind === 'full' && keys.has(manifestKey(key)) ? [parsed] : [],
  );
  // Only the newest full snapshot matters, because an older snapshot with its deltas cannot reach a higher revision. The newest snapshot is
  // last in the list, because object keys sort in the order of the cluster's history.
  const full = fulls.at(-1);
  if (full === undefined) return { asOfMs };
  const { timeline } = full;
  const deltas = existing.flatMap(({ parsed }) =>
    parsed.kind === 'delta' && parsed.timeline === timeline ? [parsed] : [],
  );
  return { asOfMs, head: { timeline, revision: new DeltaCoverage(deltas).reachFrom(full.revision) } };
}
