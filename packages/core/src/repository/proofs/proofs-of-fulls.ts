import type { ProofEntry } from '../keys/evidence-key.ts';
import { fullId } from '../keys/host-files-key.ts';
import type { FullEntry } from '../inventory.ts';
import type { ProofRecord, ProofVerdict } from './proof-record.ts';

/** A verification result as its object name describes it. If the record was read, the verdict comes from the record instead. */
export interface ListedProof extends Omit<ProofEntry, 'verdict'> {
  verdict: ProofVerdict | 'unreadable';
  record?: ProofRecord | undefined;
}

/** Returns a function that looks up the verification results of a full snapshot. The results keep the order that they have in `listed`. */
export function proofsOfFulls(listed: readonly ListedProof[] = []): (full: FullEntry) => ListedProof[] {
  const byFull = Map.groupBy(listed, fullId);
  return (full) => byFull.get(fullId(full)) ?? [];
}

/**
 * Returns the verdict on a full snapshot, given its verification results, newest first. Only a test restore can confirm a snapshot, and an
 * inconclusive test does not cancel an earlier result.
 */
export function verdictOfFull(proofs: readonly ListedProof[]): ListedProof['verdict'] | 'none' {
  // The newest edge proof can fail a snapshot, but cannot confirm it.
  if (proofs.find(({ proof }) => proof === 'edge')?.verdict === 'failed') return 'failed';
  const restores = proofs.filter(({ proof }) => proof === 'chain');
  // The newest conclusive test restore decides. If there is none, the verdict is `open`, or `none` without any test.
  return (restores.find(({ verdict }) => verdict !== 'open') ?? restores[0])?.verdict ?? 'none';
}

/**
 * Filters the verification results for display. Edge proofs that could not run without a decryption key are dropped, because they say
 * nothing about the backup. Open proofs are also dropped if their records were not read. Without the record, a missing key cannot be
 * distinguished from a damaged delta.
 */
export function shownProofs(listed: readonly ListedProof[] = []): ListedProof[] {
  return listed.filter(
    ({ proof, verdict, record }) =>
      proof !== 'edge' || verdict !== 'open' || (record !== undefined && record.isUnreadable !== true),
  );
}

/** Returns whether the record of a test restore cannot be read. In that case it is unknown whether a test restore has passed. */
export function hasUnreadableProof(listed: readonly ListedProof[] = []): boolean {
  return listed.some(({ proof, verdict }) => proof === 'chain' && verdict === 'unreadable');
}
