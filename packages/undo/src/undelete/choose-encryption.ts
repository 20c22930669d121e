import type { EncryptionConfig, EncryptionKey } from '@etcd-ops/kubernetes/encryption';
import { encryptionOf, hasKeyName, PLAIN, type ClusterEvidence, type LiveForms } from './cluster-evidence.ts';
import type { SavedObject } from './decode-key.ts';
import type { UndeleteOptions } from './undelete-types.ts';

const NAMED_KEY = 'encryption-key=';

/** How a restored object is encrypted at rest: with this key, not at all (`plain`), or with the backup's ciphertext (`as-it-is`). */
export type Sealing = EncryptionKey | 'plain' | 'as-it-is';

/**
 * Chooses how to encrypt a restored object so that the API server can read it. One value that it cannot decrypt breaks the listing of the
 * whole kind. The evidence is how the live objects of that kind are stored. Their *form* is `plain`, or a provider with a key name, such as
 * `aescbc:v1:key1`.
 * @returns undefined if no choice is known to be readable, and the user has not accepted that risk.
 */
export function chooseSealing(
  saved: SavedObject,
  evidence: ClusterEvidence,
  { encryption, accept }: UndeleteOptions,
): Sealing | undefined {
  const formsOfKind = evidence.formsByKind.get(saved.location.kindPrefix);
  // A kind without live objects is judged by a stand-in: another kind that falls under the same encryption rule.
  const live = formsOfKind ?? evidence.standInsByKind.get(saved.location.kindPrefix);
  if (encryption !== undefined && saved.stored.form !== 'encrypted') {
    const sealing = configuredSealing(saved, live, encryption);
    if (sealing !== undefined) return sealing;
  }
  const form = encryptionOf(saved.value);
  // `unchanged` has the forms whose key is proven to be the same secret as at the time of the backup.
  const isReadable = form === PLAIN ? live?.encryptions.has(PLAIN) !== false : live?.unchanged.has(form) === true;
  // `--accept encryption-key` without a name applies only to kinds without live objects. Otherwise the key was probably rotated.
  const isAccepted =
    accept.some((risk) => risk.startsWith(NAMED_KEY) && hasKeyName(saved.value, risk.slice(NAMED_KEY.length))) ||
    (accept.includes('encryption-key') && formsOfKind === undefined);
  if (!isReadable && !isAccepted) return undefined;
  return form === PLAIN ? PLAIN : (saved.decrypted?.key ?? 'as-it-is');
}

/**
 * Chooses the encryption key for a restored object. The key that the cluster's objects use takes precedence over the order in the
 * configuration, which may be an old file that was kept for a retired key.
 */
function configuredSealing(
  saved: SavedObject,
  live: LiveForms | undefined,
  encryption: EncryptionConfig,
): Sealing | undefined {
  // The provider with which the EncryptionConfiguration writes this kind. Only the API server can encrypt with KMS.
  const writer = encryption.writerOf(saved.location);
  if (live === undefined) return unprovenSealing(saved, encryption);
  if (writer === PLAIN ? live.encryptions.has(PLAIN) : writer !== 'kms' && live.keys.has(writer)) {
    return writer as Sealing;
  }
  const [newest] = [...live.keys].toSorted(([, left], [, right]) => right - left);
  if (newest !== undefined) return newest[0];
  const plainRevision = live.encryptions.get(PLAIN);
  if (plainRevision === undefined || live.encryptions.size > 1) return undefined;
  // All existing objects are plain. If one is newer than our ciphertext, encryption was turned off; otherwise it was turned on after them.
  if (saved.decrypted === undefined || plainRevision > saved.modRevision) return PLAIN;
  return unprovenSealing(saved, encryption);
}

/** Chooses the encryption where no live object shows which key the API server has. */
function unprovenSealing(saved: SavedObject, encryption: EncryptionConfig): Sealing | undefined {
  const writer = encryption.writerOf(saved.location);
  if (writer === 'kms') return undefined;
  if (writer === PLAIN || encryption.foundAt === undefined) return writer;
  // The API server may not have loaded the newest key of an automatically detected file. So the object's own key is used, which the API
  // server once had and the file still contains.
  return saved.decrypted?.key;
}

/** Returns the bytes to write for the plain bytes of an object. */
export function seal(
  saved: SavedObject,
  plain: Buffer,
  sealing: Sealing,
  encryption: EncryptionConfig | undefined,
): Buffer {
  if (typeof sealing === 'string') return plain;
  const isSame = saved.decrypted?.key === sealing && saved.decrypted.plain.equals(plain);
  return isSame ? saved.value : encryption!.encrypt(sealing, saved.key, plain);
}
