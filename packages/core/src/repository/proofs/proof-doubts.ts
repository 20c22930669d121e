import type { DeltaEntry, Doubt, Inventory } from '../inventory.ts';
import type { ProofRecord } from './proof-record.ts';

/**
 * Determines from the edge proofs of a repository which objects are suspect. If a full snapshot and the deltas before it differ, a third
 * source is needed to decide which one is wrong:
 *
 * - If the check of a snapshot fails, the snapshot and the deltas from the first difference on are all suspect.
 * - If another snapshot matches the same deltas, the deltas are correct, and only the first snapshot stays suspect.
 * - If another snapshot differs from the deltas in the same way (the same changes at the same revision), the snapshots are correct, and
 *   only the deltas stay suspect.
 * - If the same snapshot is checked again and passes, the failure was a bad read, and nothing stays suspect.
 *
 * Deltas are suspect because of their content, not their names. A merged delta has the same content as the small deltas that it was made
 * from. So if it is suspect, they are too, and vice versa.
 * @param deltas All deltas that currently exist.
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
    const differenceText = `at revision ${difference.revision}, ${difference.rule}`;
    // If one snapshot matches the deltas and another does not, both the deltas and the mismatching snapshot stay suspect.
    if (!fullsAgree || areDeltasConfirmed) doubts.set(full, `it differs from the deltas before it: ${differenceText}`);
    if (areDeltasConfirmed && !fullsAgree) continue;
    const affectedDeltas = deltas.filter(({ timeline, first, last }) => {
      return timeline === failed.timeline && first <= failed.to && last >= difference.revision;
    });
    for (const key of [...(failed.deltaKeys ?? []), ...affectedDeltas.map((delta) => delta.key)]) {
      if (!doubts.has(key)) doubts.set(key, `it differs from the full snapshot ${full}: ${differenceText}`);
    }
  }
  return [...doubts].map(([key, reason]) => ({ key, reason }));
}

/** Returns the objects that test restores could not read, unless they have since been deleted or replaced by objects of another size. */
export function damageOf(chains: readonly ProofRecord[], objects: readonly { key: string; bytes: number }[]): Doubt[] {
  return objects
    .filter(({ key, bytes }) => chains.some(({ damaged }) => damaged?.key === key && damaged.bytes === bytes))
    .map(({ key }) => ({ key, reason: 'it was found damaged when it was read', isDamaged: true }));
}

/**
 * Groups suspect objects by reason for display, because one mismatch may affect thousands of deltas. The `key` of a group names its first
 * object, and says how many more objects it has.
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
 * Maps each unreliable object to the reason why it is unreliable: the listing or a read showed damage, or a verification failed. An
 * unreliable object never replaces another object, and is never used to build a new snapshot. For deltas that contradict each other, see
 * overlaps.ts.
 */
export function unusableObjects({ damaged = [], doubts = [] }: Partial<Inventory>): Map<string, string> {
  return new Map([...damaged, ...doubts].map(({ key, reason }) => [key, reason]));
}

/** Returns the deltas of one timeline. Deltas that failed a verification are omitted, because their changes may be incomplete or wrong. */
export function deltasNotInDoubt(inventory: Inventory, timeline: number): DeltaEntry[] {
  const unusable = unusableObjects(inventory);
  const deltas = inventory.timelines.find((one) => one.timeline === timeline)?.deltas ?? [];
  return deltas.filter(({ key }) => !unusable.has(key));
}

type DeltaRange = Pick<DeltaEntry, 'key' | 'timeline' | 'first' | 'last'>;

/** Returns the last revision that edge proofs have covered in one timeline, or 0. Later proofs need not compare those again. */
export function settledTo(edges: readonly ProofRecord[], timeline: number): number {
  const newest = newestOfEach(edges).filter((edge) => edge.timeline === timeline);
  return newest.reduce((settled, edge) => {
    // A failed proof counts only once a second snapshot has confirmed it. Until then, the next snapshot must compare the range again.
    const confirmed = newest.some((other) => other.full !== edge.full && agrees(other, edge));
    const counts = edge.verdict === 'ok' || (edge.verdict === 'failed' && confirmed);
    return counts ? Math.max(settled, edge.to) : settled;
  }, 0);
}

/** Returns whether two full snapshots differ from the deltas in the same way. They then confirm each other, so the deltas are wrong. */
function agrees(left: ProofRecord, right: ProofRecord): boolean {
  if (left.verdict !== 'failed' || right.verdict !== 'failed') return false;
  if (left.difference === undefined || right.difference === undefined) return false;
  return (
    left.difference.revision === right.difference.revision && left.difference.fullDigest === right.difference.fullDigest
  );
}

/** Returns the newest edge proof of each snapshot. A check that could not compare anything does not override an earlier result. */
function newestOfEach(edges: readonly ProofRecord[]): ProofRecord[] {
  const newest = new Map<string, ProofRecord>();
  for (const edge of edges) {
    if (edge.verdict === 'open') continue;
    const known = newest.get(edge.full);
    if (known === undefined || known.provedAt <= edge.provedAt) newest.set(edge.full, edge);
  }
  return [...newest.values()];
}
