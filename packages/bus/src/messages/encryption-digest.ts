import { createHash } from 'node:crypto';
import type { ClusterSpec } from './cluster-spec.ts';

/** Identifies the recipients that a spec names, in any order. The summary of a full has it, so that the scheduler notices a change. */
export function encryptionDigest({ encryption }: Pick<ClusterSpec, 'encryption'>): string {
  if (encryption === undefined) return 'none';
  const named = [[...new Set(encryption.recipients)].toSorted(), encryption.recipientsFile];
  return createHash('sha256').update(JSON.stringify(named)).digest('hex').slice(0, 16);
}
