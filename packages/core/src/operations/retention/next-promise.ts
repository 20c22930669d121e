import { chains } from '../../repository/planning/coverage.ts';
import { reachedMsOf } from '../../repository/full-times.ts';
import type { Inventory } from '../../repository/inventory.ts';
import type { PromiseRecord } from '../../repository/promise-record.ts';
import { lostSpans, promiseOf } from '../../repository/planning/promised.ts';
import { intersect, type Span } from '../../repository/planning/spans.ts';
import { unknownSpans } from '../../repository/planning/unavailable-fulls.ts';
import { clockOf } from './kept-chains.ts';
import type { RetentionPolicy } from './policy.ts';
import { wantedFulls } from './wanted-fulls.ts';
import { windowNeeds } from './window.ts';
import { comparePositions } from '../../repository/history-position/history-position.ts';

/**
 * Returns the restorable range to record after garbage collection (`PromiseRecord`). A revision in this range that cannot be restored is a
 * gap. The range consists of the revisions that are `left`, and the `lost` ones that the policy would still keep. The rules are applied as
 * if the lost full snapshots still existed, so a gap is reported until its backups would have expired. This function has no side effects.
 *
 * For example, a repository had full snapshots at revisions 10, 20, 30 and 40 and all deltas between them, so its recorded range was 10-40.
 * Then the snapshot at 10 and the deltas up to 20 were deleted by mistake. So `left` is 20-40, and `lost` is 10-19. The snapshots contain
 * no earlier revisions, and both policies below keep deltas with their snapshot and have no time window.
 *
 * | policy          | `keptFulls`    | `policySpans` | range   | gap   |
 * |-----------------|----------------|---------------|---------|-------|
 * | keep the last 4 | 10, 20, 30, 40 | from 10 on    | 10-40   | 10-19 |
 * | keep the last 3 | 20, 30, 40     | from 20 on    | 20-40   | none  |
 *
 * When four are kept, the gap is reported until a fifth snapshot would have replaced the one at 10, or until an operator accepts the loss.
 * When three are kept, there is no gap, because garbage collection would have deleted those backups anyway.
 */
export function nextPromise(
  inventory: Inventory,
  left: readonly Span[],
  { policy, nowMs, acceptsLosses }: { policy: RetentionPolicy; nowMs: number; acceptsLosses?: boolean | undefined },
): PromiseRecord {
  const lost = acceptsLosses === true ? [] : lostSpans(inventory);
  const { windowMs, deltaRetention } = policy;
  const clock = clockOf(inventory, nowMs);
  const startMs = clock.agingMs - windowMs;
  const fulls = countedFulls(inventory, lost);
  // A lost snapshot has no key, so the index serves as the key.
  const wanted = wantedFulls(
    fulls.map(({ reachedMs }, index) => ({ key: String(index), reachedMs })),
    policy,
    clock,
  );
  // The newest snapshot, and those inside the window, keep their deltas under every policy.
  const isRecent = (full: (typeof fulls)[number]): boolean =>
    full === fulls.at(-1) || (windowMs > 0 && full.reachedMs > startMs);
  const keptFulls = fulls.filter((full, index) => wanted.has(String(index)) || isRecent(full));
  const policySpans = keptFulls.map((full) => ({
    timeline: full.timeline,
    from: full.revision,
    to: deltaRetention === 'with-base' || isRecent(full) ? Infinity : full.revision,
  }));
  // The point-in-time window also needs some revisions from before its start. Its oldest point in time is restored from an earlier full
  // snapshot, so all revisions since that snapshot are needed.
  if (windowMs > 0 && lost.length > 0) {
    const chainsByTimeline = new Map(inventory.timelines.map((one) => [one.timeline, chains(one)]));
    const needs = windowNeeds(inventory, chainsByTimeline, { startMs, windowMs, keptFulls: new Set() });
    for (const [timeline, { from }] of needs) policySpans.push({ timeline, from, to: Infinity });
    // `windowNeeds` has no entry for a timeline that has lost all its full snapshots. Such a timeline ended when the next one began. So it
    // overlaps the point-in-time recovery window if the next one began inside that window.
    for (const { timeline, record } of inventory.timelines) {
      const followsLostTimeline =
        Date.parse(record?.startedAt ?? '') > startMs && !chainsByTimeline.get(timeline - 1)?.length;
      if (followsLostTimeline) policySpans.push({ timeline: timeline - 1, from: 1, to: Infinity });
    }
  }
  // A temporarily unreadable full snapshot counts as neither restorable nor lost, so its revisions stay in the recorded range.
  const unknown = intersect(unknownSpans(inventory), inventory.promise?.record?.spans ?? []);
  return promiseOf(inventory, [...left, ...unknown, ...intersect(lost, policySpans)], keptFulls);
}

/** Returns the full snapshots to which the rules apply, in inventory order. They include lost ones that the promise still lists. */
function countedFulls({ timelines, promise }: Inventory, lost: readonly Span[]): PromiseRecord['fulls'] {
  const present = timelines
    .flatMap(({ fulls }) => fulls)
    .filter(({ manifest }) => manifest.interim !== true)
    .map((full) => ({ timeline: full.timeline, revision: full.revision, reachedMs: reachedMsOf(full) }));
  const missing = (promise?.record?.fulls ?? []).filter(({ timeline, revision }) =>
    lost.some((span) => span.timeline === timeline && span.from <= revision && revision <= span.to),
  );
  return [...present, ...missing].sort(comparePositions);
}
