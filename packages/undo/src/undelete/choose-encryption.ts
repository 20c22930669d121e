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

/** A decision to encrypt an object anew, to store it unencrypted, or to leave it in the form that it has in the backup. */
type Choice = EncryptionKey | 'plain' | 'keep-form';

/**
 * Chooses how to encrypt a restored object so that the API server can read it. If the API server cannot decrypt even one value, listing
 * that whole kind fails. The choice is based on how the existing objects of that kind are stored. The *form* of a stored object is `plain`,
 * or a provider with a key name, such as `aescbc:v1:key1`. The first row that applies decides:
 *
 * | the configuration and the existing objects                            | choice                              |
 * |-----------------------------------------------------------------------|-------------------------------------|
 * | there is no EncryptionConfiguration, or it cannot decrypt the backup  | keep the form                       |
 * | no object exists                                                      | see `chooseWithoutEvidence`         |
 * | an object is stored as the configuration writes it                    | the configured provider             |
 * | a configured key decrypts an object                                   | the key of the newest such object   |
 * | an object is encrypted with an unknown key                            | keep the form                       |
 * | all are plain, and the backup is plain too or older than one of them  | plain                               |
 * | all are plain, and date from before encryption was turned on          | see `chooseWithoutEvidence`         |
 *
 * The result is `refused` if the form must be kept, but is not known to be readable, and the user has not accepted that risk.
 */
export function chooseSealing(
  saved: SavedObject,
  evidence: ClusterEvidence,
  { encryption, accept }: UndeleteOptions,
): Sealing | 'refused' {
  const formsOfKind = evidence.formsByKind.get(saved.location.kindPrefix);
  // If no object of this kind exists, use the objects of another kind that falls under the same encryption rule.
  const live = formsOfKind ?? evidence.standInsByKind.get(saved.location.kindPrefix);
  const choice = chooseFromEvidence(saved, live, encryption);
  if (choice !== 'keep-form') return choice;
  const form = encryptionOf(saved.value);
  // A plain value is readable unless all existing objects are encrypted. An encrypted one is readable if its key is known to be unchanged.
  const isReadable = form === PLAIN ? live?.encryptions.has(PLAIN) !== false : live?.unchanged.has(form) === true;
  // `--accept encryption-key` without a key name applies only if the cluster has no objects of this kind. If such objects exist and none of
  // them is encrypted with the same key as the backed-up object, that key has probably been retired.
  const isAccepted =
    accept.some(
      (risk) => risk.startsWith(NAMED_KEY_RISK) && hasKeyName(saved.value, risk.slice(NAMED_KEY_RISK.length)),
    ) ||
    (accept.includes('encryption-key') && formsOfKind === undefined);
  if (!isReadable && !isAccepted) return 'refused';
  return form === PLAIN ? PLAIN : (saved.decrypted?.key ?? 'as-it-is');
}

/**
 * Applies the rows of the table at `chooseSealing`, in order. The existing objects count more than the EncryptionConfiguration, because the
 * user may have passed an old version of that file to decrypt the backup.
 */
function chooseFromEvidence(
  saved: SavedObject,
  live: LiveForms | undefined,
  encryption: EncryptionConfig | undefined,
): Choice {
  if (encryption === undefined || saved.stored.form === 'encrypted') return 'keep-form';
  if (live === undefined) return chooseWithoutEvidence(saved, encryption);
  const writer = encryption.writerOf(saved.location);
  if (writer !== 'kms' && (writer === PLAIN ? live.encryptions.has(PLAIN) : live.keys.has(writer))) return writer;
  // `live.keys` maps each key to its newest revision.
  const [newest] = [...live.keys].toSorted(([, left], [, right]) => right - left);
  if (newest !== undefined) return newest[0];
  const plainRevision = live.encryptions.get(PLAIN);
  if (plainRevision === undefined || live.encryptions.size > 1) return 'keep-form';
  // A plain object that is newer than the encrypted object in the backup shows that encryption has been turned off.
  if (saved.decrypted === undefined || plainRevision > saved.modRevision) return PLAIN;
  return chooseWithoutEvidence(saved, encryption);
}

/** Chooses how to encrypt a restored object if no existing object shows which encryption key the API server has. */
function chooseWithoutEvidence(saved: SavedObject, encryption: EncryptionConfig): Choice {
  const writer = encryption.writerOf(saved.location);
  // Only the API server can encrypt with KMS.
  if (writer === 'kms') return 'keep-form';
  // A configuration that the user passed, and so has no `foundAt`, is trusted.
  if (writer === PLAIN || encryption.foundAt === undefined) return writer;
  // Use the key that encrypted the object in the backup. The API server once had that key, and the EncryptionConfiguration still contains
  // it. The newest key in an automatically detected configuration is less safe, because the API server may not have loaded that key yet.
  return saved.decrypted?.key ?? 'keep-form';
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
