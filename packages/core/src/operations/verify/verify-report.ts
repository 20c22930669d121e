import type { RestorableRange } from '../../repository/planning/coverage.ts';
import type { ProofRecord } from '../../repository/proofs/proof-record.ts';

/**
 * How thoroughly the backups are verified:
 * - `quick`: checks the listing and the manifests.
 * - `read`: also reads every byte, and checks checksums, structure and overlapping objects.
 * - `prove`: also runs test restores in a temporary directory, and hashes the results as etcd does.
 */
export const VERIFY_DEPTHS = ['quick', 'read', 'prove'] as const;
export type VerifyDepth = (typeof VERIFY_DEPTHS)[number];

/**
 * The severity of a finding:
 * - `damaged`: the stored bytes differ from what was written.
 * - `failed`: two things that must be equal differ.
 * - `partial`: the backups are intact, but not everything can be restored, or read on this host.
 * - `note`: for information only.
 */
export const FINDING_KINDS = ['damaged', 'failed', 'partial', 'note'] as const;
export type FindingKind = (typeof FINDING_KINDS)[number];

/**
 * Identifies a finding, so that its text can be translated. The less obvious ones are:
 * - `gone`, `removed`: an object disappeared during the check, and was still needed (`gone`) or not (`removed`).
 * - `in-doubt`: an earlier comparison of a full snapshot with its deltas failed.
 * - `foreign`: files that etcd-ops did not write.
 * - `unreadable`: no available key decrypts the object.
 * - `left`: what can still be restored despite the damage.
 * - `quota`, `boot`, `write`, `check`: the step at which a test restore failed.
 */
export type FindingId =
  | 'unusable'
  | 'full-gone'
  | 'no-manifest'
  | 'in-doubt'
  | 'gap'
  | 'no-full'
  | 'foreign'
  | 'damaged'
  | 'gone'
  | 'leases-damaged'
  | 'removed'
  | 'unreadable'
  | 'left'
  | 'differs'
  | 'unproven'
  | 'not-comparable'
  | 'default-quota'
  | 'not-rehearsed'
  | 'quota'
  | 'boot'
  | 'write'
  | 'check';

export interface Finding {
  id: FindingId;
  kind: FindingKind;
  /** What the finding is about. It is usually the key of an object. */
  what: string;
  why: string;
  remedy: string;
}

export interface VerifyReport {
  cluster: string;
  depth: VerifyDepth;
  /** The severity of the worst finding, or `sound` if there are no findings other than notes. */
  verdict: 'sound' | 'partial' | 'failed' | 'damaged';
  fulls: number;
  deltas: number;
  bytesRead: number;
  /** What can be restored without the damaged objects. */
  restorable: RestorableRange[];
  /** For the depth `prove`, the result of the test restore of each chain. */
  proofs: ProofRecord[];
  findings: Finding[];
  durationMs: number;
}

export function verdictOf(findings: readonly Finding[]): VerifyReport['verdict'] {
  const worst = (['damaged', 'failed', 'partial'] as const).find((kind) =>
    findings.some((found) => found.kind === kind),
  );
  return worst ?? 'sound';
}
