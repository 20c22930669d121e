import { createHash } from 'node:crypto';
import type { ClusterSpec } from './cluster-spec.ts';

/**
 * Returns a digest of a spec's encryption recipients, whatever their order. The summary of each full records it, so that the scheduler
 * notices a change of keys.
 */
export function encryptionDigest({ encryption }: Pick<ClusterSpec, 'encryption'>): string {
  if (encryption === undefined) return 'none';
  const named = [[...new Set(encryption.recipients)].toSorted(), encryption.recipientsFile];
  return createHash('sha256').update(JSON.stringify(named)).digest('hex').slice(0, 16);
}
