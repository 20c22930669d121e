import { orError } from '../../base/errors.ts';
import type { ObjectStore } from '../../storage/common/object-store.ts';
import { lowestRevision } from '../planning/coverage.ts';
import type { DamagedEntry, Inventory } from '../inventory.ts';
import { planRestore } from '../planning/plan-restore.ts';
import { unusableObjects } from './proof-doubts.ts';
import type { ProofRecord } from './proof-record.ts';
import { writeProof } from './read-proofs.ts';
import { isLiveWriter, readWriters } from '../writers/read-writers.ts';

/**
 * Records damage that a reader has found in the newest chain as a failed proof. Each later inventory then lists the object as unusable,
 * and the daemon takes a full snapshot. A repository without a running writer stays unchanged, because nobody would repair it. Failures are
 * ignored: the reader reports the damage itself, and may have no right to write.
 */
export async function recordDamage(
  store: ObjectStore,
  inventory: Inventory,
  found: readonly DamagedEntry[],
  signal: AbortSignal | undefined,
): Promise<void> {
  if (found.length === 0) return;
  const known = unusableObjects(inventory);
  const reasons = new Map(found.filter(({ key }) => !known.has(key)).map(({ key, reason }) => [key, reason]));
  await orError(async () => {
    const { cluster, timeline, revision, full, deltas } = planRestore(
      inventory,
      { kind: 'latest' },
      { allowOlder: true },
    );
    const damaged = [full, ...deltas].find(({ key }) => reasons.has(key));
    if (damaged === undefined) return;
    const writers = await readWriters(store, cluster, inventory.writers ?? [], { signal });
    if (!writers.some((writer) => isLiveWriter(writer, Date.now()))) return;
    const { key, bytes } = damaged;
    const record: ProofRecord = {
      version: 1,
      kind: 'proof',
      proof: 'chain',
      verdict: 'failed',
      cluster,
      timeline,
      full: full.key,
      from: lowestRevision(full),
      to: revision,
      provedAt: new Date().toISOString(),
      durationMs: 0,
      deltas: deltas.length,
      rows: 0,
      rowBytes: 0,
      damaged: { key, bytes },
      problem: `${key} is damaged: ${reasons.get(key)}`.slice(0, 2_000),
    };
    await writeProof(store, record, full, { signal });
  });
}
