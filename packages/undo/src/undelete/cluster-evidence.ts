import type { EncryptionKey } from '@etcd-ops/kubernetes/encryption';
import { readEncryption } from '@etcd-ops/kubernetes/objects';

/** Facts about the running cluster that decide whether objects can be undeleted. */
export interface ClusterEvidence {
  /** The uids of the owners that exist. */
  ownerUids: ReadonlySet<string>;
  /** Maps a kind's key prefix to how its live objects are encrypted. A kind without objects has no entry. */
  formsByKind: ReadonlyMap<string, LiveForms>;
  /** For each kind without objects in the cluster, how the objects of another kind under the same encryption rule are encrypted. */
  standInsByKind: ReadonlyMap<string, LiveForms>;
  /** Versions such as `apps/v1` for which the API server has an APIService. */
  servedVersions: ReadonlySet<string>;
  /** The API groups that an extension API server serves. Their objects need no CustomResourceDefinition. */
  extensionGroups: ReadonlySet<string>;
  /** Maps each service IP and node port in use to the name of its Service. */
  takenAddresses: ReadonlyMap<string, string>;
  /**
   * True if the IP addresses and ports of some Service are unknown, because it is encrypted and has changed since the revision being
   * restored.
   */
  hasHiddenAddresses: boolean;
}

export const NO_EVIDENCE: ClusterEvidence = {
  ownerUids: new Set(),
  formsByKind: new Map(),
  standInsByKind: new Map(),
  servedVersions: new Set(),
  extensionGroups: new Set(),
  takenAddresses: new Map(),
  hasHiddenAddresses: false,
};

/** How the live objects of one kind are stored. A *form* is `plain`, or an encryption provider with a key name: `aescbc:v1:key1`. */
export interface LiveForms {
  /**
   * Maps each way of storing objects (unencrypted, or a provider and key name from {@link encryptionOf}) to the highest revision of an
   * object that is stored that way.
   */
  encryptions: ReadonlyMap<string, number>;
  /**
   * The names (from {@link encryptionOf}) of the encryption keys that are known to be the same as when the backup was taken. An equal name
   * alone does not show that, because a key may have been replaced by a new key with the same name.
   */
  unchanged: ReadonlySet<string>;
  /** For each supplied encryption key, the highest revision of an existing object that it decrypts. Keys that decrypt none are absent. */
  keys: ReadonlyMap<EncryptionKey, number>;
  apiVersions: ReadonlySet<string>;
}

export const PLAIN = 'plain';

/** Describes how a stored value is encrypted: `aescbc:v1:key1`, `kms:v2:vault:<key id>`, or `plain` for no encryption. */
export function encryptionOf(value: Uint8Array): string {
  const encryption = readEncryption(value);
  if (encryption === undefined) return PLAIN;
  const { provider, version, keyName, keyId } = encryption;
  return `${provider}:${version}:${keyName}${keyId === undefined ? '' : `:${keyId}`}`;
}

/**
 * Returns the name by which `--accept encryption-key=...` refers to the encryption key in a form such as `aescbc:v1:key1`. That is the
 * key's name, or the key ID for KMS v2.
 */
export function keyNameOf(form: string): string {
  // The name of a KMS v2 plugin has no colon.
  return form.replace(/^kms:v2:[^:]*:|^[^:]*:[^:]*:/, '');
}

/**
 * Returns whether `name`, as given in `--accept encryption-key=<name>`, refers to the key with which a value is encrypted. A name that is
 * cut off at a colon also matches, because a colon also ends the name in the header of a value.
 */
export function hasKeyName(value: Buffer, name: string): boolean {
  const encryption = readEncryption(value);
  if (encryption?.version !== 'v1') return name === keyNameOf(encryptionOf(value));
  const header = Buffer.from(`k8s:enc:${encryption.provider}:v1:${name}:`);
  return header.equals(value.subarray(0, header.length));
}
