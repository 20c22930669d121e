import { createHash } from 'node:crypto';
import type { ClusterSpec } from './cluster-spec.ts';

/**
 * Returns a digest of a spec's encryption recipients, regardless of their order. The task summary of each full snapshot records the digest,
 * so that the scheduler can detect a key rotation.
 */
export function encryptionDigest({ encryption }: Pick<ClusterSpec, 'encryption'>): string {
  if (encryption === undefined) return 'none';
  const named = [[...new Set(encryption.recipients)].toSorted(), encryption.recipientsFile];
  return createHash('sha256').update(JSON.stringify(named)).digest('hex').slice(0, 16);
}
