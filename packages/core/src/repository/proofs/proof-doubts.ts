import type { DeltaEntry, Doubt, Inventory } from '../inventory.ts';
import type { ProofRecord } from './proof-record.ts';

/**
 * Derives from the edge proofs of a repository which objects are in doubt. An edge proof compares a full with the deltas before it. Two
 * sources that differ do not show which one is wrong; a third does:
 *
 * - The edge of a full fails: the full and the deltas from the first difference on are both in doubt.
 * - Another full agrees with the same deltas (its edge is `ok`): the deltas are correct, and only the first full stays in doubt.
 * - Another full differs from the deltas in the same way (the same rows at the same revision): the fulls are correct, and only the deltas
 *   stay in doubt.
 * - The same full is proved again, and now agrees: the doubt is removed (it was a bad read).
 *
 * Deltas are in doubt by their content, not by name: a delta that was merged from doubted ones, or from which a doubted one was merged, has
 * the same rows. `deltas`: all current ones.
 */
export function doubtsOf(edges: readonly ProofRecord[], deltas: readonly DeltaRange[] = []): Doubt[] {
  const doubts = new Map<string, string>();
  const newest = newestOfEach(edges);
  for (const failed of newest.filter(({ verdict }) => verdict === 'failed')) {
    const { difference, full } = failed;
    if (difference === undefined) continue;
    const others = newest.filter((other) => other.full !== full && other.timeline === failed.timeline);
    const fullsAgree = others.some((other) => agrees(other, failed));
    const areDeltasConfirmed = others.some(
      ({ verdict, from, to }) => verdict === 'ok' && from <= difference.revision && difference.revision <= to,
    );
    const what = `at revision ${difference.revision}, ${difference.rule}`;
    // One full agrees with the deltas, another disagrees: both sides stay in doubt.
    if (!fullsAgree || areDeltasConfirmed) doubts.set(full, `it differs from the deltas before it: ${what}`);
    if (areDeltasConfirmed && !fullsAgree) continue;
    const concerned = deltas.filter(({ timeline, first, last }) => {
      return timeline === failed.timeline && first <= failed.to && last >= difference.revision;
    });
    for (const key of [...(failed.deltaKeys ?? []), ...concerned.map((delta) => delta.key)]) {
      if (!doubts.has(key)) doubts.set(key, `it differs from the full ${full}: ${what}`);
    }
  }
  return [...doubts].map(([key, reason]) => ({ key, reason }));
}

/** Returns the objects that chain proofs could not read, unless they were removed, or replaced by some of another size. */
export function damageOf(chains: readonly ProofRecord[], objects: readonly { key: string; bytes: number }[]): Doubt[] {
  return objects
    .filter(({ key, bytes }) => chains.some(({ damaged }) => damaged?.key === key && damaged.bytes === bytes))
    .map(({ key }) => ({ key, reason: 'it was found damaged when it was read', isDamaged: true }));
}

/**
 * Groups doubts by reason for display, because one difference may affect thousands of deltas. `key`: the first one, and the number of
 * others.
 */
export function groupDoubts(doubts: readonly Doubt[]): Doubt[] {
  return doubtsByReason(doubts).map(({ key, others, reason }) => ({
    key: others === 0 ? key : `${key} and ${others} more`,
    reason,
  }));
}

export function doubtsByReason(doubts: readonly Doubt[]): (Doubt & { others: number })[] {
  const groups = [...Map.groupBy(doubts, ({ reason }) => reason).values()];
  return groups.map((group) => ({ key: group[0]!.key, reason: group[0]!.reason, others: group.length - 1 }));
}

/**
 * Maps each object that must not be relied on to the reason: the listing shows it damaged, a reader found it so, or a proof contradicts it.
 * No such object replaces another one, or is the source of a computed full. For deltas that contradict each other, see overlaps.ts.
 */
export function unusableObjects({ damaged = [], doubts = [] }: Partial<Inventory>): Map<string, string> {
  return new Map([...damaged, ...doubts].map(({ key, reason }) => [key, reason]));
}

/** The deltas of a timeline without those in doubt, which may lack changes or have wrong ones. */
export function deltasNotInDoubt(inventory: Inventory, timeline: number): DeltaEntry[] {
  const unusable = unusableObjects(inventory);
  const deltas = inventory.timelines.find((one) => one.timeline === timeline)?.deltas ?? [];
  return deltas.filter(({ key }) => !unusable.has(key));
}

type DeltaRange = Pick<DeltaEntry, 'key' | 'timeline' | 'first' | 'last'>;

/** End of the revisions settled by the edges of a timeline, so that a later full need not compare them again; 0 for none. */
export function settledTo(edges: readonly ProofRecord[], timeline: number): number {
  const newest = newestOfEach(edges).filter((edge) => edge.timeline === timeline);
  return newest.reduce((settled, edge) => {
    const confirmed = newest.some((other) => other.full !== edge.full && agrees(other, edge));
    const counts = edge.verdict === 'ok' || (edge.verdict === 'failed' && confirmed);
    return counts ? Math.max(settled, edge.to) : settled;
  }, 0);
}

/** Two fulls that differ from the deltas in the same way confirm each other. */
function agrees(left: ProofRecord, right: ProofRecord): boolean {
  if (left.verdict !== 'failed' || right.verdict !== 'failed') return false;
  if (left.difference === undefined || right.difference === undefined) return false;
  return (
    left.difference.revision === right.difference.revision && left.difference.fullDigest === right.difference.fullDigest
  );
}

/** A proof that could not compare anything does not replace an earlier one. */
function newestOfEach(edges: readonly ProofRecord[]): ProofRecord[] {
  const newest = new Map<string, ProofRecord>();
  for (const edge of edges) {
    if (edge.verdict === 'open') continue;
    const known = newest.get(edge.full);
    if (known === undefined || known.provedAt <= edge.provedAt) newest.set(edge.full, edge);
  }
  return [...newest.values()];
}
