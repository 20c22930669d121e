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

/** The maximum number of witnesses that are kept for each timeline. With one every five minutes, this covers the last month. */
const WITNESSES_MAX = 10_000;
/**
 * The number of verification results to keep for later investigation, for each full snapshot and each kind of verification. Conclusive and
 * inconclusive results are counted separately.
 */
const PROOFS_MAX = 5;
/**
 * The maximum number of timelines to check. Each timeline number up to the highest one costs a request, even if that timeline was deleted.
 * Without a limit, one stray object with a very high timeline number would cause a huge number of requests.
 */
const TIMELINES_MAX = 1_000;

/**
 * Returns the keys of the auxiliary records in a repository that can be deleted:
 * - Witnesses that are older than the oldest restorable revision, and all but the newest 10,000 of each timeline.
 * - `facts` objects that describe no restorable revision.
 * - Summaries of key deletions that cannot be undone any more, and those that a merged summary contains.
 * - Verification results of deleted full snapshots, and all but the newest few of each snapshot. Open proofs are counted separately.
 *
 * If an edge proof has failed, all edge proofs in its timeline are kept, because they may show whether the snapshot or the deltas are
 * wrong.
 */
export function obsoleteEvidence(
  inventory: Inventory,
  proofs: readonly ProofEntry[],
  witnesses: readonly WitnessEntry[],
  facts: readonly FactsEntry[] = [],
): string[] {
  const timelines = new Map(inventory.timelines.map((found) => [found.timeline, found]));
  const failedEdgeTimelines = new Set(
    proofs.filter(({ proof, verdict }) => proof === 'edge' && verdict === 'failed').map(({ timeline }) => timeline),
  );
  const newestTimeline = inventory.timelines.at(-1)?.timeline ?? 0;
  const proofCounts = new Map<string, number>();
  const oldProofs = proofs
    .toSorted((left, right) => right.provedAtMs - left.provedAtMs)
    .filter(({ timeline, revision, createdAtMs, proof, verdict }) => {
      const fulls = timelines.get(timeline)?.fulls ?? [];
      if (fulls.length > 0 && proof === 'edge' && failedEdgeTimelines.has(timeline)) return false;
      // The proof's full snapshot has been deleted.
      if (!fulls.some((full) => full.revision === revision && full.createdAtMs === createdAtMs)) return true;
      // The proofs are sorted newest first, so those beyond the limit of their group are the oldest.
      const group = `${timeline}/${revision}/${createdAtMs}/${proof}/${verdict === 'open'}`;
      proofCounts.set(group, (proofCounts.get(group) ?? 0) + 1);
      return proofCounts.get(group)! > PROOFS_MAX;
    });
  const oldWitnesses = [...Map.groupBy(witnesses, ({ timeline }) => timeline)].flatMap(([timeline, entries]) => {
    const fulls = timelines.get(timeline)?.fulls ?? [];
    // The newest timeline may still be waiting for its first full snapshot, so none of its records are obsolete yet.
    if (fulls.length === 0 && timeline >= newestTimeline) return [];
    // Without full snapshots, this is Infinity, and no witness is kept.
    const lowest = Math.min(...fulls.map(lowestRevision));
    const useful = entries.filter(({ revision }) => revision >= lowest).slice(-WITNESSES_MAX);
    const kept = new Set(useful);
    return entries.filter((entry) => !kept.has(entry));
  });
  const obsolete = [...oldProofs, ...oldWitnesses, ...obsoleteFacts(inventory, facts), ...obsoleteSummaries(inventory)];
  return obsolete.map(({ key }) => key).toSorted();
}

/** Keeps the summaries of restorable revisions, those ahead of the backups, and those of timelines that have no backups yet. */
function obsoleteSummaries({ summaries = [], timelines }: Inventory): SummaryEntry[] {
  const newest = timelines.at(-1);
  const kept = new Set(timelines.flatMap((one) => summariesOfRestorable(summaries, one.timeline, rangesOf(one))));
  // Find the last restorable revision. Records of later revisions are kept, because a future full snapshot may make those revisions
  // restorable.
  const lastRestorable = (newest && rangesOf(newest).at(-1)?.to) ?? 0;
  // The outermost summaries are those that no merged summary contains.
  for (const entry of outermostSummaries(summaries, newest?.timeline ?? 0)) {
    if (entry.last > lastRestorable) kept.add(entry);
  }
  return summaries.filter((entry) => !kept.has(entry) && entry.timeline <= (newest?.timeline ?? 0));
}

function obsoleteFacts(inventory: Inventory, facts: readonly FactsEntry[]): FactsEntry[] {
  const kept = new Set(inventory.timelines.flatMap((timeline) => factsOfRestorable(facts, timeline)));
  const newest = inventory.timelines.findLast(({ fulls }) => fulls.length > 0);
  const lastRestorable = newest === undefined ? 0 : rangesOf(newest).at(-1)!.to;
  // Keep the `facts` objects that are newer than all backups. The backups that they describe may not have been uploaded yet.
  const isAhead = ({ timeline, last }: FactsEntry): boolean =>
    timeline > (newest?.timeline ?? 0) || (timeline === newest?.timeline && last >= lastRestorable);
  return facts.filter((entry) => !kept.has(entry) && !isAhead(entry));
}

/** Deletes the auxiliary records that `obsoleteEvidence` selects, except those under an object lock. Returns how many were selected. */
export async function removeObsoleteEvidence(
  store: ObjectStore,
  inventory: Inventory,
  options: { nowMs?: number; signal?: AbortSignal | undefined } = {},
): Promise<number> {
  const { cluster, timelines, unavailable } = inventory;
  // Delete nothing while a full snapshot is temporarily unreadable. The records that belong to that snapshot would wrongly look obsolete.
  if (unavailable !== undefined) return 0;
  // Go through the numbers of all timelines, and not only those in the inventory. The inventory omits a timeline whose backups are all
  // deleted, although its `facts` objects may remain.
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
