import { createHash } from 'node:crypto';
import type { ClusterSpec } from './cluster-spec.ts';

type EncryptionSettings = Pick<ClusterSpec, 'encryption' | 'encrypt'>;

/** Returns whether the settings neither name public keys nor turn encryption off, so that the repository's keys apply. */
export function inheritsEncryption({ encryption, encrypt }: EncryptionSettings): boolean {
  return encryption === undefined && encrypt !== false;
}

/**
 * Returns a hash of the recipients for which a cluster's backups are encrypted. The order of the recipients does not matter. This hash is
 * recorded in the result of each full snapshot task, so that the scheduler can detect a key rotation.
 */
export function encryptionDigest({ encryption, encrypt }: EncryptionSettings): string {
  if (encryption === undefined) return encrypt === false ? 'off' : 'none';
  const settings = [[...new Set(encryption.recipients)].toSorted(), encryption.recipientsFile];
  return createHash('sha256').update(JSON.stringify(settings)).digest('hex').slice(0, 16);
}
