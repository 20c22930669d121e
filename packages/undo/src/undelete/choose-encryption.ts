import type { EncryptionConfig, EncryptionKey } from '@etcd-ops/kubernetes/encryption';
import { encryptionOf, hasKeyName, PLAIN, type ClusterEvidence, type LiveForms } from './cluster-evidence.ts';
import type { SavedObject } from './decode-key.ts';
import type { UndeleteOptions } from './undelete-types.ts';

const NAMED_KEY_RISK = 'encryption-key=';

/**
 * How a restored object is encrypted at rest. It is encrypted with the given key, stored unencrypted (`plain`), or written with its
 * original ciphertext from the backup (`as-it-is`).
 */
export type Sealing = EncryptionKey | 'plain' | 'as-it-is';

/**
 * Chooses how to encrypt a restored object so that the API server can read it. If the API server cannot decrypt even one value, listing
 * that whole kind fails. The choice is based on how the existing objects of that kind are stored. The *form* of a stored object is `plain`,
 * or a provider with a key name, such as `aescbc:v1:key1`.
 * @returns undefined if no choice is known to be readable, and the user has not accepted that risk.
 */
export function chooseSealing(
  saved: SavedObject,
  evidence: ClusterEvidence,
  { encryption, accept }: UndeleteOptions,
): Sealing | undefined {
  const formsOfKind = evidence.formsByKind.get(saved.location.kindPrefix);
  // If no object of this kind exists, use the objects of another kind that falls under the same encryption rule.
  const live = formsOfKind ?? evidence.standInsByKind.get(saved.location.kindPrefix);
  // With the API server's keys and a readable object, the object can be encrypted anew.
  if (encryption !== undefined && saved.stored.form !== 'encrypted') {
    const sealing = configuredSealing(saved, live, encryption);
    if (sealing !== undefined) return sealing;
  }
  // Otherwise the object keeps its form from the backup. A plain value is readable unless all existing objects are encrypted.
  const form = encryptionOf(saved.value);
  // `unchanged` lists the encryption keys (by provider and name) that are known to hold the same secret as when the backup was taken.
  const isReadable = form === PLAIN ? live?.encryptions.has(PLAIN) !== false : live?.unchanged.has(form) === true;
  // `--accept encryption-key` without a key name applies only if the cluster has no objects of this kind. If such objects exist and none of
  // them is encrypted with the same key as the backed-up object, that key has probably been retired.
  const isAccepted =
    accept.some(
      (risk) => risk.startsWith(NAMED_KEY_RISK) && hasKeyName(saved.value, risk.slice(NAMED_KEY_RISK.length)),
    ) ||
    (accept.includes('encryption-key') && formsOfKind === undefined);
  if (!isReadable && !isAccepted) return undefined;
  return form === PLAIN ? PLAIN : (saved.decrypted?.key ?? 'as-it-is');
}

/**
 * Chooses the encryption key for a restored object. The key that encrypts the cluster's existing objects is preferred over the first key in
 * the EncryptionConfiguration. That file may be outdated, because the user may have passed an old version of it to decrypt the backup.
 */
function configuredSealing(
  saved: SavedObject,
  live: LiveForms | undefined,
  encryption: EncryptionConfig,
): Sealing | undefined {
  // The provider with which the EncryptionConfiguration writes this kind. Only the API server can encrypt with KMS.
  const writer = encryption.writerOf(saved.location);
  if (live === undefined) return unprovenSealing(saved, encryption);
  // Uses the configured provider if existing objects confirm it.
  if (writer === PLAIN ? live.encryptions.has(PLAIN) : writer !== 'kms' && live.keys.has(writer)) {
    return writer as Sealing;
  }
  // Otherwise uses the key that encrypted the most recently written object. `live.keys` maps each key to its newest revision.
  const [newest] = [...live.keys].toSorted(([, left], [, right]) => right - left);
  if (newest !== undefined) return newest[0];
  const plainRevision = live.encryptions.get(PLAIN);
  if (plainRevision === undefined || live.encryptions.size > 1) return undefined;
  // All existing objects of this kind are unencrypted. If any of them was written after the encrypted object in the backup, encryption has
  // since been turned off. Otherwise, the existing objects simply date from before encryption was turned on.
  if (saved.decrypted === undefined || plainRevision > saved.modRevision) return PLAIN;
  return unprovenSealing(saved, encryption);
}

/** Chooses how to encrypt a restored object if no existing object shows which encryption key the API server has. */
function unprovenSealing(saved: SavedObject, encryption: EncryptionConfig): Sealing | undefined {
  const writer = encryption.writerOf(saved.location);
  if (writer === 'kms') return undefined;
  // A configuration that the user passed, and so has no `foundAt`, is trusted.
  if (writer === PLAIN || encryption.foundAt === undefined) return writer;
  // Use the key that encrypted the object in the backup. The API server once had that key, and the EncryptionConfiguration still contains
  // it. The newest key in an automatically detected configuration is less safe, because the API server may not have loaded that key yet.
  return saved.decrypted?.key;
}

/** Encrypts the bytes of an object as `Sealing` specifies, and returns the value to write to etcd. */
export function seal(
  saved: SavedObject,
  plain: Buffer,
  sealing: Sealing,
  encryption: EncryptionConfig | undefined,
): Buffer {
  // For `as-it-is`, the caller's `plain` is the original ciphertext.
  if (typeof sealing === 'string') return plain;
  const isUnchanged = saved.decrypted?.key === sealing && saved.decrypted.plain.equals(plain);
  return isUnchanged ? saved.value : encryption!.encrypt(sealing, saved.key, plain);
}
