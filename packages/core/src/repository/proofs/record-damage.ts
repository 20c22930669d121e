import { orError } from '../../base/errors.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { lowestRevision } from '../planning/coverage.ts';
import type { DamagedEntry, FullEntry, Inventory, TimelineInventory } from '../inventory.ts';
import { unusableObjects } from './proof-doubts.ts';
import type { ProofRecord } from './proof-record.ts';
import { writeProof } from './read-proofs.ts';
import { isLiveWriter, readWriters } from '../writers/read-writers.ts';

/**
 * Records damage that was found while reading a backup, by storing it as a failed test restore. The object is then treated as unusable, and
 * `status` shows a warning. If the newest backup is affected, the daemon also takes a full snapshot. Nothing is written if no daemon is
 * active, because only a daemon would repair the repository. Errors are ignored, because the caller reports the damage itself and may have
 * no write permission.
 */
export async function recordDamage(
  store: ObjectStore,
  inventory: Inventory,
  newDamage: readonly DamagedEntry[],
  signal: AbortSignal | undefined,
): Promise<void> {
  if (newDamage.length === 0) return;
  const alreadyUnusable = unusableObjects(inventory);
  const reasons = new Map(
    newDamage.filter(({ key }) => !alreadyUnusable.has(key)).map(({ key, reason }) => [key, reason]),
  );
  const broken = inventory.timelines.flatMap((timeline) => brokenChains(timeline, alreadyUnusable, reasons));
  if (broken.length === 0) return;
  const { cluster } = inventory;
  await orError(async () => {
    const writers = await readWriters(store, cluster, inventory.writers ?? [], { signal });
    if (!writers.some((writer) => isLiveWriter(writer, Date.now()))) return;
    for (const { full, to, damaged } of broken) {
      const { key, bytes } = damaged;
      const record: ProofRecord = {
        version: 1,
        kind: 'proof',
        proof: 'chain',
        verdict: 'failed',
        cluster,
        timeline: full.timeline,
        full: full.key,
        from: lowestRevision(full),
        to,
        provedAt: new Date().toISOString(),
        durationMs: 0,
        deltas: 0,
        rows: 0,
        rowBytes: 0,
        damaged: { key, bytes },
        problem: `${key} is damaged: ${reasons.get(key)}`.slice(0, 2_000),
      };
      await writeProof(store, record, full, { signal });
    }
  });
}

interface BrokenChain {
  full: FullEntry;
  to: number;
  damaged: { key: string; bytes: number };
}

/**
 * Assigns each newly damaged object to the full snapshot whose restores it breaks. Only the newest test restore record of a snapshot is
 * ever read, and a record can name only one damaged object. So for each snapshot, this function selects only the damaged delta with the
 * lowest revisions. It selects nothing if a delta before that one is already recorded as damaged.
 */
function brokenChains(
  { fulls, deltas }: TimelineInventory,
  alreadyUnusable: ReadonlyMap<string, string>,
  newDamage: ReadonlyMap<string, string>,
): BrokenChain[] {
  const isUnusable = ({ key }: { key: string }): boolean => alreadyUnusable.has(key) || newDamage.has(key);
  const ofFulls = fulls
    .filter(({ key }) => newDamage.has(key))
    .map((full) => ({ full, to: full.revision, damaged: full }));
  // Group the unusable deltas by the nearest intact full snapshot before them. They are sorted, so `first` is the lowest of a group.
  const deltasByFull = Map.groupBy(deltas.filter(isUnusable), ({ last }) =>
    fulls.findLast((full) => full.revision < last && !isUnusable(full)),
  );
  const ofDeltas = [...deltasByFull].flatMap(([full, [first]]) =>
    full !== undefined && newDamage.has(first!.key) ? { full, to: first!.last, damaged: first! } : [],
  );
  return [...ofFulls, ...ofDeltas];
}
