import type { DeltaEntry, TimelineInventory } from '../../repository/inventory.ts';
import { findRivals, rivalsAt } from '../../repository/planning/overlaps.ts';
import type { KeptChains } from './kept-chains.ts';
import type { RetentionOptions } from './retention-options.ts';
import type { ObjectDecision, RetentionCode } from './retention-decision.ts';
import { RevisionSpans } from './revision-spans.ts';

/**
 * Decides for each delta of one timeline whether it is kept or deleted. The result has the order of the inventory. `kept` lists the full
 * snapshots that are kept, and the revision ranges that must stay restorable. A delta that cannot be restored on top of any full snapshot
 * is kept for `orphanGraceMs`.
 */
export function decideDeltas(
  timeline: TimelineInventory,
  kept: KeptChains,
  options: Pick<RetentionOptions, 'nowMs' | 'orphanGraceMs'>,
): ObjectDecision[] {
  const isPastGrace = ({ modifiedAtMs }: DeltaEntry): boolean => options.nowMs - modifiedAtMs >= options.orphanGraceMs;
  // One set of revisions for each reason code. The first span with that code supplies the reason's text.
  const spansByCode = Map.groupBy(kept.spans, ({ code }) => code);
  const neededRanges = [...spansByCode.values()].map((spans) => ({ set: new RevisionSpans(spans), ...spans[0]! }));
  const inAnyChain = new RevisionSpans(kept.chains.map(({ full, to }) => ({ first: full.revision + 1, last: to })));
  const keptFulls = timeline.fulls.filter(({ key }) => kept.fulls.has(key));
  const oldestKeptRevision = keptFulls[0]?.revision ?? Infinity;
  const newestFullRevision = timeline.fulls.at(-1)?.revision ?? 0;
  const inWindow = new RevisionSpans(kept.window?.restorable ?? []);
  // Rivals are deltas that overlap. Later deltas may continue any of those at a full snapshot's revision, so a restore needs them all.
  const rivals = findRivals(timeline.deltas);
  const rivalsOfFulls = new Set(keptFulls.flatMap(({ revision }) => rivalsAt(rivals, revision)));

  const decide = (delta: DeltaEntry): { remove: boolean; code: RetentionCode; reason: string } => {
    const keep = (code: RetentionCode, reason: string) => ({ remove: false, code, reason });
    const remove = (code: RetentionCode, reason: string) => ({ remove: true, code, reason });
    if (inWindow.meets(delta)) return keep('window', 'inside of the point-in-time window');
    const neededRange = neededRanges.find(({ set }) => set.meets(delta));
    if (neededRange !== undefined) {
      return keep(neededRange.code === 'rule' ? 'needed' : neededRange.code, whyNeeded(neededRange));
    }
    if (rivalsOfFulls.has(delta)) return keep('needed', 'a kept full needs it');
    // Keep a delta that is newer than the newest full snapshot, unless the cluster has since moved on to a new timeline. Keep it even if
    // revisions before it are missing, because those may still be uploaded, or a new snapshot may follow.
    if (delta.last > newestFullRevision && !kept.isClosed) return keep('unrecorded', 'nothing newer replaces it yet');
    if (inAnyChain.meets(delta) || delta.last <= oldestKeptRevision) return remove('unneeded', 'no kept full needs it');
    // No full snapshot leads to this delta. What is missing may still be on its way, so wait for the grace period.
    if (!isPastGrace(delta)) return keep('young', 'no chain reaches it, but it is young');
    return remove('stranded', 'no chain reaches it');
  };
  return timeline.deltas.map((delta) => {
    const { remove, code, reason } = decide(delta);
    return { decision: { keys: [delta.key], kind: 'delta' as const, bytes: delta.bytes, code, reason }, remove };
  });
}

function whyNeeded({ code, reason }: { code: RetentionCode; reason: string }): string {
  if (code === 'rule') return 'a kept full needs it';
  return code === 'pinned' ? 'a pinned revision needs it' : reason;
}
