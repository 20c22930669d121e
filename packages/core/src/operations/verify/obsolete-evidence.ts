import { fetchAll } from '../../base/prefetch.ts';
import { deleteUnlessLocked } from '../../repository/end-record.ts';
import { factsOfRestorable, listFacts } from '../../repository/cluster-facts.ts';
import { lowestRevision, rangesOf } from '../../repository/planning/coverage.ts';
import type { FactsEntry } from '../../repository/facts-record.ts';
import type { Inventory } from '../../repository/inventory.ts';
import { listProofs, listWitnesses } from '../../repository/proofs/read-proofs.ts';
import type { ProofEntry, WitnessEntry } from '../../repository/keys/evidence-key.ts';
import { outermostSummaries, summariesOfRestorable, type SummaryEntry } from '../../repository/keys/summary-key.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';

/** Maximum number of witnesses per timeline. With one every five minutes, this covers the last month. */
const WITNESSES_MAX = 10_000;
/** Proofs kept per full and kind for later investigation. Those with and without a decision are counted separately. */
const PROOFS_MAX = 5;
/** Each removed timeline costs a request, and a stray object may name any number. */
const TIMELINES_MAX = 1_000;

/**
 * Returns the keys of the auxiliary records in a repository that can be deleted:
 * - Witnesses (stored HashKV responses) from before the oldest restorable revision, and all but the newest 10,000 of each timeline.
 * - Facts (samples of a member's size and compact revision) that describe no restorable revision.
 * - Summaries of key deletions that can no longer be undone, and those that a merged summary contains.
 * - Proofs (verification results) of removed fulls, and all but the newest few of each full. Inconclusive (`open`) ones count separately.
 *
 * An `edge` proof compares a full with the deltas before it. If one failed, all edge proofs of its timeline are kept, because they may show
 * which side is wrong.
 */
export function obsoleteEvidence(
  inventory: Inventory,
  proofs: readonly ProofEntry[],
  witnesses: readonly WitnessEntry[],
  facts: readonly FactsEntry[] = [],
): string[] {
  const timelines = new Map(inventory.timelines.map((found) => [found.timeline, found]));
  const hasFailedEdge = new Set(
    proofs.filter(({ proof, verdict }) => proof === 'edge' && verdict === 'failed').map(({ timeline }) => timeline),
  );
  const newest = inventory.timelines.at(-1)?.timeline ?? 0;
  const seen = new Map<string, number>();
  const oldProofs = proofs
    .toSorted((left, right) => right.provedAtMs - left.provedAtMs)
    .filter(({ timeline, revision, createdAtMs, proof, verdict }) => {
      const fulls = timelines.get(timeline)?.fulls ?? [];
      if (fulls.length > 0 && proof === 'edge' && hasFailedEdge.has(timeline)) return false;
      if (!fulls.some((full) => full.revision === revision && full.createdAtMs === createdAtMs)) return true;
      const name = `${timeline}/${revision}/${createdAtMs}/${proof}/${verdict === 'open'}`;
      seen.set(name, (seen.get(name) ?? 0) + 1);
      return seen.get(name)! > PROOFS_MAX;
    });
  const oldWitnesses = [...Map.groupBy(witnesses, ({ timeline }) => timeline)].flatMap(([timeline, entries]) => {
    const fulls = timelines.get(timeline)?.fulls ?? [];
    // The newest timeline may still be waiting for its first full.
    if (fulls.length === 0 && timeline >= newest) return [];
    const lowest = Math.min(...fulls.map(lowestRevision));
    const useful = entries.filter(({ revision }) => revision >= lowest).slice(-WITNESSES_MAX);
    const kept = new Set(useful);
    return entries.filter((entry) => !kept.has(entry));
  });
  const obsolete = [...oldProofs, ...oldWitnesses, ...obsoleteFacts(inventory, facts), ...obsoleteSummaries(inventory)];
  return obsolete.map(({ key }) => key).toSorted();
}

function obsoleteSummaries({ summaries = [], timelines }: Inventory): SummaryEntry[] {
  const newest = timelines.at(-1);
  const kept = new Set(timelines.flatMap((one) => summariesOfRestorable(summaries, one.timeline, rangesOf(one))));
  // The newest revisions may still be waiting for a full.
  const end = (newest && rangesOf(newest).at(-1)?.to) ?? 0;
  for (const entry of outermostSummaries(summaries, newest?.timeline ?? 0)) if (entry.last > end) kept.add(entry);
  return summaries.filter((entry) => !kept.has(entry) && entry.timeline <= (newest?.timeline ?? 0));
}

function obsoleteFacts(inventory: Inventory, facts: readonly FactsEntry[]): FactsEntry[] {
  const kept = new Set(inventory.timelines.flatMap((timeline) => factsOfRestorable(facts, timeline)));
  const newest = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  const end = newest === undefined ? 0 : rangesOf(newest).at(-1)!.to;
  // Facts may be stored before the deltas or the first full that they describe.
  const isAhead = ({ timeline, last }: FactsEntry): boolean =>
    timeline > (newest?.timeline ?? 0) || (timeline === newest?.timeline && last >= end);
  return facts.filter((entry) => !kept.has(entry) && !isAhead(entry));
}

/**
 * Removes the obsolete records, except those that are still locked; returns their number.
 * @throws EtcdOpsError STORE_FAILED, CANCELLED.
 */
export async function removeObsoleteEvidence(
  store: ObjectStore,
  inventory: Inventory,
  options: { nowMs?: number; signal?: AbortSignal | undefined } = {},
): Promise<number> {
  const { cluster, timelines, unavailable } = inventory;
  // The records of a full that cannot be read now would look obsolete.
  if (unavailable !== undefined) return 0;
  // A timeline of which only facts are left is not in the inventory.
  const numbers = Array.from({ length: Math.min(timelines.at(-1)?.timeline ?? 0, TIMELINES_MAX) }, (_, at) => at + 1);
  const folders = new Set([...numbers, ...timelines.map(({ timeline }) => timeline)]);
  const [proofs, witnesses, facts] = await Promise.all([
    listProofs(store, cluster, options),
    listWitnesses(store, cluster, options),
    fetchAll([...folders], (timeline, signal) => listFacts(store, { cluster, timeline, signal }), options),
  ]);
  const keys = obsoleteEvidence(inventory, proofs, witnesses, facts.flat());
  await deleteUnlessLocked(store, keys, options.nowMs ?? Date.now());
  return keys.length;
}
