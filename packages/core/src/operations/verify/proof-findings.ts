import type { ProofRecord } from '../../repository/proof-record.ts';
import { asIt, UNREADABLE_REMEDY } from './unreadable.ts';
import type { Finding } from './verify-report.ts';

export const PROOF_REMEDY = 'Do not trust this chain alone. See "A proof failed" in docs/operations/retention.md.';

/** Findings from the proof of a chain: why it failed or is open, and which comparisons were not possible. */
export function proofFindings(record: ProofRecord): Finding[] {
  const { verdict, full, to, problem, comparisons = [], isUnreadable: isLocked = false } = record;
  const findings: Finding[] = [];
  const what = `the chain ${full} to ${to}`;
  const why = problem === undefined ? verdict : asIt(full, problem);
  if (verdict === 'failed') findings.push({ id: 'differs', kind: 'failed', what, why, remedy: PROOF_REMEDY });
  else if (verdict === 'open') {
    const remedy = isLocked ? UNREADABLE_REMEDY : 'The next full of the cluster, or the next witness, proves it.';
    findings.push({ id: isLocked ? 'unreadable' : 'unproven', kind: isLocked ? 'partial' : 'note', what, why, remedy });
  }
  for (const { outcome, key, with: other, revision, reason } of comparisons) {
    if (outcome !== 'unusable') continue;
    const remedy = 'None: it proves nothing about this chain.';
    findings.push({
      id: 'not-comparable',
      kind: 'note',
      what: key ?? `the ${other} at ${revision}`,
      why: `unusable: ${reason}`,
      remedy,
    });
  }
  return findings;
}
