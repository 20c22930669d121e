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

/**
 * Returns the promise after a collection: the revisions that should be restorable. One that is promised and cannot be
 * restored is a gap. Promised are the revisions that the collection has `left`, and the `lost` ones that the policy
 * would still keep. The rules are applied as if the lost fulls were there, so a loss ends when its backups would have
 * expired. It reads and changes nothing.
 *
 * For example, a repository had fulls at the revisions 10, 20, 30 and 40 and all deltas between them, so it promised
 * 10-40. Then the full at 10 and the deltas up to 20 were deleted by mistake. Now `left` is 20-40, and `lost` is 10-19.
 * The fulls hold no earlier revisions, and both policies keep deltas with their full and have no time window.
 *
 * | policy          | `keptFulls`    | `policySpans` | promise | gap   |
 * |-----------------|----------------|---------------|---------|-------|
 * | keep the last 4 | 10, 20, 30, 40 | from 10 on    | 10-40   | 10-19 |
 * | keep the last 3 | 20, 30, 40     | from 20 on    | 20-40   | none  |
 *
 * With four, the loss is reported until a fifth full would have replaced the one at 10, or a person accepts the loss.
 * With three, retention would have deleted those backups anyway.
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
  const wanted = wantedFulls(
    fulls.map(({ reachedMs }, index) => ({ key: String(index), reachedMs })),
    policy,
    clock,
  );
  const isRecent = (full: (typeof fulls)[number]): boolean =>
    full === fulls.at(-1) || (windowMs > 0 && full.reachedMs > startMs);
  const keptFulls = fulls.filter((full, index) => wanted.has(String(index)) || isRecent(full));
  const policySpans = keptFulls.map((full) => ({
    timeline: full.timeline,
    from: full.revision,
    to: deltaRetention === 'with-base' || isRecent(full) ? Infinity : full.revision,
  }));
  // The window also needs revisions from before its start, back to the full from which its first moment is restored.
  if (windowMs > 0 && lost.length > 0) {
    const chainsOf = new Map(inventory.timelines.map((one) => [one.timeline, chains(one)]));
    const needs = windowNeeds(inventory, chainsOf, { startMs, windowMs, keptFulls: new Set() });
    for (const [timeline, { from }] of needs) policySpans.push({ timeline, from, to: Infinity });
    // A timeline that has lost all its fulls has no needs. It reaches into the window if the next one began there.
    for (const { timeline, record } of inventory.timelines) {
      const isInside = Date.parse(record?.startedAt ?? '') > startMs && !chainsOf.get(timeline - 1)?.length;
      if (isInside) policySpans.push({ timeline: timeline - 1, from: 1, to: Infinity });
    }
  }
  // A full that cannot be read now is neither left nor lost, so what was promised of it stays promised.
  const unknown = intersect(unknownSpans(inventory), inventory.promise?.record?.spans ?? []);
  return promiseOf(inventory, [...left, ...unknown, ...intersect(lost, policySpans)], keptFulls);
}

/** Returns the fulls that the rules count and the recorded ones that are lost, in the order of an inventory. */
function countedFulls({ timelines, promise }: Inventory, lost: readonly Span[]): PromiseRecord['fulls'] {
  const present = timelines
    .flatMap(({ fulls }) => fulls)
    .filter(({ manifest }) => manifest.interim !== true)
    .map((full) => ({ timeline: full.timeline, revision: full.revision, reachedMs: reachedMsOf(full) }));
  const missing = (promise?.record?.fulls ?? []).filter(({ timeline, revision }) =>
    lost.some((span) => span.timeline === timeline && span.from <= revision && revision <= span.to),
  );
  return [...present, ...missing].sort((one, other) => one.timeline - other.timeline || one.revision - other.revision);
}
