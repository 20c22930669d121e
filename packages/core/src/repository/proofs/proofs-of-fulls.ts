import type { ProofEntry } from '../keys/evidence-key.ts';
import { fullId } from '../keys/host-files-key.ts';
import type { FullEntry } from '../inventory.ts';
import type { ProofRecord, ProofVerdict } from './proof-record.ts';

/** A proof as its name describes it. If it was read, the record decides the verdict. */
export interface ListedProof extends Omit<ProofEntry, 'verdict'> {
  verdict: ProofVerdict | 'unreadable';
  record?: ProofRecord | undefined;
}

/** Returns a lookup of the proofs of each full, in the given order. */
export function proofsOfFulls(listed: readonly ListedProof[] = []): (full: FullEntry) => ListedProof[] {
  const byFull = Map.groupBy(listed, fullId);
  return (full) => byFull.get(fullId(full)) ?? [];
}

/** Returns the verdict on a full, given its proofs newest first. Only a test restore proves it, and an open one revokes nothing. */
export function verdictOfFull(proofs: readonly ListedProof[]): ListedProof['verdict'] | 'none' {
  if (proofs.find(({ proof }) => proof === 'edge')?.verdict === 'failed') return 'failed';
  const restores = proofs.filter(({ proof }) => proof === 'chain');
  return (restores.find(({ verdict }) => verdict !== 'open') ?? restores[0])?.verdict ?? 'none';
}

/**
 * Leaves out the comparisons that could not run for lack of a key, because they speak neither for nor against a backup. Only its record
 * tells such a one from one that met a damaged delta, so an undecided comparison that was not read is left out, too.
 */
export function shownProofs(listed: readonly ListedProof[] = []): ListedProof[] {
  return listed.filter(
    ({ proof, verdict, record }) =>
      proof !== 'edge' || verdict !== 'open' || (record !== undefined && record.isUnreadable !== true),
  );
}

/** Returns whether the record of a test restore cannot be read. Nobody can then say that none has passed. */
export function hasUnreadableProof(listed: readonly ListedProof[] = []): boolean {
  return listed.some(({ proof, verdict }) => proof === 'chain' && verdict === 'unreadable');
}
